package tunnel

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodServes = "tunnel.serves"
	methodOpen   = "tunnel.open"
	methodFrame  = "tunnel.frame"
)

const (
	// locateTimeout is how long a caller waits for a node that may be lost, before the fallback applies.
	locateTimeout = time.Second
	rpcTimeout    = 2 * time.Second
)

// nodes reaches the hubs of the other nodes.
type nodes interface {
	others() []store.Place
	watch(node store.Place) (lost func() bool)
	serves(ctx context.Context, node store.Place, app store.ApplicationID) bool
	open(ctx context.Context, node store.Place, o opening) error
	deliver(ctx context.Context, node store.Place, f frame) error
}

// Cluster reaches the other nodes.
type Cluster struct {
	Topology topology.Map
	Client   *rpc.Client
}

// Join connects the calls and clients of this node with those of the others. Call it before the server runs.
func (h *Hub) Join(c Cluster, s *rpc.Server) {
	h.nodes = c
	rpc.Handle(s, methodServes, func(_ context.Context, _ certs.Identity, app store.ApplicationID) (bool, error) {
		return h.serves(app), nil
	})
	rpc.Receive(s, methodOpen, func(_ context.Context, peer certs.Identity, o opening) error {
		return h.open(topology.PlaceOf(peer), o)
	})
	rpc.Receive(s, methodFrame, func(_ context.Context, _ certs.Identity, f frame) error { return h.deliver(f) })
}

func (c Cluster) others() (list []store.Place) {
	for _, node := range c.Topology.Reachable() {
		list = append(list, topology.PlaceOf(node))
	}
	return list
}

func (c Cluster) watch(node store.Place) func() bool {
	state := c.Topology.Watch(node)
	return func() bool { silent, gone := state(); return silent || gone }
}

func (c Cluster) serves(ctx context.Context, node store.Place, app store.ApplicationID) bool {
	serves, err := rpc.Ask[store.ApplicationID, bool](ctx, c.Client, c.Topology.Identity(node), methodServes, app)
	return serves && err == nil
}

func (c Cluster) open(ctx context.Context, node store.Place, o opening) error {
	return rpc.Send(ctx, c.Client, c.Topology.Identity(node), methodOpen, o)
}

func (c Cluster) deliver(ctx context.Context, node store.Place, f frame) error {
	return rpc.Send(ctx, c.Client, c.Topology.Identity(node), methodFrame, f)
}

// locate returns this node if it has a client of an application, or else the first other one that says so.
func (h *Hub) locate(ctx context.Context, app store.Program) (store.Place, error) {
	if h.serves(app.ID) {
		return h.place, nil
	}
	if h.nodes == nil {
		return store.Place{}, ErrNoClient
	}
	others := h.nodes.others()
	var serving store.Place
	err := h.inTurn(ctx, app.CustomerID, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, locateTimeout)
		defer cancel()
		node, found := fanout.First(ctx, others, func(ctx context.Context, node store.Place) (store.Place, bool) {
			return node, h.nodes.serves(ctx, node, app.ID)
		})
		if !found {
			return ErrNoClient
		}
		serving = node
		return nil
	})
	return serving, err
}

func (h *Hub) watch(node store.Place) (lost func() bool) {
	if node == h.place {
		return func() bool { return false }
	}
	return h.nodes.watch(node)
}

func (h *Hub) openAt(ctx context.Context, node store.Place, customer store.CustomerID, o opening) error {
	if node == h.place {
		return h.open(node, o)
	}
	return h.inTurn(ctx, customer, func(ctx context.Context) error { return h.nodes.open(ctx, node, o) })
}

func (h *Hub) send(ctx context.Context, node store.Place, customer store.CustomerID, f frame) error {
	if node == h.place {
		return h.deliver(f)
	}
	return h.inTurn(ctx, customer, func(ctx context.Context) error { return h.nodes.deliver(ctx, node, f) })
}

// inTurn makes RPCs within a customer's share.
func (h *Hub) inTurn(ctx context.Context, customer store.CustomerID, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	done, err := h.rpcs.Wait(ctx, customer)
	if err != nil {
		return err
	}
	defer done()
	return call(ctx)
}
