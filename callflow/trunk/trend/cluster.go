package trend

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/topology"
)

const (
	methodFigures  = "carriers.figures"
	methodAttempts = "carriers.attempts"
)

// rpcTimeout leaves time to open a connection to a distant site.
const rpcTimeout = 2 * time.Second

// Cluster reaches the other nodes.
type Cluster struct {
	Topology topology.Map
	Client   *rpc.Client
	Server   *rpc.Server
}

// Join connects a log and a monitor to those of the other nodes. Call it before they are used.
func (c Cluster) Join(l *Log, m *Monitor) {
	l.others, m.share = c.figures, c.share
	rpc.Handle(c.Server, methodFigures, func(_ context.Context, _ certs.Identity, q Query) (Report, error) { return l.read(q), nil })
	rpc.Receive(c.Server, methodAttempts, func(_ context.Context, _ certs.Identity, attempts []attempt) error {
		m.receive(attempts)
		return nil
	})
}

func (c Cluster) figures(ctx context.Context, q Query) []topology.Answer[Report] {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	return topology.Survey(c.Topology, func(node certs.Identity) (Report, error) {
		return rpc.Ask[Query, Report](ctx, c.Client, node, methodFigures, q)
	})
}

func (c Cluster) share(ctx context.Context, attempts []attempt) {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	fanout.Each(c.Topology.Reachable(), func(node certs.Identity) {
		_ = rpc.Send(ctx, c.Client, node, methodAttempts, attempts) // a node that misses them judges by the rest
	})
}
