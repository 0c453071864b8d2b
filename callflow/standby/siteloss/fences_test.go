package siteloss

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

// Each endpoint gives its statuses to three rounds of probes.
func TestFenceWatch(t *testing.T) {
	for name, c := range map[string]struct {
		endpoints      [][3]int
		lost, watching bool
	}{
		"the site lives":                  {[][3]int{{500, 500, 500}}, false, true},
		"the site has died":               {[][3]int{{500, 500, 200}}, true, true},
		"an endpoint ignores the CSeq":    {[][3]int{{200, 200}}, false, false},
		"a call was never fenced":         {[][3]int{{500, 200, 200}}, false, false},
		"an endpoint has hung up":         {[][3]int{{500, 500, 481}}, false, false},
		"the standby site is cut off":     {[][3]int{{500, 500, 0}}, false, true},
		"one endpoint misses its renewal": {[][3]int{{500, 500, 200}, {500, 500, 500}}, false, true},
		"one endpoint refuses for good":   {[][3]int{{500, 500, 200}, {500, 500, 200}, {500, 500, 500}}, true, true},
	} {
		w, lost := FenceWatch[int]{Silent: t0}, false
		for i := range c.endpoints {
			w.Add(i, at(6))
		}
		for round := range 3 {
			responses := map[int]ownership.Response{}
			for i, statuses := range c.endpoints {
				responses[i] = ownership.ResponseOf(statuses[round])
			}
			_, lost = w.Lost(responses, at(float64(8+2*round)))
		}
		if lost != c.lost || w.Watching(at(10)) != c.watching || w.Watching(t0.Add(ownership.LeaseTime)) {
			t.Errorf("%s: lost %v, watching %v", name, lost, w.Watching(at(10)))
		}
	}
}

func TestFenceWatchAfterABriefReturn(t *testing.T) {
	w := FenceWatch[int]{Silent: t0}
	w.Add(0, at(6))
	w.Hear(at(100))
	for _, c := range []struct {
		siteTimeout time.Duration
		now         float64
		paused      bool
	}{{3 * time.Second, 111, true}, {3 * time.Second, 112, false}, {time.Minute, 161, true}, {time.Minute, 170, false}} {
		if got := w.Paused(at(c.now), Timing(c.siteTimeout)); got != c.paused || !w.Watching(at(c.now)) {
			t.Errorf("paused: %v, want it to watch with %+v", got, c)
		}
	}
	w.Hear(at(105))
	if w.Watching(at(105)) {
		t.Error("the watch goes on although the site has had time to copy its calls")
	}
}
