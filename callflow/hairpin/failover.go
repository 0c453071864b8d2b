package hairpin

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// claimInterval is how often an outbound call looks for its inbound call, which other nodes may be handing to one another.
const claimInterval = 50 * time.Millisecond

var (
	errPeerEnded = errors.New("the other end of the internal call has ended")
	errNoPeer    = errors.New("the other end of the internal call has not failed over to this node")
)

// Saved is a hairpin's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Hairpin store.CallID `json:"Hairpin,omitempty"` // the call at the other end
	// Caller is the call that an outbound end talks to in its bridge, if the same node has it.
	Caller store.CallID `json:"HairpinCaller,omitempty"`
}

// nodeRun names a run of a node.
type nodeRun struct {
	node        store.Place
	incarnation int64
}

// Restore lets a call that fails over find its other end, if it has one.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err != nil || saved.Hairpin == "" {
		return err
	}
	e := s.attach(c)
	e.peer = saved.Hairpin
	if cp.Handover == "" && !cp.Migration.IsPending() {
		e.caller.Store(&saved.Caller)
		e.origin = nodeRun{cp.Call.Node, cp.Run}
	}
	return nil
}

func (e *end) Save() any { return Saved{e.peer, e.callerID()} }

func (e *end) callerID() store.CallID { return *cmp.Or(e.caller.Load(), new(store.CallID)) }

// maxChain exceeds the number of hairpins that a call can pass. Transfers could join them to a circle.
const maxChain = 16

// Leader returns the call that decides which node has the given one. For either end of a hairpin that is its first caller, if this
// node has that call. Any other call decides for itself.
func Leader(node *call.Node, id store.CallID) store.CallID {
	next := id
	for range 2 * maxChain {
		c := node.Calls.Get(next)
		if c == nil {
			break
		}
		switch e, found := call.Find[*end](c); {
		case !found:
			return next
		case c.Outgoing():
			next = e.callerID()
		default:
			next = e.peer
		}
	}
	return id
}

// noteCaller keeps the party of an outbound end's bridge. Two outbound ends in one bridge must not wait for each other.
func (e *end) noteCaller(party roster.Party) {
	if !e.call.Outgoing() {
		return
	}
	var caller store.CallID
	if c := member.Of(e.call).CallOf(party.Participant); c != nil && (!c.Outgoing() || Other(c) == nil) {
		caller = c.Row.ID
	}
	if caller != e.callerID() {
		e.caller.Store(&caller)
		e.call.Failover.Save()
	}
}

// callerStays reports whether the caller's checkpoint is still that of the hairpin's old node.
func (e *end) callerStays() bool {
	if e.callerID() == "" {
		return false
	}
	cp, err := call.ReadCheckpoint(e.call.Node.Replication.Custody.State(e.callerID()))
	return err == nil && e.origin == nodeRun{cp.Call.Node, cp.Run}
}

// Recover connects the two ends again, at the node that has the outbound call.
func (e *end) Recover(st leg.State) error {
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(e.call.Node.Replication.Timeout, call.RecoveryTimeout))
	defer cancel()
	if e.call.Outgoing() {
		return e.reinvite(ctx, st)
	}
	if err := e.call.Leg.Takeover().Restore(ctx, st, st.Dialog.Peer.Addr()); err != nil {
		return err
	}
	e.hasDialog.Set()
	err := await(ctx, e.call, e.reinvited.Done())
	if errors.Is(err, errNoPeer) {
		e.call.Leg.Dialog().Abandon()
	}
	return err
}

// orphanTime is how long a call may take to learn that it has ended together with its other end.
const orphanTime = 3 * time.Second

// endIfOrphaned is for a node that has stalled while another one ended both calls. It may have replicated one of them anew.
func (e *end) endIfOrphaned(now time.Time) {
	if since := e.orphaned.Load(); since != nil && now.Sub(*since) > orphanTime {
		e.call.Release(store.CauseHangup)
	}
}

// reinvite waits for the caller, brings the inbound call to this node, and then resumes the outbound one.
func (e *end) reinvite(ctx context.Context, st leg.State) error {
	c := e.call
	for e.callerStays() {
		if err := await(ctx, c, c.Node.Clock.After(claimInterval)); err != nil {
			return err
		}
	}
	for {
		switch peer := e.other(); {
		case peer == nil:
			// An error is temporary: the site has no leader yet, or the call is changing its node just now.
			found, err := c.Node.Replication.Custody.Claim(ctx, e.service.calls, e.peer, func([]byte) bool { return true })
			if err == nil && !found {
				return errPeerEnded
			}
		case peer.hasDialog.IsSet() && !peer.call.Failover.Superseded.IsSet():
			if err := c.Leg.Takeover().Resume(ctx, st, st.Dialog.Peer.Addr()); err != nil {
				return err
			}
			peer.reinvited.Set()
			return c.Leg.Takeover().Confirm()
		}
		if err := await(ctx, c, c.Node.Clock.After(claimInterval)); err != nil {
			return err
		}
	}
}

// await waits for an event, unless the recovery of the call has to end before it.
func await[T any](ctx context.Context, c *call.Call, event <-chan T) error {
	select {
	case <-event:
		return nil
	case <-c.Failover.Superseded.Done():
		return call.ErrSuperseded
	case <-c.Failover.Withdrawn.Done():
		return call.ErrSuperseded
	case <-c.Stopping.Done():
	case <-ctx.Done():
	}
	return errNoPeer
}
