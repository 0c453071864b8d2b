package trunk

import (
	"context"
	"slices"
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

// refusing records the INVITEs, and refuses each.
type refusing struct {
	answers
	invites *[]signaling.DialRequest
}

func (l refusing) Dial(_ context.Context, r signaling.DialRequest, _ []string) error {
	*l.invites = append(*l.invites, r)
	return &signaling.StatusError{Status: 404}
}

func TestEachRouteSendsItsBestLocation(t *testing.T) {
	const document, uri, number = "<presence/>", "https://carrier.example/locations/7", "<sip:+1555@a;user=phone>"
	ids, both := store.Route{LocationIDs: true}, store.Route{LocationIDs: true, PIDFLO: true}
	for name, c := range map[string]struct {
		route    store.Route
		ids      store.CarrierIDs
		byPhone  bool
		want     signaling.Location
		asserted string
	}{
		"an id":                {both, store.CarrierIDs{Location: "L7", Endpoint: "E7"}, false, signaling.Location{ID: "L7"}, "<sip:E7@a>"},
		"a URI":                {ids, store.CarrierIDs{Location: uri}, false, signaling.Location{URI: uri}, number},
		"no id":                {both, store.CarrierIDs{}, false, signaling.Location{Document: document}, number},
		"the phone's position": {both, store.CarrierIDs{Location: "L7", Endpoint: "E7"}, true, signaling.Location{Document: document}, number},
		"only ids":             {ids, store.CarrierIDs{Location: "L7"}, true, signaling.Location{ID: "L7"}, number},
		"another carrier":      {store.Route{PIDFLO: true}, store.CarrierIDs{Location: "L7"}, false, signaling.Location{Document: document}, number},
	} {
		d := NewCarrierHealth(nil, working{}, func() (int, int) { return 0, 1 }, clockwork.NewRealClock(), hclog.NewNullLogger())
		call, routes := Call{To: "112", From: "1555"}, carriers("a")
		call.Caller.Number = "1555"
		call.Caller.Emergency = &store.Emergency{Location: document, LocatedByPhone: c.byPhone, CarrierIDs: c.ids}
		routes[0].Route, routes[0].Number = c.route, "911"
		routes[0].Route.Kind = store.RouteEmergency
		var invites []signaling.DialRequest
		d.Dial(t.Context(), refusing{invites: &invites}, routes, call, time.Hour)
		if len(invites) != 2 || *invites[0].Emergency != c.want || *invites[1].Emergency != (signaling.Location{}) {
			t.Fatalf("%s: the INVITEs are %+v, want one with %+v and then one without a location", name, invites, c.want)
		}
		for i, want := range []string{c.asserted, number} {
			r := invites[i]
			if !slices.Contains(r.Headers, signaling.Header{Name: "P-Asserted-Identity", Value: want}) || !strings.HasPrefix(r.Target, "sip:911@") {
				t.Errorf("%s: INVITE %d goes to %s with %v, want 911 and the identity %s", name, i+1, r.Target, r.Headers, want)
			}
		}
	}
}
