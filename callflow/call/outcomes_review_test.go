package call

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/store"
)

func TestAThawedSiteHasNotLostItsUnreachedCalls(t *testing.T) {
	clock := clockwork.NewFakeClock()
	o, heard := Outcomes{clock: clock}, clock.Now().Add(-time.Second)
	o.expectForeign(store.Place{Site: "b", Node: "b-1"}, 7)
	o.begin(runID{store.Place{Site: "b", Node: "b-1"}, 7}, "")(lost)
	for _, want := range []Counts{{Lost: 1}, {Kept: 1}} {
		o.Review(func(store.Place, int64) NodeRun { return NodeRun{Heard: heard} })
		if got := o.Incidents()[0].Counts; got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
		heard = heard.Add(time.Minute)
	}
}

func TestARevivedCallCountsOnce(t *testing.T) {
	o := Outcomes{clock: clockwork.NewFakeClock()}
	for _, id := range []store.CallID{"1", "2", "1"} {
		o.Revived("a-1", id)
	}
	if got := o.Incidents()[0].Revived; got != 2 {
		t.Errorf("%d calls, want 2", got)
	}
}

func TestAnIncidentHasOnlyTheCallsOfItsFault(t *testing.T) {
	o, run := Outcomes{clock: clockwork.NewFakeClock()}, runID{store.Place{Node: "m3"}, 7}
	for _, why := range []ownership.Reason{ownership.ForOverload, ownership.ForDrain, ownership.ForAddress} {
		o.begin(run, why)(moved)
		o.count("m3", why, kept)
	}
	if got := o.Incidents(); len(got) != 0 {
		t.Errorf("incidents without a fault: %+v", got)
	}
	o.begin(run, ownership.ForAddress)(lost)
	o.begin(run, "")(moved)
	if got := o.Incidents()[0]; got.Counts != (Counts{Moved: 1, Lost: 1}) || got.Pending != 0 {
		t.Errorf("%+v", got)
	}
	if got := o.Totals(); got != (Totals{Counts: Counts{Moved: 4, Kept: 3, Lost: 1}, Unreached: 1}) {
		t.Errorf("the metrics have %+v", got)
	}
}

func TestAStopKeepsItsHandoversFromTheNextFailure(t *testing.T) {
	first, second := runID{store.Place{Node: "m3"}, 7}, runID{store.Place{Node: "m3"}, 8}
	review := func(r NodeRun) func(*Outcomes) {
		return func(o *Outcomes) { o.Review(func(store.Place, int64) NodeRun { return r }) }
	}
	for name, c := range map[string]struct {
		then func(*Outcomes)
		want uint64
	}{
		"a restart":                         {review(NodeRun{Restarted: true}), 2},
		"a kill during the stop":            {func(o *Outcomes) { o.begin(first, "")(moved) }, 3},
		"the next run fails without a call": {review(NodeRun{FailedAgain: true}), 0},
		"the next run fails with one":       {func(o *Outcomes) { o.begin(second, "")(moved) }, 1},
	} {
		o := &Outcomes{clock: clockwork.NewFakeClock()}
		o.begin(first, ownership.ForStop)(moved)
		o.begin(first, ownership.ForStop)(moved)
		c.then(o)
		if got := o.Incidents()[0].Moved; got != c.want {
			t.Errorf("after %s: %d moved, want %d", name, got, c.want)
		}
	}
}
