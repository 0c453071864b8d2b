package emergency

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// rememberEvery is how often a running call renews the time for callbacks, so that this counts from its end even if the node fails.
const rememberEvery = time.Minute

// part is the call.Part of the inbound leg.
type part struct {
	call.NopPart
	service    *Service
	call       *call.Call
	shares     []func()
	priority   bool
	remembered time.Time
	failed     bool
	onFailure  func() // may be nil
}

func (s *Service) attach(c *call.Call) *part {
	p := &part{service: s, call: c}
	c.Attach(p)
	return p
}

// takeShares counts the call until its end. It returns false if the user has no room for it.
func (p *part) takeShares(customer store.CustomerID, user store.SIPUser, callback bool) bool {
	release, err := p.service.users.Take(share{user.Username, callback}, 1)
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

// remember does not wait.
func (p *part) remember() {
	c, desk := p.call, p.service.Desk
	p.remembered = c.Now()
	if e := c.Party.Emergency; desk != nil && e.IsCall() && e.Number != "" {
		caller := Caller{Customer: c.Party.Customer, User: c.Row.User, Number: e.Number, Dialled: c.Row.StartedAt}
		p.service.background(func() { desk.Remember(caller) })
	}
}

func (p *part) Handle(e call.Event) (consumed bool) {
	switch e := e.(type) {
	case call.Tick:
		if e.Now.Sub(p.remembered) >= rememberEvery {
			p.remember()
		}
	case call.Releasing:
		return p.announceFailure(e.Cause)
	case call.Closing:
		for _, release := range p.shares {
			release()
		}
	}
	return false
}

// announceFailure replaces the release of an emergency call that has reached nobody, and reports whether it has.
func (p *part) announceFailure(cause store.ReleaseCause) bool {
	c := p.call
	if p.failed || !c.Party.Emergency.IsCall() || c.Answered() || member.Of(c).Joined() {
		return false
	}
	p.failed = true
	c.Log().Error("emergency call failed", "number", c.Row.To, "cause", cause)
	if p.onFailure != nil {
		p.onFailure()
	}
	c.Release(cause, prompt.UseAnotherPhone)
	return true
}
