package emergency

import (
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// rememberEvery is how often a running call renews the time for callbacks, so that this counts from its end even if the node fails.
const rememberEvery = time.Minute

// part is the call.Part of the inbound leg.
type part struct {
	call.NopPart
	service  *Service
	call     *call.Call
	shares   []func()
	priority bool

	// caller is whom a callback reaches. It does not change once the call has begun.
	caller Caller
	// placed is set once a carrier has been called. Before that, nobody has a reason to call back.
	placed     atomic.Bool
	remembered time.Time

	// invite and notice are nil for a callback, and after a failover.
	invite *signaling.Invite
	notice *notice
	failed bool
}

var _ member.PeerWatcher = (*part)(nil)

func (s *Service) attach(c *call.Call) *part {
	p := &part{service: s, call: c}
	c.Attach(p)
	return p
}

// takeShares counts the call until its end. It returns false if the user has no room for it.
func (p *part) takeShares(customer store.CustomerID, user store.SIPUser, callback bool) bool {
	pool := p.service.users
	if user.PBX.Enabled {
		pool = p.service.pbxs
	}
	release, err := pool.Take(share{user.Username, callback}, 1)
	if err != nil {
		return false
	}
	p.shares = append(p.shares, release)
	release, err = p.service.customers.Take(share{string(customer), callback}, 1)
	if err == nil {
		p.shares, p.priority = append(p.shares, release), true
	}
	return true
}

// callerOf returns the user who makes an emergency call.
func callerOf(c *call.Call) Caller {
	return Caller{Customer: c.Party.Customer, User: c.Row.User, Number: c.Party.Emergency.Number, Dialled: c.Row.StartedAt}
}

// PeerCalled opens the callback window.
func (p *part) PeerCalled() {
	if !p.placed.Swap(true) {
		p.remember()
	}
}

// remember does not wait. Any goroutine may call it.
func (p *part) remember() {
	if desk := p.service.Desk; desk != nil && p.caller.Number != "" {
		p.service.background(func() { desk.Remember(p.caller) })
	}
}

func (p *part) Handle(e call.Event) (consumed bool) {
	switch e := e.(type) {
	case call.Tick:
		if p.placed.Load() && e.Now.Sub(p.remembered) >= rememberEvery {
			p.remembered = e.Now
			p.remember()
		}
	case call.Releasing:
		return p.announceFailure(e.Cause)
	case call.Closing:
		for _, release := range p.shares {
			release()
		}
		// This covers the refusals that come before any announcement, as of an offer without a usable codec.
		if cause := p.call.Row.Cause; p.isUnconnected() && cause != store.CauseHangup && cause != store.CauseCancelled {
			p.fail(cause)
		}
	}
	return false
}

// isUnconnected reports whether this is an emergency call without an answer, whose failure has not been reported.
func (p *part) isUnconnected() bool {
	return !p.failed && p.call.Party.Emergency.IsCall() && !p.call.Answered()
}

// fail tells the operator and the front desk.
func (p *part) fail(cause store.ReleaseCause) {
	p.failed = true
	p.call.Log().Error("emergency call failed", "number", p.call.Row.To, "cause", cause)
	if p.notice != nil {
		p.notice.sendFailure()
	}
}

// announceFailure replaces the release of an emergency call that has reached nobody, and reports whether it has.
func (p *part) announceFailure(cause store.ReleaseCause) bool {
	c := p.call
	if !p.isUnconnected() || member.Of(c).Joined() {
		return false
	}
	p.fail(cause)
	if p.invite != nil {
		p.invite.SetNotes(failingNotes)
		c.Progress()(0)
	}
	c.Release(cause, prompt.UseAnotherPhone)
	return true
}
