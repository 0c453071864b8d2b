package siteloss

import (
	"testing"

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
