package call

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A call that is not answered yet cannot fail over, because its peer sends the rest of the INVITE transaction to the lost node. Its
// checkpoint lets another node end it instead: stop the ringing, release the reservation, and complete the record. That node first
// waits for StallGrace, because a node that has only stalled takes its calls back.

const (
	// StallGrace is how long ringing calls wait for a node that counts as failed.
	StallGrace = ownership.StallGrace
	// terminateTimeout bounds the wait for the endpoint of a lost node's call.
	terminateTimeout = 4 * time.Second
)

// ringingCheckpoint replicates the states of a call until it is stopped. Any goroutine may use it.
type ringingCheckpoint struct {
	mu                  sync.Mutex
	replicated, stopped bool
}

func (r *ringingCheckpoint) set(n *Node, id store.CallID, state []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.stopped { // a late state must not replace that of the answered call, or outlive an ended one
		n.Replication.Custody.Keep(id, state)
		r.replicated = true
	}
}

// isOwn reports whether the call has rung at this node, and is not the copy of another node's call.
func (r *ringingCheckpoint) isOwn() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.replicated
}

// stop reports whether a state was replicated.
func (r *ringingCheckpoint) stop() (replicated bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped = true
	return r.replicated
}

// ringing keeps the checkpoint of a call until its answer.
type ringing struct {
	call       *Call
	checkpoint ringingCheckpoint
	// The values in an inbound call's last checkpoint. No other changing state is needed to end the call.
	stay  *billing.Stay
	steps int64

	remindedAt  time.Time   // see remind
	unreachable atomic.Bool // see Call.Unreachable

	mobileInvite atomic.Pointer[signaling.PendingInvite] // see Call.ReleaseMobile
}

// dials makes dial save each INVITE that it sends.
func (r *ringing) dials(dial ladder.Dial) ladder.Dial {
	return func(ctx context.Context, req signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		var last atomic.Pointer[signaling.PendingInvite]
		if also := req.Pending; r.call.Node.Replication.Custody != nil {
			req.Pending = func(invite signaling.PendingInvite) {
				if also != nil {
					also(invite)
				}
				last.Store(&invite)
				if r.call.Party.MobileOf != "" {
					r.mobileInvite.Store(&invite)
				}
				r.save(invite)
			}
			f := &r.call.Failover
			req.BeforeACK = func() { f.awaitCommit(&f.answering.saved, nil) }
		}
		// Without any response, a cancelled INVITE lasts until its timeout. The callee's lamp must not blink for that long.
		defer context.AfterFunc(ctx, func() {
			r.call.Node.Activity.Remove(r.call.Row.ID)
			if invite := last.Load(); invite != nil && r.call.Failover.address().Missing {
				r.terminateWithoutAddress(*invite)
			}
		})()
		return dial(ctx, req, h)
	}
}

// saveInbound saves a call in early media, if it has changed.
func (r *ringing) saveInbound() {
	c := r.call
	if r.stay == c.Charge.Stay && r.steps == c.trace.seq || c.Leg.Dialog() == nil || c.Node.Replication.Custody == nil {
		return
	}
	if invite, pending := c.Leg.Dialog().Pending(); pending {
		r.stay, r.steps = c.Charge.Stay, c.trace.seq
		r.save(invite)
	}
}

func (r *ringing) save(invite signaling.PendingInvite) {
	c := r.call
	if c.Failover.Superseded.IsSet() {
		return
	}
	s := c.snapshot(leg.State{})
	s.Ringing, s.NoGrace = &invite, c.Failover.NoGrace
	data, err := c.checkpoint(s)
	if err != nil {
		c.Log().Error("encoding the checkpoint of a ringing call failed", "error", err)
		return
	}
	r.checkpoint.set(c.Node, c.Row.ID, data)
}

// terminate ends a restored call that was ringing at a lost node.
func (r *ringing) terminate(s *Snapshot) {
	c := r.call
	c.Row.Cause, c.state = store.CauseNodeFailure, ended
	if !c.Outgoing() {
		c.Row.SIPStatus = 503
	}
	if s.Stay != nil {
		for _, stay := range s.stays() {
			c.Node.Billing.SettleLost(stay, time.Time{}, ending.Evidence{At: c.Failover.lastAlive, Unanswered: true})
		}
	}
	c.Emit(Interrupted{})
	ctx, cancel := context.WithTimeout(context.Background(), terminateTimeout)
	defer cancel()
	outcome, detail := OK, "node "+s.Call.Node.Node+" was lost before the answer; the call is ended"
	if err := c.Node.Legs.Terminate(ctx, *s.Ringing); err != nil {
		outcome, detail = Failed, detail+", but its endpoint cannot be reached"
		c.Log().Warn("failover: the endpoint of a ringing call cannot be reached", "of", s.Call.Node.Node, "error", err)
	}
	c.Step("take-over", outcome, detail)
}

// KeepForked replicates the stay of a call that rings several phones, which belongs to none of their calls until one is answered.
// Call release by then; it may be called more than once. stay may be nil.
func (n *Node) KeepForked(stay *billing.Stay) (release func()) {
	if stay == nil || n.Replication.Custody == nil {
		return func() {}
	}
	id := store.CallID(stay.Participant.ID)
	state, err := EncodeCheckpoint(Snapshot{
		Call: store.Call{ID: id, Node: n.Place}, Run: n.Incarnation, Stay: new(stay.State(n.Clock.Now())), Forked: true,
	})
	if err != nil {
		n.Logger.Error("encoding the checkpoint of a ringing call failed", "call", stay.Participant.CallID, "error", err)
		return func() {}
	}
	n.Replication.Custody.Keep(id, state)
	return sync.OnceFunc(func() { n.Replication.Custody.Release(id) })
}

// EndForked ends such a stay of a lost node without a charge, unless that node takes it back. It does not wait.
func (n *Node) EndForked(cp *Checkpoint) {
	lost := n.Clock.Now()
	n.Tasks.Go("failover", func() {
		if n.awaitAbandoned(&cp.Snapshot) {
			n.Billing.SettleLost(*cp.Stay, time.Time{}, ending.Evidence{At: lost, Unanswered: true})
			n.Replication.Custody.Release(cp.Call.ID)
		}
	})
}

// awaitAbandoned reports whether such a stay is this node's to end, because its own node has not come back for it.
func (n *Node) awaitAbandoned(s *Snapshot) bool {
	tick := n.Clock.NewTicker(routePollInterval)
	defer tick.Stop()
	for began := n.Clock.Now(); n.Replication.predecessor(s).MayReturn(n.Clock.Since(began)); {
		select {
		case <-tick.Chan():
		case <-n.Tasks.Closing():
			return false
		}
	}
	return n.Replication.Custody.Confirm(s.Call.ID)
}
