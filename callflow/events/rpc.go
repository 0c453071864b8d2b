package events

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodFetchEvents = "events.fetch"
	methodSubscribe   = "events.wish"
)

// eventsLabel binds an envelope to its use as a batch of events.
const eventsLabel = "events"

// Serve lets other nodes read this node's events.
func Serve(s *rpc.Server, hub *Hub) {
	rpc.Handle(s, methodFetchEvents, func(ctx context.Context, _ certs.Identity, query PageRequest) (Page, error) {
		return hub.Fetch(ctx, query), nil
	})
	rpc.Receive(s, methodSubscribe, func(_ context.Context, _ certs.Identity, w Subscription) error {
		hub.Subscribe(w)
		return nil
	})
}

// Decrypt passes the batches of the Raft log on to next, which may be nil. A node that restarts after a key rotation
// cannot decrypt older batches; its readers are told of the gap, as after a snapshot.
func Decrypt(sealer *envelope.Sealer, next raftgroup.Events, logger hclog.Logger) raftgroup.Events {
	return func(group string, first uint64, data []byte) {
		if next == nil {
			return
		}
		data, err := sealer.Open(eventsLabel, data)
		if err != nil {
			logger.Debug("events in the Raft log skipped", "first", first, "error", err)
		}
		next(group, first, data)
	}
}

// Stream implements Cluster.
type Stream struct {
	Topology topology.Map
	Client   *rpc.Client
	Group    *raftgroup.Group
	Sealer   *envelope.Sealer
	Run      NodeRun
}

// Ready returns an error until the site has formed its Raft group, to whose id the numbers of events belong.
func (s Stream) Ready() error {
	var founded bool
	if err := s.Group.View(func(r *registry.State) { founded = r.Published() > 0 || r.Group() != "" }); err != nil || founded {
		return err
	}
	return fmt.Errorf("site %s has not formed its Raft group", s.Topology.View.Self().Site)
}

// Publish encrypts a batch and commits it to the site's Raft log.
func (s Stream) Publish(ctx context.Context, serial uint64, count int, data []byte) error {
	return s.Group.Publish(ctx, serial, count, s.Sealer.Seal(eventsLabel, data))
}

// Leads reports whether this node is the site's Raft leader.
func (s Stream) Leads() bool { return s.Group.Status().Leading }

// Self names this run of the node.
func (s Stream) Self() NodeRun { return s.Run }

// Sites lists the other sites.
func (s Stream) Sites() (sites []string) {
	for _, m := range s.Topology.View.Reported() {
		if m.Site != s.Topology.View.Self().Site && !slices.Contains(sites, m.Site) {
			sites = append(sites, m.Site)
		}
	}
	return sites
}

// Nodes lists the other reachable nodes of a site.
func (s Stream) Nodes(site string) (nodes []store.Place) {
	for _, node := range s.Topology.Reachable() {
		if node.Site == site {
			nodes = append(nodes, topology.PlaceOf(node))
		}
	}
	return nodes
}

// Fetch reads a page of events from a node.
func (s Stream) Fetch(ctx context.Context, node store.Place, query PageRequest) (Page, error) {
	return rpc.Ask[PageRequest, Page](ctx, s.Client, s.Topology.Identity(node), methodFetchEvents, query)
}

// Subscribe tells a node which optional events this node's readers want.
func (s Stream) Subscribe(ctx context.Context, node store.Place, w Subscription) error {
	_, err := rpc.Ask[Subscription, struct{}](ctx, s.Client, s.Topology.Identity(node), methodSubscribe, w)
	return err
}
