package member

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A BYE waits while its call rejoins, so the outage may seem to be over when the call ends.
func TestAByeDuringAnOutageEndsTheStayAtItsBeginning(t *testing.T) {
	for name, c := range map[string]struct{ bye, back, want time.Duration }{
		"during the outage":  {bye: 8 * time.Second, back: 10 * time.Second, want: 0},
		"after the outage":   {bye: 11 * time.Second, back: 10 * time.Second, want: 11 * time.Second},
		"during a mere move": {bye: time.Second, back: 1500 * time.Millisecond, want: time.Second},
	} {
		clock := clockwork.NewFakeClock()
		node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
		m, began := New(node, Config{}).Attach(node.NewCall(store.Call{})), clock.Now()
		m.participantState = &roster.ParticipantState{Connected: true}
		m.outage.since, m.outage.back = began, began.Add(c.back)
		clock.Advance(max(c.bye, c.back))
		end := ending.Decide(ending.Evidence{At: began.Add(c.bye), Cause: store.CauseHangup, Outage: m.outage.evidence()})
		if got := end.End.Sub(began); got != c.want || (end.Cause == store.CausePeerLost) != (c.want == 0) {
			t.Errorf("%s: the stay ends after %v (%s), want %v", name, got, end.Cause, c.want)
		}
	}
}

func TestARoomsCallerPaysWhileItHearsItsSideDuringAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		lingering seat
		bye, want time.Duration
	}{
		"hears its side":    {lingering: localSeat{}, bye: 3 * time.Second, want: 3 * time.Second},
		"hears nobody":      {bye: 3 * time.Second},
		"gets no new focus": {lingering: localSeat{}, bye: 8 * time.Second},
	} {
		clock := clockwork.NewFakeClock()
		node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
		m, began := New(node, Config{}).Attach(node.NewCall(store.Call{})), clock.Now()
		m.route.where.Focus, m.route.where.Kind, m.audio.lingering = store.Place{Site: "b", Node: "b-1"}, store.KindMain, c.lingering
		m.route.begin()
		clock.Advance(c.bye)
		m.outage.observe()
		end := ending.Decide(ending.Evidence{At: clock.Now(), Cause: store.CauseHangup, Outage: m.outage.evidence()})
		if end.End.Sub(began) != c.want {
			t.Errorf("%s: the stay ends after %v, want %v", name, end.End.Sub(began), c.want)
		}
	}
}

// farEnd is a Hairpin with a given outage.
type farEnd struct {
	call.NopPart
	outage, ours time.Time
}

func (e *farEnd) OutageBeyond() time.Time   { return e.outage }
func (e *farEnd) OurFaultBeyond() time.Time { return e.ours }

func TestOnlyOurShareOfAnOutageCrossesAHairpin(t *testing.T) {
	clock := clockwork.NewFakeClock()
	node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
	m, far := New(node, Config{}).Attach(node.NewCall(store.Call{})), &farEnd{outage: clock.Now().Add(-time.Minute)}
	m.call.Attach(far)
	m.outage.report()
	for _, step := range []struct {
		ours time.Time
		want time.Duration
	}{{clock.Now().Add(-time.Second), time.Second}, {}} {
		far.ours = step.ours
		outdated := m.outage.outdated()
		if lasted, _, ours := m.outage.report(); !outdated || lasted != time.Minute || ours != step.want {
			t.Errorf("announced: %v; %v of %v are ours, want %v", outdated, ours, lasted, step.want)
		}
	}
}

func TestOurFaultIsNoOlderThanTheConnection(t *testing.T) {
	for share, want := range map[time.Duration]time.Duration{time.Second: time.Second, time.Minute: 5 * time.Second} {
		clock := clockwork.NewFakeClock()
		node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
		m := New(node, Config{}).Attach(node.NewCall(store.Call{}))
		m.route.where.Focus, m.route.where.Kind = store.Place{Site: "b", Node: "b-1"}, store.KindMain
		m.participantState = &roster.ParticipantState{Connected: true}
		peer := roster.Party{Participant: "peer", Leg: roster.Leg{Outage: time.Hour}}
		m.Identity.bridge.Set(roster.BridgeState{Peer: peer})
		m.route.begin()
		clock.Advance(5 * time.Second)
		peer.Leg.OurFault = share
		m.Identity.bridge.Set(roster.BridgeState{Peer: peer})
		m.outage.observe()
		if got := clock.Since(m.OurFault()); got != want {
			t.Errorf("%v of %v count, want %v", got, share, want)
		}
	}
}

func TestAnOutageEndsWhenTheLinkCameBack(t *testing.T) {
	for up, want := range map[time.Duration]time.Duration{2 * time.Second: time.Second, time.Hour: 3 * time.Second} {
		var c connection
		seen := time.Unix(1e9, 0)
		c.restored(seen, 20*time.Second, time.Hour)
		if got := c.restored(seen.Add(3*time.Second), 0, up).Sub(seen); got != want {
			t.Errorf("up for %v: it ends %v after the last observation, want %v", up, got, want)
		}
	}
}

// The two parties of a call are handed over one after the other.
func TestAnOutageAfterASteadyTimeIsANewOne(t *testing.T) {
	first := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for pause, continues := range map[time.Duration]bool{steadyTime - time.Millisecond: true, steadyTime: false} {
		o := outage{since: first, back: first.Add(10 * time.Millisecond)}
		o.begin(o.back.Add(pause))
		if o.since.Equal(first) != continues || !o.lasts() {
			t.Errorf("after %v: since %v, back %v", pause, o.since, o.back)
		}
	}
}
