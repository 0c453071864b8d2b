package standby

import (
	"context"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func newTestAdopter(c Config) *Adopter {
	c.Clock, c.Logger = clockwork.NewRealClock(), hclog.NewNullLogger()
	c.Node, c.Liveness = call.NewNode(call.Config{Clock: c.Clock, Logger: c.Logger}), NewLiveness(nil, nil, c.Clock)
	return newAdopter(&c)
}

func TestA481IsBelievedOnlyOfAnEndpointThatAcceptsThisNode(t *testing.T) {
	own := signaling.DialogState{Network: "UDP", Peer: netip.MustParseAddrPort("192.0.2.1:5060")}
	other := signaling.DialogState{Network: "UDP", Peer: netip.MustParseAddrPort("192.0.2.2:5060")}
	for name, c := range map[string]struct {
		phone, siteIsBack, believed bool
		options                     error
		accepted                    signaling.DialogState // a second later
	}{
		"a phone answers OPTIONS":           {phone: true, believed: true},
		"a phone refuses them":              {phone: true, options: &signaling.StatusError{Status: 403}},
		"a phone ignores them":              {phone: true, options: signaling.ErrTimeout},
		"a trunk only answers OPTIONS":      {accepted: other},
		"a trunk accepts another call":      {accepted: own, believed: true},
		"the call's own site has come back": {accepted: own, siteIsBack: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := newTestAdopter(Config{Probe: func(context.Context, signaling.NextHop) error { return c.options }})
			defer time.AfterFunc(time.Second, func() { a.Accepted(c.accepted) }).Stop()
			if c.siteIsBack {
				a.hear("a")
			}
			if got := a.HasHungUp(call.UnknownDialog{Site: "a", Dialog: own, Phone: c.phone}); got != c.believed {
				t.Errorf("%s: %t", name, got)
			}
		})
	}
}

func TestAHangupEndsTheBridgesBeyondItsHairpins(t *testing.T) {
	for name, c := range map[string]struct {
		hungUp bool
		bridge store.RoomID // of the caller; empty for a room
		ended  int
	}{"hung up": {true, "one", 2}, "not reached": {false, "one", 0}, "has left a room": {true, "", 0}} {
		ended := 0
		a := newTestAdopter(Config{EndBridge: func(*call.Checkpoint) { ended++ }})
		calls := []*call.Checkpoint{
			checkpointOf(t, "caller", c.bridge, ""), checkpointOf(t, "out", c.bridge, "in"), checkpointOf(t, "in", "two", "out"),
		}
		a.HasHungUp(call.UnknownDialog{Call: "caller", Certain: c.hungUp})
		a.passHangupOn(divide(calls, nil, []string{"b-1"}, call.Migration{From: "a", LastAlive: t0}, a.config.Logger)["b-1"].Groups[0])
		if ended != c.ended {
			t.Errorf("%s: %d bridges have ended", name, ended)
		}
	}
}

func TestTheHangupOfATransferorEndsNoBridge(t *testing.T) {
	for name, c := range map[string]struct {
		saved any
		ends  bool
	}{
		"no transfer":         {transfer.Saved{}, true},
		"it has sent a REFER": {transfer.Saved{Transfer: &transfer.Pending{ID: 1}}, false},
		"the target rings":    {member.Saved{Redial: &conference.Attempt{}}, false},
	} {
		state, err := call.EncodeCheckpoint(checkpointOf(t, "caller", "one", "").Snapshot, c.saved)
		if err != nil {
			t.Fatal(err)
		}
		ended := false
		a := newTestAdopter(Config{EndBridge: func(*call.Checkpoint) { ended = true }})
		a.HasHungUp(call.UnknownDialog{Call: "caller", Certain: true})
		a.passHangupOn(group{
			Endpoints: []adoptee{{Call: "caller", State: state}}, Hairpins: []adoptee{{State: checkpointOf(t, "in", "two", "out").JSON()}},
		})
		if ended != c.ends {
			t.Errorf("%s: %t", name, ended)
		}
	}
}
