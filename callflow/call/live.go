package call

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Live returns the last published view of the call, or nil before the first. Any goroutine may call it.
func (c *Call) Live() *callinfo.Call { return c.live.Load() }

// Flush writes the trace so far and publishes the call. Call it at milestones, not after each step.
func (c *Call) Flush() {
	c.Row.Concealed, c.Row.User = c.concealed(), cmp.Or(c.Row.User, store.NoUser)
	c.Row.FromCarrier = c.Row.FromCarrier || c.isFromCarrier()
	row := c.Row
	row.Handler = cmp.Or(row.Handler, c.Target.Application)
	if row.CustomerID == "" && !c.Outgoing() && row.From == c.Party.LocalName() { // only the domain tells the user from its namesakes
		row.From = c.Party.User
	}
	c.trace.write(c.Node, row)
	c.Publish()
}

// MarkPublished sets the view without events, for a call whose previous node has sent them.
func (c *Call) MarkPublished() { c.live.Store(c.view()) }

// ShowAnswerable amends the view of a ringing call, whose own goroutine waits for the answer. Any goroutine may call it.
func (c *Call) ShowAnswerable() {
	for was := c.live.Load(); was != nil && was.Status == callinfo.Ringing; was = c.live.Load() {
		is := *was
		is.Answerable = true
		if c.live.CompareAndSwap(was, &is) {
			return
		}
	}
}

// Publish updates the view of the call, and sends the differences to the event stream.
func (c *Call) Publish() {
	is := c.view()
	was := c.live.Swap(is)
	if was == nil {
		if is.Status == callinfo.Ended { // anybody can cause a flood of refused calls
			return
		}
		was = &callinfo.Call{Status: callinfo.Ringing}
		c.announce(store.EventCallStarted, is)
	}
	if is.Status == callinfo.Answered && was.Status == callinfo.Ringing {
		c.announce(store.EventCallAnswered, is)
		c.Emit(Answered{*is})
	}
	if is.Conference != "" && is.Conference != was.Conference {
		c.announce(store.EventCallJoined, is)
	}
	if is.Status == callinfo.Ended {
		c.announce(store.EventCallEnded, is)
	}
}

func (c *Call) view() *callinfo.Call {
	row := &c.Row
	v := &callinfo.Call{
		ID: row.ID, Known: row.ID, Direction: row.Direction, From: row.From, To: row.To, Name: c.Party.Name, SIPCallID: row.SIPCallID,
		Verstat: c.Party.Verstat, Root: row.Root,
		Customer: cmp.Or(row.CustomerID, c.Payer.Customer, c.Target.CustomerID),
		Account:  cmp.Or(c.Payer.Account, c.Target.Forwarding.AccountID),
		Status:   callinfo.Ringing, SIPStatus: row.SIPStatus, StartedAt: row.StartedAt, AnsweredAt: row.AnsweredAt.UTC(), Node: row.Node,
	}
	if stay := c.Charge.Stay; stay != nil && stay.Participant.AccountID != v.Account && !fault.Planted(fault.PayerNotOwner) {
		v.Payer = stay.Participant.AccountID
	}
	v.Emergency, v.EmergencyCallback = c.Party.Emergency.IsCall(), c.Party.Emergency.IsCallback()
	v.Involved[0] = c.Party.Login.Account
	if c.Charge.Conferencing != nil {
		v.Involved[1] = c.Charge.Conferencing.Participant.AccountID
	}
	v.To = cmp.Or(c.Party.MobileOf, v.To)
	if row.Withheld && c.Outgoing() {
		v.To = Anonymous
	} else if row.Withheld {
		v.From, v.Name = Anonymous, ""
	}
	if !row.EndedAt.IsZero() {
		v.Status, v.Cause = callinfo.Ended, row.Cause
	} else if c.Answered() {
		v.Status = callinfo.Answered
	}
	for p := range c.handlers {
		p.Describe(v)
	}
	return v
}

func (c *Call) announce(t store.EventType, v *callinfo.Call) {
	data := events.Call{
		CallID: v.ID, ParentID: v.Parent, CustomerID: v.Customer, AccountID: v.Account, Direction: v.Direction, From: v.From, To: v.To,
		ConferenceID: v.Conference, ParticipantID: v.Participant, Cause: v.Cause, CallbackOf: v.CallbackOf,
	}
	if v.Known != v.ID {
		data.MadeAs = v.Known
	}
	if t == store.EventCallEnded {
		data.Q850 = int(c.Row.Q850)
	}
	if t == store.EventCallEnded && c.Answered() {
		data.Seconds = int(c.Now().Sub(c.answeredAt).Seconds())
	}
	c.Node.Tracing.Events.Emit(t, About(v), data)
}

// About returns the keys by which readers of the event stream filter a call's events.
func About(v *callinfo.Call) events.About {
	return events.About{
		Customer: v.Customer, Account: v.Account, Payer: v.Payer, From: strings.TrimPrefix(v.From, "+"), To: strings.TrimPrefix(v.To, "+"),
	}
}
