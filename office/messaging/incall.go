package messaging

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// InCall passes a MESSAGE in the dialog of a two-party call on to the other party. The dialog authenticates it, and it is never stored.
type InCall struct {
	members *member.Service
	rate    *quota.RateLimiter[store.CallID]
	pending *quota.Pool[store.CustomerID]
}

// NewInCall returns that of a node. Any goroutine may use it.
func NewInCall(members *member.Service) *InCall {
	return &InCall{members, quota.NewRateLimiter[store.CallID](sendInterval, sendBurst),
		quota.NewPool[store.CustomerID](maxPending, maxPendingEach)}
}

// Serve returns false for a call without another party.
func (s *InCall) Serve(ctx context.Context, c *call.Call, r signaling.Request) (_ signaling.Response, taken bool) {
	var peer roster.Party
	var customer store.CustomerID
	err := c.InTurn(func() error {
		if m := member.Of(c); c.Answered() && m.Joined() {
			peer, customer = m.Identity.Peer(), m.Room().CustomerID
		}
		return nil
	})
	if err != nil || peer.Node == (store.Place{}) {
		return signaling.Response{}, false
	}
	if !s.rate.Allow(c.Row.ID, c.Now()) {
		return tooMany, true
	}
	content, refusal := contentOf(r)
	if refusal != nil {
		return *refusal, true
	}
	release, err := s.pending.Take(customer, 1)
	if err != nil {
		return signaling.Response{Status: 480}, true
	}
	defer release()
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	return relayed(s.members.SendMessage(ctx, peer, content.Body)), true
}
