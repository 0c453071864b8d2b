package callflow

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// The places in queues that calls of this node have, and those that it keeps for callers who are to be called back.

type queues struct {
	mu        sync.Mutex
	places    map[store.AccountID]map[store.CallID]control.Place
	absentees map[store.CallID]*absentee
}

// put gives a call a place; nil: none.
func (q *queues) put(account store.AccountID, call store.CallID, p *control.Place) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if p == nil {
		if delete(q.places[account], call); len(q.places[account]) == 0 {
			delete(q.places, account)
		}
		return
	}
	if q.places[account] == nil {
		q.places[account] = map[store.CallID]control.Place{}
	}
	q.places[account][call] = *p
}

func (q *queues) isFull(account store.AccountID) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.places[account]) >= control.MaxPlaces
}

// Places are those that this node has in an account's queues.
func (e *Engine) Places(_ context.Context, account store.AccountID, name string) (list []control.Place, _ error) {
	e.queues.mu.Lock()
	defer e.queues.mu.Unlock()
	for _, p := range e.queues.places[account] {
		if name == "" || p.Queue == name {
			list = append(list, p)
		}
	}
	return list, nil
}

func (d *driver) waits() bool { return d.place != nil && d.place.Part == control.Waits }

// Stand is that of program.Line.
func (d *driver) Stand(p *control.Place, result string) error {
	return d.c.inTurn(func() error {
		if d.place == nil && p != nil && d.c.engine.queues.isFull(d.c.room.AccountID) {
			return notNow(fmt.Sprintf("the account's queues have %d calls at this node", control.MaxPlaces))
		}
		d.move(p, result)
		d.c.publish()
		return nil
	})
}

// stand gives the call a place, without an event.
func (d *driver) stand(p *control.Place) {
	if d.place = nil; p != nil {
		d.place = new(*p)
	}
	d.c.engine.queues.put(d.c.room.AccountID, d.c.row.ID, p)
}

// move is stand with events.
func (d *driver) move(to *control.Place, result string) {
	from, waited := d.place, d.waits()
	switch d.stand(to); {
	case waited && !d.waits():
		d.tellQueue(store.EventQueueLeft, *from, result)
	case !waited && d.waits():
		d.tellQueue(store.EventQueueEntered, *to, "")
	}
}

func (d *driver) tellQueue(t store.EventType, p control.Place, result string) {
	live := d.c.live.Load()
	data := events.Queue{Queue: p.Queue, CustomerID: live.Customer, AccountID: live.Account, CallID: live.ID, From: live.From, Priority: p.Priority, Result: result}
	if result != "" {
		data.Waited = d.c.now().Sub(p.Since).Round(time.Millisecond).Seconds()
		d.note("queue", ok, p.Queue+": "+result)
	}
	d.c.engine.config.Events.Emit(t, aboutCall(live), data)
}

// CallBack is that of program.Line.
func (d *driver) CallBack() error {
	c := d.c
	return c.inTurn(func() error {
		if !d.waits() || c.row.Withheld || c.row.Direction != "in" {
			return errors.New("the caller has not shown a number")
		}
		if !c.asserted {
			return errNotAsserted
		}
		ctx, cancel := c.within()
		defer cancel()
		if _, err := c.mayCall(ctx, c.row.From); err != nil {
			return err
		}
		d.Absent = d.place
		d.move(nil, "callback")
		c.keep()
		return nil
	})
}

// absentee is a caller who has hung up, and is called when it is its turn. The site keeps it as it keeps calls.
type absentee struct {
	Place    control.Place // its Call is an id of its own
	Customer store.CustomerID
	Account  store.AccountID
	Number   string
	Called   string

	expires clockwork.Timer
}

// absentTime is how long a place is kept, from when the caller began to wait.
const absentTime = 4 * time.Hour

func absenteeOf(c *call, p control.Place) *absentee {
	p.Call, p.Part = store.NewCallID(), control.Absent
	return &absentee{Place: p, Customer: c.room.CustomerID, Account: c.room.AccountID, Number: c.row.From, Called: c.row.To}
}

func (e *Engine) keepAbsentee(a *absentee) {
	id := a.Place.Call
	e.queues.put(a.Account, id, &a.Place)
	e.queues.mu.Lock()
	defer e.queues.mu.Unlock()
	e.queues.absentees[id] = a
	a.expires = e.config.Clock.AfterFunc(a.Place.Since.Add(absentTime).Sub(e.config.Clock.Now()), func() { e.dropAbsentee(id, true) })
	if e.config.Custody != nil {
		state, _ := json.Marshal(keptCall{Call: store.Call{ID: id}, Absentee: a}) // it has text and times
		e.config.Custody.Keep(id, state)
	}
}

// dropAbsentee says whether there was one. forGood: no other node has it.
func (e *Engine) dropAbsentee(id store.CallID, forGood bool) bool {
	e.queues.mu.Lock()
	a := e.queues.absentees[id]
	delete(e.queues.absentees, id)
	e.queues.mu.Unlock()
	if a == nil {
		return false
	}
	a.expires.Stop()
	if e.queues.put(a.Account, id, nil); forGood && e.config.Custody != nil {
		e.config.Custody.Release(id)
	}
	return true
}

// absentee is the one whom a command claims; nil: none.
func (q *queues) absentee(k control.Command) *absentee {
	q.mu.Lock()
	defer q.mu.Unlock()
	a := q.absentees[k.Call]
	if a == nil || k.Verb != control.Claim || k.Account != a.Account || k.Scope.CustomerID != "" && k.Scope.CustomerID != a.Customer {
		return nil
	}
	return a
}

// callAbsentee calls one, once. If the call cannot be made now, the place stays.
func (e *Engine) callAbsentee(ctx context.Context, a *absentee, k control.Command) (o control.Outcome, err error) {
	if k.By == "" && !mayOrder(k, &control.Call{Account: a.Account}) || !e.dropAbsentee(a.Place.Call, true) {
		return o, control.ErrNoCall
	}
	if k.Room == nil {
		account := store.Account{ID: a.Account, CustomerID: a.Customer}
		o.Call, err = e.make(ctx, control.Order{Account: account, To: verb.Target{Type: "phone", Number: a.Number}, From: a.Called, By: k.By, Hook: k.Hook, Verbs: k.Verbs})
	} else {
		o.Call, err = e.Invite(ctx, Invitation{Room: *k.Room, Number: a.Number, By: "queue " + a.Place.Queue, Shown: e.ownNumber(ctx, a.Called, *k.Room),
			Told: func(store.ReleaseCause) { // the agent need not wait any more
				e.inform(func(ctx context.Context) {
					_, _ = e.Board().Do(ctx, control.Command{Verb: control.Leave, Call: k.From, From: a.Place.Call, Account: a.Account, Room: k.Room})
				})
			}})
	}
	if errors.Is(err, store.ErrCallsAtOnce) || errors.Is(err, ErrNodeBusy) {
		again := *a
		again.Place.Call = store.NewCallID()
		e.keepAbsentee(&again)
	}
	if err != nil {
		e.config.Logger.Info("a caller of a queue is not called back", "queue", a.Place.Queue, "account", a.Account, "reason", err)
		return o, notNow("it cannot be called back: " + err.Error())
	}
	return o, nil
}
