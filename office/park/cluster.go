package park

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodOccupies = "park.occupies"
	methodClaim    = "park.claim"
)

const (
	// occupiesTimeout is how long a transfer to a slot waits for a node that may be lost.
	occupiesTimeout = 600 * time.Millisecond
	claimTimeout    = 2 * time.Second
)

// Cluster reaches the other nodes.
type Cluster struct {
	Topology topology.Map
	Client   *rpc.Client
}

// Join shares the slots with the other nodes. Call it before the server runs.
func (a *Application) Join(c Cluster, s *rpc.Server) {
	a.cluster = &c
	rpc.Handle(s, methodOccupies, func(_ context.Context, _ certs.Identity, slot activity.Party) (bool, error) {
		return a.occupies(slot), nil
	})
	rpc.Handle(s, methodClaim, func(ctx context.Context, _ certs.Identity, k Claim) (Claimed, error) {
		ctx, cancel := context.WithTimeout(ctx, claimTimeout)
		defer cancel()
		return a.Claim(ctx, k), nil
	})
}

// occupies reports whether another node that answers has a call in a slot. c may be nil.
func (c *Cluster) occupies(ctx context.Context, slot activity.Party) bool {
	if c == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, occupiesTimeout)
	defer cancel()
	_, occupied := fanout.First(ctx, c.Topology.Reachable(), func(ctx context.Context, node certs.Identity) (certs.Identity, bool) {
		has, err := rpc.Ask[activity.Party, bool](ctx, c.Client, node, methodOccupies, slot)
		return node, err == nil && has
	})
	return occupied
}

// claimAt runs Claim at a node. An RPC that fails counts as a call that is changing its node.
func (a *Application) claimAt(ctx context.Context, node store.Place, k Claim) Claimed {
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	if node == a.node.Place {
		return a.Claim(ctx, k)
	}
	got, err := rpc.Ask[Claim, Claimed](ctx, a.cluster.Client, a.cluster.Topology.Identity(node), methodClaim, k)
	if err != nil {
		a.node.Logger.Debug("claiming a parked call failed", "call", k.Call, "node", node.Node, "error", err)
	}
	return got
}
