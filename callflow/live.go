package callflow

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// What others may know of a call while it runs. The call publishes that whenever it has come to something, and its events are the
// differences.

// flush hands the trace to the store, and publishes the call.
func (c *call) flush() {
	c.trace.flush()
	c.publish()
}

func (c *call) view() *control.Call {
	v := &control.Call{ID: c.row.ID, Known: c.row.ID, Customer: cmp.Or(c.row.CustomerID, c.room.CustomerID, c.number.CustomerID),
		Account: cmp.Or(c.room.AccountID, c.number.Forwarding.AccountID), Direction: c.row.Direction, From: c.row.From, To: c.row.To, Name: c.callerName,
		SIPCallID: c.row.SIPCallID, Status: control.Ringing, SIPStatus: c.row.SIPStatus, StartedAt: c.row.StartedAt, AnsweredAt: c.row.AnsweredAt.UTC(), Node: c.row.Node}
	if c.row.Withheld && c.row.Direction == "out" {
		v.To = anonymousUser
	} else if c.row.Withheld {
		v.From, v.Name = anonymousUser, ""
	}
	if !c.row.EndedAt.IsZero() {
		v.Status, v.Cause = control.Ended, c.row.Cause
	} else if c.isAnswered() {
		v.Status = control.Answered
	}
	if c.phase == inConference && c.stay != nil {
		v.Room, v.RoomName, v.Pair, v.Conference, v.Participant = c.room.ID, c.room.Name, c.room.Pair, c.conference, c.stay.Participant.ID
		v.Muted, v.Held = c.has.Muted || c.has.MutedByModerator, c.onHold()
	}
	if d := c.driver; d != nil {
		v.Known, v.Parent, v.Application, v.Tag = cmp.Or(d.Known, v.ID), d.Parent, d.Application, d.Member
		if d.waits() {
			v.Queue = d.place.Queue
		}
	}
	return v
}

func (c *call) publish() {
	is := c.view()
	was := c.live.Swap(is)
	if was == nil {
		if is.Status == control.Ended { // it was refused: anybody can cause many such calls
			return
		}
		was = &control.Call{Status: control.Ringing}
		c.emit(store.EventCallStarted, is)
	}
	if is.Status == control.Answered && was.Status == control.Ringing {
		if c.emit(store.EventCallAnswered, is); c.driver != nil {
			c.driver.session.Changed(*is)
		}
	}
	if is.Conference != "" && is.Conference != was.Conference {
		c.emit(store.EventCallJoined, is)
	}
	if is.Status == control.Ended {
		c.emit(store.EventCallEnded, is)
	}
}

func (c *call) emit(t store.EventType, v *control.Call) {
	if !c.engine.config.Events.Wanted() {
		return
	}
	data := events.Call{CallID: v.ID, ParentID: v.Parent, CustomerID: v.Customer, AccountID: v.Account, Direction: v.Direction, From: v.From, To: v.To,
		ConferenceID: v.Conference, ParticipantID: v.Participant, Cause: v.Cause}
	if v.Known != v.ID {
		data.MadeAs = v.Known
	}
	if t == store.EventCallEnded && c.isAnswered() {
		data.Seconds = int(c.now().Sub(c.answeredAt).Seconds())
	}
	c.engine.config.Events.Emit(t, aboutCall(v), data)
}

func aboutCall(v *control.Call) events.About {
	return events.About{Customer: v.Customer, Account: v.Account, From: strings.TrimPrefix(v.From, "+"), To: strings.TrimPrefix(v.To, "+")}
}

// Live are the calls of this node that a filter lets through.
func (e *Engine) Live(_ context.Context, f control.Filter) (list []control.Call, _ error) {
	for _, c := range e.matching(f) {
		list = append(list, *c.live.Load())
	}
	slices.SortFunc(list, func(a, b control.Call) int { return cmp.Compare(a.ID, b.ID) })
	return list[:min(len(list), control.MaxListed)], nil
}

func (e *Engine) matching(f control.Filter) (list []*call) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c := e.calls[f.Call]; c != nil && passes(f, c.live.Load()) && c.live.Load().Status == control.Answered {
		return []*call{c}
	}
	for _, c := range e.calls {
		if passes(f, c.live.Load()) {
			list = append(list, c)
		}
	}
	return list
}

func passes(f control.Filter, c *control.Call) bool {
	if c == nil || c.Status == control.Ended || f.Call != "" && f.Call != c.ID && f.Call != c.Known {
		return false
	}
	about := aboutCall(c)
	return (f.Scope.CustomerID == "" || f.Scope.CustomerID == c.Customer) && (f.Account == "" || f.Account == c.Account) && (f.Room == "" || f.Room == c.Room) &&
		(len(f.Numbers) == 0 || slices.Contains(f.Numbers, about.From) || slices.Contains(f.Numbers, about.To)) && c.ID > f.After
}
