package peers

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

const methodTake = "call.take"

// syncTimeout bounds the wait for the site's Raft group.
const syncTimeout = 10 * time.Second

type takeRequest struct {
	Call store.CallID      `json:"Call"`
	From registry.Instance `json:"From"`
}

// ServeFailover lets the nodes of the bundle's site hand their calls to this one.
func ServeFailover(s *rpc.Server, bundle *certs.Bundle, replicas *custody.Custody, calls custody.Calls) {
	rpc.Handle(s, methodTake, func(ctx context.Context, peer certs.Identity, r takeRequest) (empty, error) {
		if err := bundle.SameSite()(peer); err != nil {
			return empty{}, err
		}
		return empty{}, replicas.Take(ctx, calls, r.Call, r.From)
	})
}

// Failover reaches the other nodes of the site about replicated calls.
type Failover struct {
	View   *membership.View
	Client *rpc.Client
	Group  *raftgroup.Group
}

// Transfer asks a node to take over a call, and returns when it has (custody.Config.Ask).
func (f Failover) Transfer(ctx context.Context, node string, call store.CallID, from registry.Instance) error {
	_, err := rpc.Call[takeRequest, empty](ctx, f.Client, f.View.Identity(f.View.Self().Site, node), methodTake, takeRequest{call, from})
	return err
}

// ActiveCalls returns a test for calls that a node of the site has, or is about to take over (billing.GoingOn).
func (f Failover) ActiveCalls(ctx context.Context) (func(store.CallID) bool, error) {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := f.Group.Sync(ctx); err != nil {
		return nil, fmt.Errorf("read the site's Raft log: %w", err)
	}
	active := map[store.CallID]bool{}
	err := f.Group.View(func(s *registry.State) {
		for _, d := range s.Dialogs() {
			active[store.CallID(d.Call)] = true
		}
	})
	return func(id store.CallID) bool { return active[id] }, err
}
