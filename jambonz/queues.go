package jambonz

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// queues has the queue places of this node's calls, and of callers who wait for a callback.
type queues struct {
	mu        sync.Mutex
	places    map[store.AccountID]map[store.CallID]queueing.Place
	absentees map[store.CallID]*Absentee
}

// put sets the place of a call. nil removes it.
func (q *queues) put(account store.AccountID, id store.CallID, p *queueing.Place) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if p == nil {
		if delete(q.places[account], id); len(q.places[account]) == 0 {
			delete(q.places, account)
		}
		return
	}
	if q.places[account] == nil {
		q.places[account] = map[store.CallID]queueing.Place{}
	}
	q.places[account][id] = *p
}

func (q *queues) isFull(account store.AccountID) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.places[account]) >= control.MaxPlaces
}

// Places returns this node's places in one of an account's queues, or in all if the name is empty.
func (a *Application) Places(_ context.Context, account store.AccountID, name string) (list []queueing.Place, _ error) {
	a.queues.mu.Lock()
	defer a.queues.mu.Unlock()
	for _, p := range a.queues.places[account] {
		if name == "" || p.Queue == name {
			list = append(list, p)
		}
	}
	return list, nil
}

func (l line) Stand(p *queueing.Place, result string) error {
	return l.inTurn(func() error {
		if l.place == nil && p != nil && l.app.queues.isFull(l.call.Payer.Account) {
			return notNow(fmt.Sprintf("the account's queues have %d calls at this node", control.MaxPlaces))
		}
		l.movePlace(p, result)
		l.call.Publish()
		return nil
	})
}

func (l line) CallBack() error {
	c := l.call
	return l.inTurn(func() error {
		if !l.waits() || c.Row.Withheld || c.Outgoing() {
			return errors.New("the caller has no caller ID")
		}
		if !c.Party.Asserted {
			return call.ErrNotAsserted
		}
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		back := outbound.Invitation{Room: *l.member.Room(), Origin: dialplan.FromApplication, To: dialplan.Number(c.Row.From)}
		if _, err := l.app.config.Dialer.Check(ctx, back); err != nil {
			return err
		}
		l.state.Absent = l.place
		l.movePlace(nil, "callback")
		c.Failover.Save()
		return nil
	})
}

func (ctl *controller) waits() bool { return ctl.place != nil && ctl.place.Part == queueing.Waits }

// setPlace sends no event.
func (ctl *controller) setPlace(p *queueing.Place) {
	if ctl.place = nil; p != nil {
		ctl.place = new(*p)
	}
	ctl.app.queues.put(ctl.call.Payer.Account, ctl.call.Row.ID, p)
}

// movePlace is setPlace with events.
func (ctl *controller) movePlace(to *queueing.Place, result string) {
	from, waited := ctl.place, ctl.waits()
	switch ctl.setPlace(to); {
	case waited && !ctl.waits():
		ctl.announce(store.EventQueueLeft, *from, result)
	case !waited && ctl.waits():
		ctl.announce(store.EventQueueEntered, *to, "")
	}
}

func (ctl *controller) announce(t store.EventType, p queueing.Place, result string) {
	live := ctl.call.Live()
	data := events.Queue{
		Queue: p.Queue, CustomerID: live.Customer, AccountID: live.Account, CallID: live.ID, From: live.From, Priority: p.Priority,
		Result: result,
	}
	if result != "" {
		data.Waited = ctl.call.Now().Sub(p.Since).Round(time.Millisecond).Seconds()
		ctl.note("queue", p.Queue+": "+result)
	}
	ctl.call.Node.Tracing.Events.Emit(t, call.About(live), data)
}

// leaveQueue runs before the end of the call is published.
func (ctl *controller) leaveQueue() {
	c := ctl.call
	if c.Failover.Gone() {
		ctl.setPlace(nil)
		return
	}
	ctl.movePlace(nil, "abandoned")
	if ctl.state.Absent != nil {
		p := *ctl.state.Absent
		p.Call, p.Part = store.NewCallID(), queueing.Absent
		ctl.app.keepAbsentee(&Absentee{Place: p, Customer: c.Payer.Customer, Account: c.Payer.Account, Number: c.Row.From, Called: c.Row.To})
	}
}
