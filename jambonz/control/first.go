package control

import (
	"cmp"
	"context"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

const methodFirst = "calls.first"

type firstRequest struct {
	Key  Key          `json:"Key"`
	Call store.CallID `json:"Call"`
}

// IsFirst reports whether a call is the first in the cluster to claim a key within KeyTime. If the key's node does not answer,
// this node decides alone. So several calls may be first during a fault, but one always is.
func (b *Board) IsFirst(ctx context.Context, key Key, call store.CallID) bool {
	if b.cluster != nil {
		ctx, cancel := context.WithTimeout(ctx, listTime)
		defer cancel()
		if first, answered := b.cluster.First(ctx, key, call); answered {
			return first == call
		}
	}
	return b.first(key, call) == call
}

// first returns the call that has claimed a key at this node before all others.
func (b *Board) first(key Key, call store.CallID) store.CallID {
	o, _ := b.claims.Once(context.Background(), key, b.clock.Now(), func() (Outcome, error) { return Outcome{Call: call}, nil })
	return o.Call
}

// ServeClaims lets the calls of other nodes claim keys at this node.
func ServeClaims(s *rpc.Server, b *Board) {
	rpc.Handle(s, methodFirst, func(_ context.Context, _ certs.Identity, r firstRequest) (store.CallID, error) {
		return b.first(r.Key, r.Call), nil
	})
}

// First implements Cluster. All nodes choose the same node for a key, by rendezvous hashing.
func (c Remote) First(ctx context.Context, key Key, call store.CallID) (first store.CallID, answered bool) {
	here := c.Topology.View.Self()
	score := func(n certs.Identity) uint64 { return rendezvous.Score(string(key), n.Site+"/"+n.Node) }
	node := slices.MaxFunc(append(c.Topology.Reachable(), here), func(a, b certs.Identity) int { return cmp.Compare(score(a), score(b)) })
	if node == here {
		return "", false
	}
	first, err := rpc.Ask[firstRequest, store.CallID](ctx, c.Client, node, methodFirst, firstRequest{key, call})
	return first, err == nil
}
