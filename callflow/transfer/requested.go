package transfer

import (
	"context"
	"math"
	"math/rand/v2"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
)

// Request begins a blind transfer in the name of a call's phone, which gets no NOTIFY. to must be a destination inside the office, because
// the phone's right to call outside numbers is not checked. Unless Request refuses, report gets the outcome: nil for a success. Both
// run on the call's turn. report is nil for a call that hangs up at once.
func (s *Service) Request(c *call.Call, to string, report func(*Refusal)) *Refusal {
	m := member.Of(c)
	if !m.Joined() || !m.State().Connected {
		return notConnected
	}
	ctx, cancel := s.node.StoreContext(context.Background())
	defer cancel()
	a, refusal := s.authorize(ctx, c)
	if refusal != nil {
		return refusal
	}
	t := s.transferorOf(c)
	if t.pending != nil || t.deferred {
		return busy
	}
	a.ID, a.To, a.Called = 1+rand.Uint32N(math.MaxUint32), to, true
	if err := m.Transfer(conference.Transfer{Attempt: &a}); err != nil {
		return refusalOf(err)
	}
	if report != nil {
		t.pending, t.report = &Pending{ID: a.ID, Conference: m.Conference()}, report
	}
	c.Step("transfer", "begun", call.Readable(to))
	return nil
}

// reportStatus sends the outcome of the pending transfer to whoever has asked for it.
func (t *transferor) reportStatus(status int, reason string) {
	report := t.report
	t.report = nil
	switch {
	case report == nil:
		if t.sub == nil {
			t.sub = &subscription{call: t.call, to: t.call.Leg.Dialog().RestoreRefer(t.pending.EventID)}
		}
		t.sub.notify(status)
	case status == 200:
		report(nil)
	default:
		report(&Refusal{status, reason})
	}
}
