package film

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestFilmGoesWithItsTranscriptAndRecording(t *testing.T) {
	f := newFixture(t)
	ctx, r := t.Context(), f.record(f.customer("a"), time.Second, f.segment(8000, time.Second, 0))
	f.say(r, 0, "Ann", "Hello")
	f.await(r, Ready)
	round := func() {
		for n := range uint64(sweepsPerRound) {
			f.must(f.Maker.sweep(ctx, n))
		}
	}
	_, err := f.Maker.cache.newWorkDir() // as a crash leaves it
	f.must(err)
	f.Maker, err = NewMaker(f.Maker.config)
	f.must(err)
	round()
	f.files(1)

	f.must(f.db.RemoveTranscript(ctx, store.Scope{}, store.TranscriptID(r.ID), t0))
	if _, err := f.Open(ctx, f.source(r)); !errors.Is(err, ErrNotReady) {
		t.Errorf("the film with the removed text: %v", err)
	}
	round()
	f.files(0)

	f.await(r, Ready)
	_, err = f.db.ExpireRecordings(ctx, f.clock.Now(), time.Minute)
	f.must(errors.Join(err, f.Maker.deleteRemoved(ctx)))
	f.files(0)
}

func TestOneCustomerCannotFillTheQueue(t *testing.T) {
	f := newFixture(t)
	busy := f.customer("busy")
	for range maxQueuedEach {
		f.await(f.record(busy, time.Second, unresponsive), Waiting)
	}
	f.await(f.record(busy, time.Second, unresponsive), Failed)
	f.await(f.record(f.customer("other"), time.Second, f.segment(8000, time.Second, 0)), Ready)

	_, err := f.db.ExpireRecordings(t.Context(), f.clock.Now(), time.Minute)
	f.must(errors.Join(err, f.Maker.deleteRemoved(t.Context())))
	f.Maker.working.Wait()
	f.files(0)
}

func TestFailuresAreExplainedAndRetried(t *testing.T) {
	f := newFixture(t)
	dir := f.segment(8000, time.Second, 0)
	r, mix := f.record(f.customer("a"), time.Second, dir), filepath.Join(dir, "mix.wav")
	fails := func(want error) {
		t.Helper()
		if got := f.await(r, Failed); got.Detail != want.Error() {
			t.Errorf("%q, want %q", got.Detail, want)
		}
		f.files(0)
		f.clock.Advance(retryAfter)
		f.Maker.pruneJobs()
	}
	f.spare.Store(1000)
	fails(errNoRoom)
	f.spare.Store(1 << 30)
	f.must(os.WriteFile(mix, []byte("no sound"), 0o600))
	fails(errFFmpeg)
	f.must(os.Remove(mix))
	fails(errUnreadable)
}

func TestTheLargestCustomerMakesRoom(t *testing.T) {
	c, err := openCache(t.TempDir(), func() (int64, error) { return -10, nil })
	for i, customer := range []store.CustomerID{"small", "large", "large"} {
		key := Key{Version: string(rune('a' + i))}
		c.films[key] = cached{key, customer, 100, t0.Add(time.Duration(i))}
	}
	if err := errors.Join(err, c.makeRoom(1000)); !errors.Is(err, errNoRoom) || len(c.films) != 3 {
		t.Errorf("for a file that cannot fit: %v, %v", c.films, err)
	}
	err = c.makeRoom(0)
	if _, kept := c.films[Key{Version: "b"}]; err != nil || kept || len(c.films) != 2 {
		t.Errorf("%v, %v", c.films, err)
	}
}
