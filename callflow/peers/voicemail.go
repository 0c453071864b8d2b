package peers

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/mailbox/clips"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodReadClip  = "voicemail.read"
	methodWriteClip = "voicemail.write"
)

// Clips is the clips.Peers of a node.
type Clips struct{ office *Office }

// ServeClips lets other nodes read and write this node's voice mail audio, and returns the way to theirs.
func (o *Office) ServeClips(s *clips.Store) Clips {
	rpc.Handle(o.Server, methodReadClip, func(_ context.Context, _ certs.Identity, r clips.Range) (clips.Content, error) {
		return s.Read(r)
	})
	rpc.Handle(o.Server, methodWriteClip, func(_ context.Context, _ certs.Identity, p clips.Piece) (struct{}, error) {
		return struct{}{}, s.Write(p)
	})
	return Clips{o}
}

func (c Clips) Nodes() (nodes []store.Place) {
	for _, node := range c.office.Topology.Reachable() {
		nodes = append(nodes, topology.PlaceOf(node))
	}
	return nodes
}

func (c Clips) Read(ctx context.Context, node store.Place, r clips.Range) (clips.Content, error) {
	return rpc.Ask[clips.Range, clips.Content](ctx, c.office.Client, c.office.Topology.Identity(node), methodReadClip, r)
}

func (c Clips) Write(ctx context.Context, node store.Place, p clips.Piece) error {
	_, err := rpc.Ask[clips.Piece, struct{}](ctx, c.office.Client, c.office.Topology.Identity(node), methodWriteClip, p)
	return err
}
