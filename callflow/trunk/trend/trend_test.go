package trend

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/trunk/answerratio"
	"github.com/conclave-voice/conclave/sites/topology"
)

func TestFiguresOfNodesAddUpByStep(t *testing.T) {
	start := time.Date(2030, 1, 2, 3, 0, 0, 0, time.UTC)
	clock := clockwork.NewFakeClockAt(start.Add(-Resolution))
	a := NewLog(clock)
	a.Add("x", Tally{Attempts: 100})
	clock.Advance(Resolution)
	b := NewLog(clock)
	a.others = func(_ context.Context, q Query) []topology.Answer[Report] {
		return []topology.Answer[Report]{{Value: b.read(q)}, {Problem: "dead"}}
	}
	for range 3 {
		a.Add("x", Tally{Attempts: 1, Failures: map[string]int64{"503": 1}})
		b.Add("x", Tally{Attempts: 1, MOS: Mean{1, 4}})
		b.Add("y", Tally{Attempts: 1})
		clock.Advance(Resolution)
	}
	want := Report{Since: start, Series: Series{"x": {
		start.Unix():       {Attempts: 4, Failures: map[string]int64{"503": 2}, MOS: Mean{2, 8}},
		start.Unix() + 600: {Attempts: 2, Failures: map[string]int64{"503": 1}, MOS: Mean{1, 4}},
	}}}
	for range 2 { // reading changes nothing
		if got, silent := a.Find(t.Context(), Query{"x", start, 2 * Resolution}); !reflect.DeepEqual(got, want) || len(silent) != 1 {
			t.Errorf("got %+v and %d silent nodes, want %+v and 1", got, len(silent), want)
		}
	}
	clock.Advance(keepTime)
	if a.prune(); len(a.own.Series) != 0 {
		t.Errorf("%v is kept after a day", a.own.Series)
	}
}

func TestTheClustersRatioIsJudged(t *testing.T) {
	for _, c := range []struct {
		name              string
		attempts, failing int // for each of five nodes; the number of nodes that fail
		want              bool
	}{
		{"no node has a whole sample", 20, 5, true},
		{"one node fails", 200, 1, false},
		{"there are more attempts than are shared", 10 * maxShared, 5, true},
	} {
		clock := clockwork.NewFakeClock()
		judge := NewMonitor(clock)
		for _, failing := range []int{0, c.failing} {
			for node := range 5 {
				m, fails := NewMonitor(clock), node >= 5-failing
				for i := range c.attempts {
					at := clock.Now().Add(-time.Duration(i))
					m.Add("x", answerratio.Attempt{At: at, Customer: "acme", Answered: !fails, Fault: fails})
				}
				judge.receive(m.endInterval())
				if node == 2 { // some nodes tick before the judge, and some after it
					judge.endInterval()
				}
			}
			if want := 5 * min(c.attempts, maxShared); len(judge.pending) != want {
				t.Errorf("%s: %d attempts were shared, want %d", c.name, len(judge.pending), want)
			}
			clock.Advance(shareInterval)
			judge.endInterval()
		}
		if drop := judge.Drop("x"); (drop != nil) != c.want {
			t.Errorf("%s: got %+v, want a drop: %t", c.name, drop, c.want)
		}
	}
}
