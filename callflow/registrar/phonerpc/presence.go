package phonerpc

import (
	"cmp"
	"context"
	"slices"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

const methodSendToPhone = "phones.send"

type phoneRequest struct {
	Phone   registrar.Binding `json:"Phone"`
	Request registrar.Request `json:"Request"`
}

// ServePhones lets other nodes send requests to the phones that are registered at this one.
func (o *Office) ServePhones(phones *registrar.Service) {
	rpc.Handle(o.Server, methodSendToPhone, func(ctx context.Context, _ certs.Identity, r phoneRequest) (int, error) {
		return registrar.Status(phones.Send(ctx, r.Phone, r.Request)), nil
	})
}

// SendToPhone implements messaging.Peers.
func (o *Office) SendToPhone(ctx context.Context, node store.Place, phone registrar.Binding, r registrar.Request) int {
	status, err := rpc.Call[phoneRequest, int](ctx, o.Client, o.Topology.Identity(node), methodSendToPhone, phoneRequest{phone, r})
	if err != nil {
		return registrar.Unreachable
	}
	return status
}

// ReachableSites implements presence.Cluster.
func (o *Office) ReachableSites() []string {
	sites := []string{o.Topology.View.Self().Site}
	for _, node := range o.Topology.Reachable() {
		sites = append(sites, node.Site)
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

// IsOldestOfSite implements presence.Cluster. An incarnation is the time at which the node has started.
func (o *Office) IsOldestOfSite() bool {
	self := o.Topology.View.Self()
	nodes := slices.DeleteFunc(o.Topology.View.Live(), func(m gossip.Member) bool { return m.Site != self.Site })
	return len(nodes) > 0 && self.Node == slices.MinFunc(nodes, func(a, b gossip.Member) int {
		return cmp.Or(cmp.Compare(a.Incarnation, b.Incarnation), cmp.Compare(a.Node, b.Node))
	}).Node
}
