package peers

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/peermedia"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// Bridges passes offers to this node's parties; a bridge.Service.
type Bridges interface {
	OfferFax(ctx context.Context, o peermedia.FaxOffer) negotiation.Reply
}

// serveTwoParties registers the methods that go from one leg of a two-party call to the other.
func serveTwoParties(s *rpc.Server, h Hosting) {
	rpc.Handle(s, methodProgress, func(_ context.Context, _ certs.Identity, p outbound.Progress) (empty, error) {
		h.Progress(p)
		return empty{}, nil
	})
	rpc.Handle(s, methodEarlyKey, func(_ context.Context, _ certs.Identity, key focus.EarlyKey) (empty, error) {
		h.EarlyKey(key)
		return empty{}, nil
	})
	rpc.Handle(s, methodOfferFax, func(ctx context.Context, _ certs.Identity, o peermedia.FaxOffer) (negotiation.Reply, error) {
		return h.OfferFax(ctx, o), nil
	})
	rpc.Handle(s, methodMessage, func(ctx context.Context, _ certs.Identity, m member.Message) (int, error) {
		return h.Message(ctx, m), nil
	})
}

// Progress sends a callee's provisional response to the node at which its caller waits.
func (c *Client) Progress(ctx context.Context, node store.Place, p outbound.Progress) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodProgress, p)
}

// EarlyKey sends a caller's key to the node that rings its callee.
func (c *Client) EarlyKey(ctx context.Context, node store.Place, key focus.EarlyKey) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodEarlyKey, key)
}

// Message has a node send an instant message to its caller, and returns the status of that one's endpoint.
func (c *Client) Message(ctx context.Context, node store.Place, m member.Message) (status int, err error) {
	return rpc.Call[member.Message, int](ctx, c.rpc, c.identity(node), methodMessage, m)
}

// OfferFax has a node offer T.38 to its party, and returns the answer.
func (c *Client) OfferFax(ctx context.Context, node store.Place, o peermedia.FaxOffer) (negotiation.Reply, error) {
	return rpc.Call[peermedia.FaxOffer, negotiation.Reply](ctx, c.rpc, c.identity(node), methodOfferFax, o)
}
