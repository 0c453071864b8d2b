package serviceaddress

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

const (
	methodCanServe = "address.can-serve"
	methodOwn      = "address.own"
)

// Peers connects a Keeper to the other nodes of its site.
type Peers struct {
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
}

// Serve answers their queries.
func (p Peers) Serve(k *Keeper) {
	rpc.Handle(p.Server, methodCanServe, func(ctx context.Context, _ certs.Identity, addresses []Address) (bool, error) {
		// A node that has just come back may be far behind the Raft log, and would miss the release.
		return k.CanServe(addresses) && k.config.Group.Sync(ctx) == nil, nil
	})
	rpc.Handle(p.Server, methodOwn, func(context.Context, certs.Identity, struct{}) ([]Address, error) { return k.config.Own, nil })
}

// Ask is for Config.Ask. A node that does not answer cannot serve.
func (p Peers) Ask(ctx context.Context, node string, addresses []Address) bool {
	can, _ := rpc.Call[[]Address, bool](ctx, p.Client, p.View.Identity(p.View.Self().Site, node), methodCanServe, addresses)
	return can
}

// AskOwn is for Config.AskOwn.
func (p Peers) AskOwn(ctx context.Context, node string) ([]Address, error) {
	return rpc.Call[struct{}, []Address](ctx, p.Client, p.View.Identity(p.View.Self().Site, node), methodOwn, struct{}{})
}

// Live is for Config.Live.
func (p Peers) Live() (nodes []string) {
	for _, m := range p.View.LiveAt(p.View.Self().Site) {
		nodes = append(nodes, m.Node)
	}
	return nodes
}
