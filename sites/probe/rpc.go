package probe

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/reach"
)

const methodVerdict = "site.verdict"

type verdictRequest struct {
	Site string `json:"Site"`
}

type verdictResponse struct {
	Up bool `json:"Up"`
}

// RPC provides Members, Ping and ThirdParty of a Config in a real cluster.
type RPC struct {
	View   *membership.View
	Client *rpc.Client
}

// Members lists the nodes that have not left.
func (r RPC) Members() (list []Target) {
	for _, m := range r.View.Members() {
		if !m.Left {
			list = append(list, Target{Site: m.Site, Node: m.Node, Addr: m.Addresses.RPC, Alive: m.Alive})
		}
	}
	return list
}

// Ping sends an RPC ping.
func (r RPC) Ping(ctx context.Context, t Target) error {
	return r.Client.Ping(ctx, r.View.Identity(t.Site, t.Node))
}

// ThirdParty queries another node's verdict on a site.
func (r RPC) ThirdParty(ctx context.Context, via Target, site string) (up bool, err error) {
	node := r.View.Identity(via.Site, via.Node)
	got, err := rpc.Call[verdictRequest, verdictResponse](ctx, r.Client, node, methodVerdict, verdictRequest{site})
	return got.Up, err
}

// Serve answers the ThirdParty queries of other nodes, from this node's own probes only.
func (p *Prober) Serve(s *rpc.Server) {
	rpc.Handle(s, methodVerdict, func(_ context.Context, _ certs.Identity, r verdictRequest) (verdictResponse, error) {
		return verdictResponse{p.Verdict(r.Site) == reach.Up}, nil
	})
}
