package custody

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

const methodLosses = "node.lost-calls"

// ServeLosses takes the number of calls that another node of the site has ended as it stopped. That node cannot report them any more.
func ServeLosses(server *rpc.Server, bundle *certs.Bundle, count func(node string, calls uint32)) {
	rpc.Receive(server, methodLosses, func(_ context.Context, peer certs.Identity, calls uint32) error {
		err := bundle.SameSite()(peer)
		if err == nil {
			count(peer.Node, calls)
		}
		return err
	})
}

// ReportLosses tells one other node of the site, and reports whether one has answered. A node of the previous release refuses.
func (f Peers) ReportLosses(ctx context.Context, calls uint32) bool {
	for _, node := range f.View.SitePeers() {
		if err := rpc.Send(ctx, f.Client, node, methodLosses, calls); err == nil {
			return true
		}
	}
	return false
}
