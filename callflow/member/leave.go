package member

import (
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Quit takes the caller out of the conference that it is in or joining. The call continues, and Left follows.
func (m *Member) Quit(cause store.ReleaseCause) {
	if m.Joined() || m.Joining() {
		m.stepOut(cause)
		m.left(cause)
	}
}

// Refuse tells the caller why it cannot join or be authorized, and releases the call. With Options.Returns the call
// continues instead, and Left follows.
func (m *Member) Refuse(step string, err error) {
	c, r, policy := m.call, focus.RefusalOf(err), m.Policy()
	switch {
	case policy.AppControlled && c.Charge.Stay != nil && (m.Options.Returns || policy.TwoParty):
		// No announcement: the customer application decides what the caller hears, or another phone has answered first.
		c.Step(step, call.Refused, string(r.Cause))
		c.Log().Info("caller not admitted", "step", step, "reason", err)
		if m.Options.Returns {
			m.Quit(r.Cause)
		} else {
			c.Release(r.Cause)
		}
	case r.Err != nil:
		if r.Err != billing.ErrNotAllowed { // that one has several causes, such as a missing rate
			err = r.Err
		}
		c.Step(step, call.Refused, err.Error())
		c.Log().Info("caller not admitted", "step", step, "reason", err)
		c.Release(r.Cause, r.Prompt)
	case policy.TwoParty && m.HasJoined(): // a partition has outlasted the call
		c.Step(step, call.Failed, "the other party cannot be reached")
		c.Log().Warn("the other party cannot be reached", "step", step, "error", err)
		c.Release(store.CausePeerLost, r.Prompt)
	default:
		c.Step(step, call.Failed, "technical problem")
		c.Log().Error("admitting the caller failed", "step", step, "error", err)
		c.Release(r.Cause, r.Prompt)
	}
}

// seatEnded handles the end of the seat, whoever has caused it.
func (m *Member) seatEnded(r conference.Release) {
	c := m.call
	m.released = nil
	if r.Cause == store.CauseLeft {
		m.leavePeer()
	}
	if r.Q850 != 0 {
		c.PassOn(store.Ending{Cause: r.Cause, Q850: r.Q850})
	}
	m.outage.peerEnded(r)
	switch {
	case c.Charge.Stay != nil && (r.Cause == store.CauseMoved || m.seat != nil && m.seat.recoverable(r.Cause)):
		if r.Cause == store.CauseError { // the focus may fail the same way each time
			m.route.journey.Lost(m.route.where.Focus, c.Now())
		}
		m.route.move(r.Cause)
	case m.Options.Returns:
		m.reset(r.At, r.Cause)
		m.left(r.Cause)
	default:
		r.Cause = ending.Decide(ending.Evidence{At: r.At, Cause: r.Cause, Outage: m.outage.evidence()}).Cause
		m.settle(r)
		m.cancelPeer()
		// An unanswered caller gets a SIP status instead. A party that has transferred the other needs no goodbye.
		if !c.Answered() || m.Policy().TwoParty && r.Cause == store.CauseLeft {
			r.Prompts = nil
		}
		c.Release(r.Cause, r.Prompts...)
	}
}

// settle ends the membership and the stay.
func (m *Member) settle(r conference.Release) {
	m.dropSeat()
	m.call.Charge.Settle(r.At, r.Cause)
	m.audio.restore()
}

// dropSeat frees a seat that has ended.
func (m *Member) dropSeat() {
	m.route.leavePrevious()
	if m.seat != nil {
		m.seat.collect()
		m.seat.close()
	}
	m.state, m.seat, m.released, m.updates = outside, nil, nil, nil
}

// stepOut leaves the conference and keeps the call's stay.
func (m *Member) stepOut(cause store.ReleaseCause) {
	if m.Joined() {
		m.seat.Leave(cause)
		<-m.released
	}
	m.reset(m.call.Now(), cause)
}

// reset forgets the conference, and settles the time in it if that is a stay of its own.
func (m *Member) reset(at time.Time, cause store.ReleaseCause) {
	m.cancelPeer()
	m.outage.left(cause)
	m.dropSeat()
	m.audio.leave()
	m.service.removeStay(m)
	m.call.Charge.SettleConferencing(at, cause)
	m.route, m.participantState, m.unheard = newRouter(m), nil, unheardDTMF{}
	m.transfer = nil
	m.Identity.bridge.Set(roster.BridgeState{})
	m.call.Emit(Reset{})
}

func (m *Member) left(cause store.ReleaseCause) {
	m.Options.Traits, m.Options.Returns, m.Options.Held = roster.Traits{}, false, false
	m.call.Emit(Left{cause})
}
