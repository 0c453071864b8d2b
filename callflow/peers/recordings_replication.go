package peers

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodCopyHolds  = "copy.holds"
	methodCopyOffer  = "copy.offer"
	methodCopyWrite  = "copy.write"
	methodCopyCommit = "copy.commit"
)

// ServeReplication lets other nodes store replicas of their recordings on disk.
func ServeReplication(s *rpc.Server, disk *copies.Disk) {
	rpc.Handle(s, methodCopyHolds, func(ctx context.Context, _ certs.Identity, ids []store.SegmentID) ([]store.SegmentID, error) {
		return disk.Holds(ctx, ids)
	})
	rpc.Handle(s, methodCopyOffer, func(ctx context.Context, _ certs.Identity, o copies.Offer) (copies.Progress, error) {
		return disk.Offer(ctx, o)
	})
	rpc.Handle(s, methodCopyWrite, func(_ context.Context, _ certs.Identity, c copies.Chunk) (empty, error) {
		return empty{}, disk.Write(c)
	})
	rpc.Handle(s, methodCopyCommit, func(_ context.Context, _ certs.Identity, c copies.Commit) (empty, error) {
		return empty{}, disk.Commit(c)
	})
}

// Replication implements copies.Peers.
type Replication struct {
	Topology topology.Map
	Client   *rpc.Client
	// Bulk has its own connections, so that probes and calls do not queue behind recordings.
	Bulk *rpc.Client
	// ExpectsPeers is true if the configuration names other nodes.
	ExpectsPeers bool
}

// Nodes lists the other nodes. An edge faces the internet, so it stores no replicas.
func (r Replication) Nodes() (list []copies.Node) {
	view, reachable := r.Topology.View, r.Topology.Reachable()
	for _, m := range view.Members() {
		if id := view.Identity(m.Site, m.Node); id != view.Self() {
			list = append(list, copies.Node{Place: topology.PlaceOf(id), Incarnation: m.Incarnation,
				Up: slices.Contains(reachable, id), Stores: m.Role != gossip.RoleEdge, Draining: m.Draining})
		}
	}
	return list
}

// Isolated is true until this node has met one of the peers that it expects.
func (r Replication) Isolated() bool { return r.ExpectsPeers && len(r.Topology.View.Peers()) == 0 }

// Holds returns the segments among ids that a node has.
func (r Replication) Holds(ctx context.Context, node store.Place, ids []store.SegmentID) ([]store.SegmentID, error) {
	return rpc.Ask[[]store.SegmentID, []store.SegmentID](ctx, r.Client, r.Topology.Identity(node), methodCopyHolds, ids)
}

// Offer starts or resumes the transfer of a segment.
func (r Replication) Offer(ctx context.Context, node store.Place, o copies.Offer) (copies.Progress, error) {
	return rpc.Ask[copies.Offer, copies.Progress](ctx, r.Bulk, r.Topology.Identity(node), methodCopyOffer, o)
}

// Write sends a chunk.
func (r Replication) Write(ctx context.Context, node store.Place, c copies.Chunk) error {
	_, err := rpc.Ask[copies.Chunk, empty](ctx, r.Bulk, r.Topology.Identity(node), methodCopyWrite, c)
	return err
}

// Commit completes the transfer.
func (r Replication) Commit(ctx context.Context, node store.Place, c copies.Commit) error {
	_, err := rpc.Ask[copies.Commit, empty](ctx, r.Bulk, r.Topology.Identity(node), methodCopyCommit, c)
	return err
}
