package signaling

import (
	"crypto/tls"
	"fmt"
	"net"
	"strings"

	"github.com/hashicorp/go-hclog"
)

// transport is the transport layer (RFC 3261 section 18). It owns the sockets and connections, applies the rate limits, and
// chooses the flow and the Contact for a peer.
type transport struct {
	config  *Config
	logger  hclog.Logger
	stats   *counters
	tasks   *tasks
	limiter *limiter
	phones  *limiter // see allow

	// The layers above.
	receive   func(raw []byte, f flow)
	broken    func(raw []byte, f flow, why error) // gets a message on a connection that cannot be framed
	hasDialog func(flow) bool

	sockets     []*udpSocket
	service     serviceSockets
	listeners   []listener
	connections *connections
	internal    *internalFlow
	held        heldFlows
}

// listener takes connections of a kind, as Via names it.
type listener struct {
	net.Listener
	kind string
}

func (tr *transport) bind(l ListenAddr) error {
	if l.Network == "udp" {
		s, err := listenUDP(l.Addr)
		if err == nil {
			s.sent = tr.config.sent
			tr.sockets = append(tr.sockets, s)
		}
		return err
	}
	t, err := net.Listen("tcp", l.Addr)
	if err != nil {
		return err
	}
	if l.Network == "tls" {
		t = tls.NewListener(t, tr.config.TLS.serving())
	}
	tr.listeners = append(tr.listeners, listener{t, strings.ToUpper(l.Network)})
	return nil
}

func (tr *transport) addrs() []Address {
	var all []Address
	for _, s := range tr.sockets {
		all = append(all, Address{"udp", s.bound})
	}
	for _, l := range tr.listeners {
		all = append(all, Address{strings.ToLower(l.kind), unmap(l.Addr().(*net.TCPAddr).AddrPort())})
	}
	return all
}

// serve starts to read all sockets and to accept connections. The channel gets the error of a socket that fails.
func (tr *transport) serve(stop <-chan struct{}) <-chan error {
	failed := make(chan error, len(tr.sockets))
	for _, s := range tr.sockets {
		tr.tasks.spawnIO(func() {
			if err := s.serve(tr.receiveUDP); err != nil {
				failed <- fmt.Errorf("read SIP on udp %s: %w", s.bound, err)
			}
		})
	}
	tr.tasks.spawnIO(func() { tr.internal.serve(tr.receive) })
	for _, l := range tr.listeners {
		tr.tasks.spawnIO(func() {
			acceptAll(l, stop, func(c net.Conn) { tr.accept(c, l.kind) }, func(err error) {
				tr.logger.Warn("accepting a SIP connection failed", "addr", l.Addr(), "error", err)
			})
		})
	}
	return failed
}

// receiveUDP handles a datagram. Untrusted sources are counted before any parsing.
func (tr *transport) receiveUDP(raw []byte, f flow) {
	if !tr.allow(f) {
		tr.stats.dropped("rate")
		return
	}
	tr.receive(raw, f)
}

// allow applies the rate limits to a message. The phones of an office share one address, and answer thousands of NOTIFYs a second. So a
// flow that has registered or subscribed has a rate of its own, within a higher one for its address.
func (tr *transport) allow(f flow) bool {
	from, now := f.remote().Addr(), tr.config.Clock.Now()
	return tr.limiter.trusts(from.Unmap().WithZone("")) || tr.held.allow(f, now) && tr.phones.allow(from, now) || tr.limiter.allow(from, now)
}

func (tr *transport) closeSockets() {
	for _, s := range tr.sockets {
		s.conn.Close()
	}
	tr.service.close()
	for _, l := range tr.listeners {
		l.Close()
	}
	tr.connections.closeAll()
}
