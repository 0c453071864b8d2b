package custody

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodTake  = "call.take"
	methodStray = "call.stray"
)

// strayTimeout is how long a node has to say whether it has a dialog.
const strayTimeout = time.Second

// syncTimeout bounds the wait for the site's Raft group.
const syncTimeout = 10 * time.Second

type takeRequest struct {
	Call store.CallID      `json:"Call"`
	From registry.Instance `json:"From"`
}

// Serve lets the nodes of the bundle's site hand their calls to this one.
func Serve(s *rpc.Server, bundle *certs.Bundle, replicas *Custody, calls Calls) {
	rpc.Receive(s, methodTake, func(ctx context.Context, peer certs.Identity, r takeRequest) error {
		if err := bundle.SameSite()(peer); err != nil {
			return err
		}
		return replicas.Take(ctx, calls, r.Call, r.From)
	})
}

// ServeStrays lets the nodes of the bundle's site pass SIP requests on whose dialogs they do not have.
func ServeStrays(s *rpc.Server, bundle *certs.Bundle, serve func(signaling.StrayRequest) bool) {
	rpc.Handle(s, methodStray, func(_ context.Context, peer certs.Identity, r signaling.StrayRequest) (bool, error) {
		if err := bundle.SameSite()(peer); err != nil {
			return false, err
		}
		return serve(r), nil
	})
}

// Peers reaches the other nodes of the site about replicated calls.
type Peers struct {
	View   *membership.View
	Client *rpc.Client
	Group  *raftgroup.Group
}

// Transfer asks a node to take over a call, and returns when it has (Config.Ask).
func (f Peers) Transfer(ctx context.Context, node string, call store.CallID, from registry.Instance) error {
	return rpc.Send(ctx, f.Client, f.View.Identity(f.View.Self().Site, node), methodTake, takeRequest{call, from})
}

// PassOn sends a SIP request to all other nodes of the site, and reports whether one has its dialog.
func (f Peers) PassOn(ctx context.Context, r signaling.StrayRequest) bool {
	ctx, cancel := context.WithTimeout(ctx, strayTimeout)
	defer cancel()
	// No request is cancelled early, because two nodes have the dialog during a takeover.
	answers := fanout.AllLimited(membership.FanOut, f.View.SitePeers(), func(node certs.Identity) bool {
		has, _ := rpc.Call[signaling.StrayRequest, bool](ctx, f.Client, node, methodStray, r) // false after an error
		return has
	})
	return slices.Contains(answers, true)
}

// ActiveCalls returns a test for calls that a node of the site has, or is about to take over (billing.LiveCalls).
func (f Peers) ActiveCalls(ctx context.Context) (func(store.CallID) bool, error) {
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
