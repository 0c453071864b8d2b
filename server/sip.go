package server

import (
	"context"
	"net/netip"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// bindSIP takes the SIP ports.
func (n *Node) bindSIP(ctx context.Context) (err error) {
	s := &n.checked
	if n.carriers, err = n.trustedNetworks(ctx); err != nil {
		return err
	}
	if n.config.Seed {
		if err := s.tls.forDeveloper(n.config.DataDir, s.sip, n.clock.Now()); err != nil {
			return err
		}
	}
	var listen []signaling.ListenAddr
	for _, a := range s.sip {
		listen = append(listen, signaling.ListenAddr{Network: "udp", Addr: a.String()},
			signaling.ListenAddr{Network: "tcp", Addr: a.String()})
		if s.tls.port != 0 {
			listen = append(listen, signaling.ListenAddr{Network: "tls", Addr: netip.AddrPortFrom(a.Addr(), s.tls.port).String()})
		}
	}
	encryption := s.tls.config()
	encryption.Trust = n.trunks.Trust
	config := signaling.Config{Service: &n.service, Observe: n.observers.Messages.Observe, Listen: listen, TLS: encryption, Public: s.public,
		UserAgent: "Conclave", Shun: n.config.Role == "edge", Limits: signaling.Limits{Trusted: append(n.peers(), n.carriers...)},
		Logger: n.logger.Named("sip"), Clock: clockwork.NewRealClock()}
	config.SparesUrgent = func() bool { return n.joined.Load() && n.ready.Load() && !n.draining.Load().Removed }
	config.Mirror = n.mirror
	if n.cluster != nil {
		config.Nodes = n.cluster.Encryption().Certificates
		config.Elsewhere = n.moving.Elsewhere
	}
	if n.sip, err = signaling.Listen(config, n.calls); err != nil {
		return flagvalue.ListenError("--sip", n.config.SIP, err)
	}
	n.calls.Registrar.Endpoint = n.sip
	n.office.Notifier.Attach(n.sip)
	return nil
}

// dial makes a call, once the ports are bound.
func (n *Node) dial(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
	return n.sip.Dial(ctx, r, h)
}

// carrierSignaling sends requests to carriers, once the ports are bound.
type carrierSignaling struct{ n *Node }

func (s carrierSignaling) ProbeVia(ctx context.Context, r signaling.DialRequest) error {
	return s.n.sip.ProbeVia(ctx, r)
}

func (s carrierSignaling) Registration(r signaling.DialRequest) *signaling.Registration {
	return s.n.sip.Registration(r)
}

// rank returns this node's position among the live nodes, and their number.
func (n *Node) rank() (rank, nodes int) {
	if n.cluster == nil {
		return 0, 1
	}
	return n.cluster.Rank()
}
