package trunk

import (
	"context"
	"maps"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

func TestFiguresBlameTheCarrierOnlyForItsFailures(t *testing.T) {
	routes := carriers("a")
	d, clock := deskOf(routes[0].Carrier)
	dial := func(ctx context.Context, response error) {
		_, done := d.Dial(ctx, answers{"a": response}, routes, Call{To: "1"}, time.Minute)
		clock.Advance(90 * time.Second)
		done()
	}
	for _, status := range []int{486, 503, 599} {
		dial(t.Context(), &signaling.StatusError{Status: status})
	}
	dial(t.Context(), signaling.ErrTimeout)
	dial(t.Context(), nil)
	givenUp, cancel := context.WithCancel(t.Context())
	cancel()
	dial(givenUp, context.Canceled)

	got, want := d.AllFigures()["a"], newFigures()
	maps.Copy(want.Attempts, map[Outcome]uint64{Answered: 1, Busy: 1, Failed: 3, cancelled: 1})
	maps.Copy(want.Failures, map[string]uint64{"503": 1, "other": 1, "none": 1})
	if !maps.Equal(got.Attempts, want.Attempts) || !maps.Equal(got.Failures, want.Failures) {
		t.Errorf("got %v and %v, want %v and %v", got.Attempts, got.Failures, want.Attempts, want.Failures)
	}
	if h := got.Duration; h.Sum != 90 || h.Below[60] != 0 || h.Below[180] != 1 {
		t.Errorf("the durations are %+v, want one of 90 s", h)
	}
}
