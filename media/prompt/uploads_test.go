package prompt

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// shop fakes customers' uploads, with a second of sound for each.
type shop struct {
	list  []Upload
	err   error
	asked int
}

func (s *shop) Uploads(context.Context, string) ([]Upload, error) { return s.list, s.err }

func (s *shop) Sound(context.Context, string) ([]byte, error) {
	s.asked++
	return make([]byte, Wideband), nil
}

func TestUploads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := few(t), &shop{}
		l.Serve(s)
		view := l.For("", "acme")
		second := func(lang string, id ID) bool { return len(view.Clip(lang, id, Narrowband).PCM) == Narrowband }
		fetch := func() {
			t.Helper()
			time.Sleep(freshTime + time.Second)
			if err := l.Fetch(t.Context(), "acme"); err != nil {
				t.Fatal(err)
			}
		}
		fetch()
		if second("en", Welcome) || len(view.Music(Narrowband).PCM) != 1000 {
			t.Error("something was uploaded")
		}
		s.list = []Upload{{"1", Welcome, ""}, {"2", Goodbye, "de-AT"}, {"3", Music, ""}, {"4", RoomName("r"), ""}}
		fetch()
		if !second("en", Welcome) || !second("fr", Welcome) || second("de", Goodbye) || !second("de-at", Goodbye) || !second("en", RoomName("r")) || len(view.Music(Narrowband).PCM) != Narrowband {
			t.Error("what was uploaded is not heard")
		}
		if len(l.For("", "other").Clip("en", Welcome, Narrowband).PCM) != 10 {
			t.Error("others hear it")
		}
		s.list = s.list[1:]
		fetch()
		if second("en", Welcome) || s.asked != 4 {
			t.Errorf("after a removal; %d sounds read", s.asked)
		}
		time.Sleep(freshTime + time.Second)
		s.err = errors.New("away")
		if err := l.Fetch(t.Context(), "acme"); err == nil || !second("de-at", Goodbye) {
			t.Errorf("%v", err)
		}
	})
}

// After Want, an upload plays as soon as it has been fetched.
func TestWantedUploads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := few(t)
		l.Serve(&shop{list: []Upload{{"1", Welcome, ""}}})
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx) }()
		l.Want("acme")
		synctest.Wait()
		if n := len(l.For("", "acme").Clip("en", Welcome, Narrowband).PCM); n != Narrowband {
			t.Errorf("%d samples are heard", n)
		}
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// The cache is bounded, and keeps the most recently played uploads.
func TestUploadCacheEvicts(t *testing.T) {
	l := few(t)
	l.Serve(&shop{})
	for i, name := range []string{"a", "b", "c"} {
		u := l.uploadCache.of(name)
		u.size.Store(maxUploadSamples/2 + 1)
		u.asked.Store(int64(i))
	}
	l.uploadCache.evict("a")
	if n := len(l.uploadCache.customers); n != 1 || l.uploadCache.customers["a"] == nil {
		t.Errorf("%d customers on the shelf", n)
	}
}
