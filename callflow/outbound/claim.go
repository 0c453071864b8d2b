package outbound

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A caller who waits in a queue or a park slot fails over without the fork that rings for it. A phone that answers meanwhile claims
// the caller at its new node. So does one whose answer a partition has held up for longer than the fork has waited.

// claimTimeout bounds one report of such an answer, because the caller may fail over while its old node is silent.
const claimTimeout = time.Second

// Claimable is the part of a waiting call.
type Claimable interface {
	call.Part
	// ClaimAfterFailover reports whether a phone that another node has rung may join the caller's bridge now.
	ClaimAfterFailover(bridge store.RoomID) bool
}

// Claim asks for a waiting call. Its JSON is the format between nodes.
type Claim struct {
	Call   store.CallID `json:"Call"`
	Bridge store.RoomID `json:"Bridge"`
}

// claimElsewhere reports whether the waiting call has left the fork's node, and has been granted to the call that r has rung.
func (d *Dialer) claimElsewhere(fork store.Place, r Ringing) bool {
	node, found := d.node.Activity.NodeOf(r.Waiting)
	return found && node != fork && d.claimAt(node, r)
}

// cancellation returns how the ringing stops. If only the fork is lost, an answer that crosses the CANCEL can still claim the caller.
func (a *attempt) cancellation() signaling.Cancellation {
	why, b := a.in.cancelReason(), a.in.forked.branch
	return signaling.Cancellation{Reason: why, KeepsAnswer: why == signaling.NodeLost && b != nil && b.Ringing.Waiting != ""}
}

// Reclaim is member.Claimant's.
func (a *attempt) Reclaim() bool {
	b := a.in.forked.branch
	return b != nil && (a.dialer.claimElsewhere(b.Fork, b.Ringing) || a.dialer.claimAt(b.Fork, b.Ringing))
}

// claimAt reports whether a node has granted the waiting call, if there is one.
func (d *Dialer) claimAt(node store.Place, r Ringing) bool {
	if r.Waiting == "" {
		return false
	}
	claim := Claim{r.Waiting, r.Room.ID}
	if node == d.node.Place {
		return claim.grant(d.node)
	}
	granted, err := d.sendOnce(node, Rung{Call: r.Call, Answered: true, Claim: &claim}, rpcTimeout)
	return granted && err == nil
}

// grant runs at the node of the waiting call.
func (k Claim) grant(n *call.Node) bool {
	c := n.Calls.Get(k.Call)
	if c == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimTimeout)
	defer cancel()
	outcome := make(chan bool, 1)
	c.Do(func() {
		waiting, found := call.Find[Claimable](c)
		outcome <- found && ctx.Err() == nil && c.Active() && waiting.ClaimAfterFailover(k.Bridge)
	})
	select {
	case granted := <-outcome:
		return granted
	case <-ctx.Done(): // its turn is blocked until it has failed over
		return false
	}
}
