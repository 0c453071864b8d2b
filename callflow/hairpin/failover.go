package hairpin

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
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
}

// Restore lets a call that fails over find its other end, if it has one.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.Hairpin != "" {
		s.attach(c).peer = saved.Hairpin
	}
	return err
}

func (e *end) Save() any { return Saved{e.peer} }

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

// reinvite brings the inbound call to this node, and then resumes the outbound one.
func (e *end) reinvite(ctx context.Context, st leg.State) error {
	c := e.call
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
