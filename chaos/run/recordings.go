package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// recordingWatch notes recordings as they appear, because a database that goes back in time forgets some.
type recordingWatch struct {
	*runner
	stop    context.CancelFunc
	polling sync.WaitGroup
	found   []history.Recording
}

func (r *runner) watchRecordings(ctx context.Context) *recordingWatch {
	w := &recordingWatch{runner: r}
	ctx, w.stop = context.WithCancel(ctx)
	if w.wanted() {
		w.polling.Go(func() { w.poll(ctx) })
	}
	return w
}

func (w *recordingWatch) wanted() bool { return w.system.Store() != nil && w.Records() }

func (w *recordingWatch) poll(ctx context.Context) {
	due := w.Playback > 0
	every(ctx, time.Second, func() {
		listed, err := w.read(ctx) // play reports an error that lasts
		if err == nil && due && w.since() >= w.Playback {
			w.playMeanwhile(ctx, listed)
			due = false
		}
	})
}

// copyTime is how long a finished recording may be on one disk only.
const copyTime = 5 * time.Second

// playMeanwhile plays the listed recordings that were finished before any node was killed, through a node that runs.
func (w *recordingWatch) playMeanwhile(ctx context.Context, listed []history.Recording) {
	until, played := w.Playback, 0
	if i := slices.IndexFunc(w.Faults, func(f scenario.Step) bool { return f.Kind == scenario.Kill }); i >= 0 {
		until = min(until, w.Faults[i].At)
	}
	nodes := w.nodes()
	node := nodes[max(slices.IndexFunc(nodes, func(n string) bool { return !w.breaker.Out(n) }), 0)]
	for _, r := range listed {
		if r.Stopped.IsZero() || r.Stopped.After(w.began.Add(until-copyTime)) {
			continue
		}
		played++
		if err := w.download(ctx, &r, node); err != nil && ctx.Err() == nil {
			w.known(r).Interim = err.Error()
		}
	}
	w.Say("%v: recordings played at %s: %d", w.since(), node, played)
}

// known returns the entry of a recording, which it adds if it is new.
func (w *recordingWatch) known(r history.Recording) *history.Recording {
	i := slices.IndexFunc(w.found, func(known history.Recording) bool { return known.ID == r.ID })
	if i < 0 {
		i, w.found = len(w.found), append(w.found, r)
	}
	return &w.found[i]
}

// halt stops polling. It may be called more than once.
func (w *recordingWatch) halt() {
	w.stop()
	w.polling.Wait()
}

// read returns the recordings that the database has now, and notes them.
func (w *recordingWatch) read(ctx context.Context) (listed []history.Recording, err error) {
	b := books{ctx: ctx, db: w.system.Store(), name: w.name}
	b.rows(`SELECT id, substr(room_name, length($1) + 2), started_at, stopped_at FROM recording
		WHERE customer_id IN (SELECT customer_id FROM account WHERE name = $1) ORDER BY started_at`,
		func(scan func(...any) error) error {
			var r history.Recording
			if err := scan(&r.ID, &r.Room, instant{&r.Started}, instant{&r.Stopped}); err != nil {
				return err
			}
			listed = append(listed, r)
			if known := w.known(r); r.Stopped.After(known.Stopped) { // the other side of a partition may stop it later
				known.Stopped = r.Stopped
			}
			return nil
		})
	return listed, b.err
}

// play downloads and decodes each recording that was ever seen, and adds the results to the history. The nodes take turns.
func (w *recordingWatch) play(ctx context.Context) error {
	w.halt()
	if !w.wanted() {
		return nil
	}
	if _, err := w.read(ctx); err != nil {
		return fmt.Errorf("list the recordings: %w", err)
	}
	w.Say("playing recordings: %d", len(w.found))
	nodes := w.nodes()
	for i := range w.found {
		if err := w.download(ctx, &w.found[i], nodes[i%len(nodes)]); err != nil {
			w.found[i].Failure = err.Error()
		}
	}
	w.seen.Recordings = w.found
	return nil
}

// voiced is an amplitude that callers' sounds exceed, and comfort noise does not.
const voiced = 500

func (w *recordingWatch) download(ctx context.Context, r *history.Recording, node string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	type segment struct {
		ID, Detail string
		EndedAt    time.Time
		Octets     int64
	}
	var recording struct{ Segments []segment }
	api := w.system.API(node)
	if err := api.Decode(ctx, admin.Get(admin.Path("/recordings/%s", r.ID)), &recording); err != nil {
		return err
	}
	// A segment that has ended before its first frame has no file.
	segments := slices.DeleteFunc(recording.Segments, func(s segment) bool { return !s.EndedAt.IsZero() && s.Octets == 0 && s.Detail == "" })
	if len(segments) == 0 {
		return errors.New(history.NoAudio)
	}
	for _, s := range segments {
		file, err := api.Bytes(ctx, admin.Get(admin.Path("/recordings/%s/segments/%s/audio", r.ID, s.ID)))
		if err != nil {
			return err
		}
		sound, err := tone.ParseWAV(file)
		if err != nil {
			return fmt.Errorf("decode segment %s: %w", s.ID, err)
		}
		r.Audio += sound.Duration()
		r.Sound = r.Sound || slices.ContainsFunc(sound.Samples, func(s int16) bool { return s > voiced })
	}
	return nil
}
