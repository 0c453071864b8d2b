package transfer

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// ServeOwnLeg lets a trusted network, a PBX, or a SIP host that we have called, continue its answered call in a new dialog, as
// after a transfer of its own. The call keeps its record and its charge. It returns false for any other INVITE.
func (s *Service) ServeOwnLeg(ctx context.Context, in *signaling.Invite) (served bool) {
	named, _ := in.Replaces()
	old := in.Replaced()
	if old == nil || named.EarlyOnly || !isSameWay(old.Flow(), in.Flow()) {
		return false
	}
	c := s.node.Calls.Find(func(c *call.Call) bool { return c.Leg.Dialog() == old })
	if c == nil {
		return false
	}
	_ = c.InTurn(func() error { // a call that has ended is refused like one that never was
		isHost := c.Party.User == "" && (c.Party.Trusted || c.Outgoing())
		if served = c.Answered() && (isHost || s.isPBX(c.Party.User)); served {
			replaceLeg(ctx, c, in, old)
		}
		return nil
	})
	return served
}

func (s *Service) isPBX(username string) bool {
	if username == "" {
		return false
	}
	ctx, cancel := s.node.StoreContext(context.Background())
	defer cancel()
	user, _ := s.directory.CurrentUser(ctx, username)
	return user.PBX.Enabled
}

// isSameWay keeps others from taking a call by its tags, and an encrypted call from becoming plain.
func isSameWay(old, next signaling.Flow) bool {
	return old.Remote.Addr() == next.Remote.Addr() && !old.WebSocket() && !old.Internal() && (next.Encrypted() || !old.Encrypted())
}

func replaceLeg(ctx context.Context, c *call.Call, in *signaling.Invite, old *signaling.Dialog) {
	c.ContinueInDialog(in.CallID())
	dismissed := false
	err := c.Leg.Replace(ctx, in, func(*signaling.Dialog) { dismissed = true })
	if dismissed { // after the answer, so that the peer does not take it for the end of the call
		c.Node.Tasks.Go("replaces", func() { leg.Dismiss(old) })
	}
	switch {
	case err == nil:
		c.Row.Source = in.Source().String()
		c.Step("replaces", call.OK, "the call continues in a new dialog from "+c.Row.Source)
		c.Failover.Save()
	case dismissed:
		c.Step("replaces", call.Failed, err.Error())
		c.Release(store.CauseLost)
	default:
		c.Step("replaces", call.Refused, err.Error())
		why := c.Leg.Explain(err)
		_ = in.Reject(signaling.Rejection{Status: why.Status, Headers: []signaling.Header{{Name: "Warning", Value: why.Warning}}})
	}
}
