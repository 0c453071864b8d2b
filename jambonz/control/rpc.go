package control

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/rights"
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

// Serve lets other nodes list and control this node's calls. sender returns the actor whose token came with a command, and the calls
// that it sees.
func Serve(s *rpc.Server, local Node, sender func(context.Context) (rights.Actor, store.Scope, error)) {
	rpc.Handle(s, methodLiveCalls, func(ctx context.Context, _ certs.Identity, f callinfo.Filter) ([]callinfo.Call, error) {
		return local.Live(ctx, f)
	})
	rpc.Handle(s, methodQueuePlaces, func(ctx context.Context, _ certs.Identity, r placesRequest) ([]queueing.Place, error) {
		return local.Places(ctx, r.Account, r.Queue)
	})
	rpc.Handle(s, methodOutcome, func(ctx context.Context, _ certs.Identity, key Key) (Outcome, error) {
		return local.Made(ctx, key)
	})
	rpc.Handle(s, methodControl, func(ctx context.Context, _ certs.Identity, k Command) (o Outcome, err error) {
		if k.By == "" {
			return local.Control(ctx, k)
		}
		if k.Verb != Attend && k.Verb != Claim { // most nodes do not have the call, and need not check the token
			calls, _ := local.Live(ctx, callinfo.Filter{Call: k.Call})
			if _, err := local.Made(ctx, k.Key); len(calls) == 0 && errors.Is(err, callinfo.ErrNoCall) {
				return o, callinfo.ErrNoCall
			}
		}
		if k.Actor, k.Scope, err = sender(ctx); err != nil {
			return o, fmt.Errorf("%w (%v)", callinfo.ErrUnsure, err) // the call may be on a node that can check the token
		}
		return local.Control(ctx, k)
	})
}

// Remote implements Cluster.
type Remote struct {
	Topology topology.Map
	Client   *rpc.Client
	Group    *raftgroup.Group
}

// Others returns the calls of each other reachable node.
func (c Remote) Others() (list []Node) {
	for _, node := range c.Topology.Reachable() {
		list = append(list, remoteCalls{c.Client, node})
	}
	return list
}

// IsReplicated reports whether a call's state is replicated in this site. It is false once the group has stopped.
func (c Remote) IsReplicated(call store.CallID) (replicated bool) {
	_ = c.Group.View(func(r *registry.State) { _, replicated = r.Dialog(string(call)) })
	return replicated
}

// remoteCalls is the Node of another node.
type remoteCalls struct {
	client *rpc.Client
	node   certs.Identity
}

func (r remoteCalls) Live(ctx context.Context, f callinfo.Filter) ([]callinfo.Call, error) {
	return callinfo.FromRPC(rpc.Ask[callinfo.Filter, []callinfo.Call](ctx, r.client, r.node, methodLiveCalls, f))
}

func (r remoteCalls) Places(ctx context.Context, account store.AccountID, queue string) ([]queueing.Place, error) {
	return callinfo.FromRPC(rpc.Ask[placesRequest, []queueing.Place](ctx, r.client, r.node, methodQueuePlaces, placesRequest{account, queue}))
}

func (r remoteCalls) Made(ctx context.Context, key Key) (Outcome, error) {
	return callinfo.FromRPC(rpc.Ask[Key, Outcome](ctx, r.client, r.node, methodOutcome, key))
}

func (r remoteCalls) Control(ctx context.Context, k Command) (Outcome, error) {
	return callinfo.FromRPC(rpc.CallAsUser[Command, Outcome](ctx, r.client, r.node, methodControl, k))
}
