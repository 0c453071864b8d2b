package jambonz

import (
	"context"
	"errors"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// absenteeTimeout is how long a place is kept, counted from when the caller began to wait.
const absenteeTimeout = 4 * time.Hour

// Absentee is a caller who has hung up, and is called back when it is its turn. It has a checkpoint, and fails over like a call.
type Absentee struct {
	Place    queueing.Place   `json:"Place"` // its Call is an id of its own
	Customer store.CustomerID `json:"Customer"`
	Account  store.AccountID  `json:"Account"`
	Number   string           `json:"Number"`
	Called   string           `json:"Called"`

	expiry clockwork.Timer
}

func (a *Application) keepAbsentee(absent *Absentee) {
	id, clock := absent.Place.Call, a.node.Clock
	a.queues.put(absent.Account, id, &absent.Place)
	a.queues.mu.Lock()
	defer a.queues.mu.Unlock()
	a.queues.absentees[id] = absent
	absent.expiry = clock.AfterFunc(clock.Until(absent.Place.Since.Add(absenteeTimeout)), func() { a.removeAbsentee(id) })
	if replicas := a.node.Replication.Custody; replicas != nil {
		state, _ := call.EncodeCheckpoint(call.Snapshot{Call: store.Call{ID: id}}, Saved{Absentee: absent}) // only text and times
		replicas.Keep(id, state)
	}
}

// dropAbsentee forgets an absentee at this node, and reports whether there was one.
func (a *Application) dropAbsentee(id store.CallID) bool {
	a.queues.mu.Lock()
	absent := a.queues.absentees[id]
	delete(a.queues.absentees, id)
	a.queues.mu.Unlock()
	if absent != nil {
		absent.expiry.Stop()
		a.queues.put(absent.Account, id, nil)
	}
	return absent != nil
}

// removeAbsentee is dropAbsentee for the whole site.
func (a *Application) removeAbsentee(id store.CallID) bool {
	dropped := a.dropAbsentee(id)
	if replicas := a.node.Replication.Custody; dropped && replicas != nil {
		replicas.Release(id)
	}
	return dropped
}

// claimed returns the absentee that a command claims, or nil.
func (q *queues) claimed(k control.Command) *Absentee {
	q.mu.Lock()
	defer q.mu.Unlock()
	a := q.absentees[k.Call]
	if a == nil || k.Verb != control.Claim || k.Account != a.Account || !k.Scope.Covers(a.Customer, a.Account) {
		return nil
	}
	return a
}

// callAbsentee calls an absentee back, once. It keeps its place if a limit prevents the call for now.
func (a *Application) callAbsentee(ctx context.Context, absent *Absentee, k control.Command) (o control.Outcome, err error) {
	if k.By == "" && !mayCommand(k, &callinfo.Call{Account: absent.Account}) || !a.removeAbsentee(absent.Place.Call) {
		return o, callinfo.ErrNoCall
	}
	if k.Room == nil {
		o.Call, err = a.originate(ctx, control.Order{
			Account: store.Account{ID: absent.Account, CustomerID: absent.Customer},
			To:      verb.Target{Type: "phone", Number: absent.Number}, From: absent.Called, By: k.By, Hook: k.Hook, Verbs: k.Verbs,
		})
	} else {
		freeAgent := control.Command{Verb: control.Leave, Call: k.From, From: absent.Place.Call, Account: absent.Account, Room: k.Room}
		o.Call, err = a.config.Dialer.Invite(ctx, outbound.Invitation{
			Room: *k.Room, Origin: dialplan.FromApplication, To: dialplan.Number(absent.Number), Shown: absent.Called,
			By: "queue " + absent.Place.Queue,
			Told: func(store.Ending) {
				a.node.Tasks.Notify(func(ctx context.Context) { _, _ = a.Board().Do(ctx, freeAgent) }) // the agent may have left
			},
		})
	}
	if errors.Is(err, store.ErrCallsAtOnce) || errors.Is(err, outbound.ErrNodeBusy) {
		again := *absent
		again.Place.Call = store.NewCallID()
		a.keepAbsentee(&again)
	}
	if err != nil {
		a.node.Logger.Info("queue callback failed", "queue", absent.Place.Queue, "account", absent.Account, "reason", err)
		return o, notNow("it cannot be called back: " + err.Error())
	}
	return o, nil
}
