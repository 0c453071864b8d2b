package trunk

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// slowFirst has carrier a send one provisional response, and answer a minute later.
type slowFirst struct {
	answers
	status int
}

func (s slowFirst) Dial(ctx context.Context, r signaling.DialRequest, codecs []string) error {
	if !strings.Contains(r.Target, "@a;") {
		return s.answers.Dial(ctx, r, codecs)
	}
	r.Progress(s.status, nil)
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(time.Minute):
		return nil
	}
}

func TestEmergencyCallLeavesAStalledCarrier(t *testing.T) {
	for name, c := range map[string]struct {
		emergency    *store.Emergency
		leg          slowFirst
		routes, want string
	}{
		"stalled":         {&store.Emergency{}, slowFirst{nil, 100}, "ab", "ab"},
		"in a queue":      {&store.Emergency{}, slowFirst{nil, 182}, "ab", "a"},
		"no other":        {&store.Emergency{}, slowFirst{nil, 100}, "a", "a"},
		"the other fails": {&store.Emergency{}, slowFirst{answers{"b": signaling.ErrTimeout}, 100}, "ab", "aba"},
		"ordinary call":   {nil, slowFirst{nil, 100}, "ab", "a"},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := NewCarrierHealth(nil, working{}, func() (int, int) { return 0, 1 }, clockwork.NewRealClock(), hclog.NewNullLogger())
			call := Call{To: "1"}
			call.Caller.Emergency = c.emergency
			tries, done := d.Dial(t.Context(), c.leg, carriers(strings.Split(c.routes, "")...), call, time.Hour)
			done()
			if tried(tries) != c.want || tries[len(tries)-1].Outcome != Answered {
				t.Errorf("%s: %+v, want an answer after %s", name, tries, c.want)
			}
		})
	}
}
