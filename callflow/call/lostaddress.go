package call

import (
	"context"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// An INVITE transaction at a service address can neither send nor receive while the node lacks that address.

// maxTerminations lets the attempts to end such a transaction last about as long as a CANCEL is repeated.
const maxTerminations = 6

// Unreachable reports whether the call was ended before its answer because its service address was gone. Its caller may have
// cancelled it seconds earlier. Any goroutine may call it.
func (c *Call) Unreachable() bool { return c.Failover.ringing.unreachable.Load() }

// endWithoutAddress ends an inbound call whose service address is gone.
func (r *ringing) endWithoutAddress() {
	c, d := r.call, r.call.Leg.Dialog()
	if d == nil {
		return
	}
	invite, pending := d.Pending()
	if !pending {
		return
	}
	c.Step("take-over", Failed, "this node has lost the call's service address before the answer; the call is ended")
	r.unreachable.Store(true)
	c.Release(store.CauseNodeFailure)
	invite.Dialog = nil // no answer was sent, so no BYE is needed
	r.terminateWithoutAddress(invite)
}

// ReleaseMobile releases the answered call of a user's mobile that has not accepted it. Without the service address, the BYE goes from
// the node's own at once. Other answered calls must wait (Disconnect), because another node may be continuing them.
func (c *Call) ReleaseMobile(cause store.ReleaseCause) {
	r := &c.Failover.ringing
	if last := r.mobileInvite.Load(); last != nil && c.Active() && c.Failover.address().Missing {
		invite := *last
		invite.Dialog = new(c.Leg.Dialog().State())
		r.terminateWithoutAddress(invite)
	}
	c.Release(cause)
}

// terminateWithoutAddress sends the final response or the CANCEL from the node's own address. A NAT drops that, so a CANCEL is
// repeated: the service address may return. Any goroutine may call it, and it does not wait.
func (r *ringing) terminateWithoutAddress(invite signaling.PendingInvite) {
	n, id := r.call.Node, r.call.Row.ID
	if !n.Tasks.TryAdd() {
		return
	}
	go func() {
		defer n.Tasks.Done()
		var err error
		for range maxTerminations {
			ctx, cancel := context.WithTimeout(context.Background(), terminateTimeout)
			err = n.Legs.Terminate(ctx, invite)
			cancel()
			if err == nil || n.Tasks.Closed() {
				return
			}
		}
		n.Logger.Warn("the endpoint of a ringing call cannot be reached without its service address", "call", id, "error", err)
	}()
}
