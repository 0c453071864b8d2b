package clustering

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

// How nodes ask one another about running calls and queues, and give commands to calls.

// Steers says why programs may not steer calls yet; nil: they may. Nodes of the release before would go on with such a call as with one to a room.
func (c *Cluster) Steers() error { return c.all(4) }

type placesRequest struct {
	Account store.AccountID
	Queue   string
}

// ShareCalls answers for this node's calls; after Serve, before Run.
func (c *Cluster) ShareCalls(here control.Node) {
	rpc.Handle(c.server, methodLive, func(ctx context.Context, _ certs.Identity, f control.Filter) ([]control.Call, error) {
		return here.Live(ctx, f)
	})
	rpc.Handle(c.server, methodPlaces, func(ctx context.Context, _ certs.Identity, r placesRequest) ([]control.Place, error) {
		return here.Places(ctx, r.Account, r.Queue)
	})
	rpc.Handle(c.server, methodMade, func(ctx context.Context, _ certs.Identity, key control.Key) (control.Outcome, error) {
		return here.Made(ctx, key)
	})
	rpc.Handle(c.server, methodControl, func(ctx context.Context, _ certs.Identity, k control.Command) (o control.Outcome, err error) {
		if k.By == "" {
			return here.Control(ctx, k)
		}
		if k.Verb != control.Attend && k.Verb != control.Claim { // most nodes have not got the call, and need not check the token
			calls, _ := here.Live(ctx, control.Filter{Call: k.Call})
			if _, err := here.Made(ctx, k.Key); len(calls) == 0 && errors.Is(err, control.ErrNoCall) {
				return o, control.ErrNoCall
			}
		}
		if k.Scope, err = c.users.users.MayControl(ctx); err != nil {
			return o, fmt.Errorf("%w (%v)", control.ErrUnsure, err) // the call may be at a node that can tell
		}
		return here.Control(ctx, k)
	})
}

// Switchboards is for the call engine.
func (c *Cluster) Switchboards() control.Cluster { return switchboards{c} }

type switchboards struct{ *Cluster }

// inReach are the other nodes that live, but for those of sites that are cut off.
func (c *Cluster) inReach() (list []certs.Identity) {
	for _, node := range c.others() {
		if node.Site == c.self.Site || c.prober.Verdict(node.Site) != reach.Down {
			list = append(list, node)
		}
	}
	return list
}

func (s switchboards) Others() (list []control.Node) {
	for _, node := range s.inReach() {
		list = append(list, switchboard{s.client, node})
	}
	return list
}

func (s switchboards) Kept(call store.CallID) (kept bool) {
	_ = s.group.View(func(r *registry.State) { _, kept = r.Dialog(string(call)) }) // a registry that has stopped keeps nothing
	return kept
}

// switchboard is the calls of another node.
type switchboard struct {
	client *rpc.Client
	node   certs.Identity
}

// unsure is what the error of a node says about its calls. One of the release before has none that can be steered.
func unsure[T any](answer T, err error) (T, error) {
	switch {
	case errors.Is(err, rpc.ErrNoMethod):
		err = control.ErrNoCall
	case errors.Is(err, rpc.ErrUnreachable) || errors.Is(err, rpc.ErrBusy):
		err = control.ErrUnsure
	}
	return answer, err
}

func (s switchboard) Live(ctx context.Context, f control.Filter) ([]control.Call, error) {
	return unsure(rpc.Ask[control.Filter, []control.Call](ctx, s.client, s.node, methodLive, f))
}

func (s switchboard) Places(ctx context.Context, account store.AccountID, name string) ([]control.Place, error) {
	return unsure(rpc.Ask[placesRequest, []control.Place](ctx, s.client, s.node, methodPlaces, placesRequest{account, name}))
}

func (s switchboard) Made(ctx context.Context, key control.Key) (control.Outcome, error) {
	return unsure(rpc.Ask[control.Key, control.Outcome](ctx, s.client, s.node, methodMade, key))
}

func (s switchboard) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	return unsure(rpc.Order[control.Command, control.Outcome](ctx, s.client, s.node, methodControl, k))
}
