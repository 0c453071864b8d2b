package member

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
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
		m.participantState.Connected = true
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
