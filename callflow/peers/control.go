package peers

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodLiveCalls   = "calls.live"
	methodQueuePlaces = "calls.places"
	methodOutcome     = "calls.made"
	methodControl     = "calls.control"
)

type placesRequest struct {
	Account store.AccountID `json:"Account"`
	Queue   string          `json:"Queue"`
}

// ServeControl lets other nodes list and control this node's calls. scope returns the calls that the user whose token
// came with a command may control.
func ServeControl(s *rpc.Server, local control.Node, scope func(context.Context) (store.Scope, error)) {
	rpc.Handle(s, methodLiveCalls, func(ctx context.Context, _ certs.Identity, f control.Filter) ([]control.Call, error) {
		return local.Live(ctx, f)
	})
	rpc.Handle(s, methodQueuePlaces, func(ctx context.Context, _ certs.Identity, r placesRequest) ([]control.Place, error) {
		return local.Places(ctx, r.Account, r.Queue)
	})
	rpc.Handle(s, methodOutcome, func(ctx context.Context, _ certs.Identity, key control.Key) (control.Outcome, error) {
		return local.Made(ctx, key)
	})
	rpc.Handle(s, methodControl, func(ctx context.Context, _ certs.Identity, k control.Command) (o control.Outcome, err error) {
		if k.By == "" {
			return local.Control(ctx, k)
		}
		if k.Verb != control.Attend && k.Verb != control.Claim { // most nodes do not have the call, and need not check the token
			calls, _ := local.Live(ctx, control.Filter{Call: k.Call})
			if _, err := local.Made(ctx, k.Key); len(calls) == 0 && errors.Is(err, control.ErrNoCall) {
				return o, control.ErrNoCall
			}
		}
		if k.Scope, err = scope(ctx); err != nil {
			return o, fmt.Errorf("%w (%v)", control.ErrUnsure, err) // the call may be on a node that can check the token
		}
		return local.Control(ctx, k)
	})
}

// CallControl implements control.Cluster.
type CallControl struct {
	Topology topology.Map
	Client   *rpc.Client
	Group    *raftgroup.Group
}

// Others returns the calls of each other reachable node.
func (c CallControl) Others() (list []control.Node) {
	for _, node := range c.Topology.Reachable() {
		list = append(list, remoteCalls{c.Client, node})
	}
	return list
}

// Kept reports whether a call's state is replicated in this site. It is false once the group has stopped.
func (c CallControl) Kept(call store.CallID) (replicated bool) {
	_ = c.Group.View(func(r *registry.State) { _, replicated = r.Dialog(string(call)) })
	return replicated
}

// remoteCalls is the control.Node of another node.
type remoteCalls struct {
	client *rpc.Client
	node   certs.Identity
}

// controlResult translates RPC errors.
func controlResult[T any](response T, err error) (T, error) {
	if errors.Is(err, rpc.ErrUnreachable) || errors.Is(err, rpc.ErrBusy) {
		err = control.ErrUnsure
	}
	return response, err
}

func (r remoteCalls) Live(ctx context.Context, f control.Filter) ([]control.Call, error) {
	return controlResult(rpc.Ask[control.Filter, []control.Call](ctx, r.client, r.node, methodLiveCalls, f))
}

func (r remoteCalls) Places(ctx context.Context, account store.AccountID, queue string) ([]control.Place, error) {
	return controlResult(rpc.Ask[placesRequest, []control.Place](ctx, r.client, r.node, methodQueuePlaces, placesRequest{account, queue}))
}

func (r remoteCalls) Made(ctx context.Context, key control.Key) (control.Outcome, error) {
	return controlResult(rpc.Ask[control.Key, control.Outcome](ctx, r.client, r.node, methodOutcome, key))
}

func (r remoteCalls) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	return controlResult(rpc.Order[control.Command, control.Outcome](ctx, r.client, r.node, methodControl, k))
}
