package relay

import (
	"context"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/media/sockets"
)

const (
	methodFind  = "relay.find"
	findTimeout = time.Second
)

// Site finds the media ports of the site's other nodes. DNS or a load balancer may send a browser's TURN connection to another node
// than its WebSocket.
type Site struct {
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
}

// Serve answers the other nodes. Call it before the server runs.
func (s Site) Serve(ports *sockets.Ports) {
	rpc.Handle(s.Server, methodFind, func(_ context.Context, _ certs.Identity, candidate netip.AddrPort) (netip.AddrPort, error) {
		port, _ := ports.Behind(candidate)
		return port, nil
	})
}

// Find returns the media port that another node advertises as a candidate. A node of a release without the method has none.
func (s Site) Find(ctx context.Context, candidate netip.AddrPort) (found netip.AddrPort, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	return fanout.First(ctx, s.View.SitePeers(), func(ctx context.Context, node certs.Identity) (netip.AddrPort, bool) {
		port, err := rpc.Ask[netip.AddrPort, netip.AddrPort](ctx, s.Client, node, methodFind, candidate)
		return port, err == nil && port.IsValid()
	})
}
