package call

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

func TestAThawedSiteHasNotLostItsUnreachedCalls(t *testing.T) {
	clock := clockwork.NewFakeClock()
	o, heard := Outcomes{clock: clock}, clock.Now().Add(-time.Second)
	o.expectForeign(store.Place{Site: "b", Node: "b-1"}, 7)
	o.begin("b-1")(lost)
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
