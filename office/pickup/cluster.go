package pickup

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const methodBranch = "pickup.branch"

// branchTimeout is how long a picker waits for a node that may be lost, before it tries the next phone.
const branchTimeout = time.Second

// Cluster reaches the other nodes.
type Cluster struct {
	Topology topology.Map
	Client   *rpc.Client
}

// Join lets the other nodes pick up the calls that ring here, and this one theirs. Call it before the server runs.
func (a *Application) Join(c Cluster, s *rpc.Server) {
	a.cluster = &c
	rpc.Handle(s, methodBranch, func(_ context.Context, _ certs.Identity, id store.CallID) (*outbound.Branch, error) {
		return a.forks.Branch(id), nil
	})
}

// branchAt asks a node about its call to a phone.
func (a *Application) branchAt(ctx context.Context, node store.Place, id store.CallID) (b *outbound.Branch, found bool) {
	if node == a.node.Place {
		b = a.forks.Branch(id)
		return b, b != nil
	}
	ctx, cancel := context.WithTimeout(ctx, branchTimeout)
	defer cancel()
	b, err := rpc.Ask[store.CallID, *outbound.Branch](ctx, a.cluster.Client, a.cluster.Topology.Identity(node), methodBranch, id)
	if err != nil {
		a.node.Logger.Info("asking for a ringing call failed", "call", id, "node", node.Node, "error", err)
	}
	return b, err == nil && b != nil
}
