package peers

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

const methodShowCaptions = "captions.show"

// ServeCaptions registers the method by which other nodes send captions to this node's meeting pages.
func ServeCaptions(s *rpc.Server, pages *captions.Service) {
	rpc.Handle(s, methodShowCaptions, func(_ context.Context, _ certs.Identity, deliveries []captions.Delivery) (empty, error) {
		pages.Show(deliveries...)
		return empty{}, nil
	})
}

// ShowCaptions sends captions to the meeting pages of a node.
func (c *Client) ShowCaptions(ctx context.Context, node store.Place, deliveries []captions.Delivery) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodShowCaptions, deliveries)
}
