package queueing

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// absenteeTimeout is how long a place is kept, counted from when the caller began to wait.
const absenteeTimeout = 4 * time.Hour

// Absentee is a caller who has hung up, and is called back when it is its turn. Its JSON is the format between nodes.
type Absentee struct {
	Place    Place            `json:"Place"` // its Call is an id of its own
	Customer store.CustomerID `json:"Customer"`
	Account  store.AccountID  `json:"Account"`
	Number   string           `json:"Number"`
	Called   string           `json:"Called"`
	Origin   store.CallID     `json:"Origin,omitempty"` // the call that has waited
}

// NewAbsentee returns one that keeps the place of a call.
func NewAbsentee(c *call.Call, p Place) Absentee {
	p.Call, p.Part = store.NewCallID(), Absent
	return Absentee{Place: p, Customer: c.Payer.Customer, Account: c.Payer.Account, Number: c.Row.From, Called: c.Row.To, Origin: c.Row.ID}
}

// CheckCallback returns why the paying account may not call a caller back.
func CheckCallback(c *call.Call, dialer *outbound.Dialer, room conference.Spec) error {
	if c.Row.Withheld || c.Outgoing() {
		return errors.New("the caller has no caller ID")
	}
	if !c.Party.Asserted {
		return call.ErrNotAsserted
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	_, err := CallbackTarget(ctx, c.Node, dialer, room, c.Row.From)
	return err
}

// CallbackTarget resolves a number, if the room's account may call it and can pay for that.
func CallbackTarget(ctx context.Context, n *call.Node, d *outbound.Dialer, room conference.Spec, number string) (dialplan.Target, error) {
	target, err := d.Check(ctx, outbound.Invitation{Room: room, Origin: dialplan.FromApplication, To: dialplan.Number(number)})
	if err == nil && target.IsNumber() {
		err = n.Billing.CheckFunds(ctx, room.AccountID, target.Name)
	}
	return target, err
}

// Absentees are those of one node. Each has a checkpoint, and fails over like a call. Any goroutine may use them.
type Absentees struct {
	node *call.Node

	mu   sync.Mutex
	byID map[store.CallID]*absence
}

type absence struct {
	Absentee
	entry   activity.Dialog
	expiry  clockwork.Timer
	dropped call.Latch
}

// NewAbsentees returns an empty set.
func NewAbsentees(node *call.Node) *Absentees {
	return &Absentees{node: node, byID: map[store.CallID]*absence{}}
}

// Keep publishes an absentee's entry, and replicates saved as its checkpoint. The channel is closed when this node has it no more.
func (all *Absentees) Keep(a Absentee, entry activity.Dialog, saved any) (dropped <-chan struct{}) {
	id, clock, kept := a.Place.Call, all.node.Clock, &absence{Absentee: a, entry: entry}
	all.Drop(id) // it may have come back from another node
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byID[id] = kept
	kept.expiry = clock.AfterFunc(clock.Until(a.Place.Since.Add(absenteeTimeout)), func() { all.GiveUp(a, "expired") })
	all.node.Activity.Set(entry)
	if replicas := all.node.Replication.Custody; replicas != nil {
		state, _ := call.EncodeCheckpoint(call.Snapshot{Call: store.Call{ID: id}}, saved) // only text and times
		replicas.Keep(id, state)
	}
	return kept.dropped.Done()
}

// Get returns nil unless this node has the absentee.
func (all *Absentees) Get(id store.CallID) *Absentee {
	all.mu.Lock()
	defer all.mu.Unlock()
	if kept := all.byID[id]; kept != nil {
		return &kept.Absentee
	}
	return nil
}

// SetOffered publishes whether agents ring for an absentee.
func (all *Absentees) SetOffered(id store.CallID, offered bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if kept := all.byID[id]; kept != nil {
		kept.entry.Offered = offered
		all.node.Activity.Set(kept.entry)
	}
}

// Drop forgets an absentee at this node, and reports whether there was one.
func (all *Absentees) Drop(id store.CallID) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	kept := all.byID[id]
	if kept != nil {
		delete(all.byID, id)
		kept.expiry.Stop()
		kept.dropped.Set()
		all.node.Activity.Remove(kept.entry.Call)
	}
	return kept != nil
}

// Remove is Drop for the whole site. Only whoever gets true may call the absentee back.
func (all *Absentees) Remove(id store.CallID) bool {
	dropped := all.Drop(id)
	if replicas := all.node.Replication.Custody; dropped && replicas != nil {
		replicas.Release(id)
	}
	return dropped
}

// GiveUp is Remove for an absentee who is not called. reason is that of queue.dropped.
func (all *Absentees) GiveUp(a Absentee, reason string) {
	removed := all.Remove(a.Place.Call)
	if removed {
		ReportDropped(all.node, a, reason)
	}
}
