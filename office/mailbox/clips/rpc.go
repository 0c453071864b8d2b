package clips

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodReadClip  = "voicemail.read"
	methodWriteClip = "voicemail.write"
)

// Serve lets other nodes read and write this node's clips.
func Serve(server *rpc.Server, s *Store) {
	rpc.Handle(server, methodReadClip, func(_ context.Context, _ certs.Identity, r Range) (Content, error) {
		return s.Read(r)
	})
	rpc.Receive(server, methodWriteClip, func(_ context.Context, _ certs.Identity, p Piece) error {
		return s.Write(p)
	})
}

// Remote implements Peers by RPC.
type Remote struct {
	Topology topology.Map
	Client   *rpc.Client
}

func (c Remote) Nodes() (nodes []store.Place) {
	for _, node := range c.Topology.Reachable() {
		nodes = append(nodes, topology.PlaceOf(node))
	}
	return nodes
}

func (c Remote) Read(ctx context.Context, node store.Place, r Range) (Content, error) {
	return rpc.Ask[Range, Content](ctx, c.Client, c.Topology.Identity(node), methodReadClip, r)
}

func (c Remote) Write(ctx context.Context, node store.Place, p Piece) error {
	_, err := rpc.Ask[Piece, struct{}](ctx, c.Client, c.Topology.Identity(node), methodWriteClip, p)
	return err
}
