package server

import (
	"context"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// carrierSignaling asks carriers, once the ports are bound.
type carrierSignaling struct{ n *Node }

func (s carrierSignaling) ProbeVia(ctx context.Context, r signaling.DialRequest) error {
	return s.n.sip.ProbeVia(ctx, r)
}

func (s carrierSignaling) Registration(r signaling.DialRequest) *signaling.Registration {
	return s.n.sip.Registration(r)
}

// rank says which of the live nodes this one is.
func (n *Node) rank() (rank, nodes int) {
	if n.cluster == nil {
		return 0, 1
	}
	return n.cluster.Rank()
}
