package radius

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	wire "layeh.com/radius"
)

// identifiers is how many requests may be under way from one source port: the identifier of
// a packet is an octet.
const identifiers = 256

// port is a source port for requests to one server.
type port struct {
	conn   *net.UDPConn
	server netip.AddrPort

	mu      sync.Mutex
	waiting [identifiers]chan []byte // by identifier; nil where no request is under way
}

// identifier is a packet identifier on one port.
type identifier struct {
	port  *port
	value byte
}

// open binds a port; an invalid local address leaves the choice to the system. It is not
// connected to the server, which need not be reachable yet.
func open(local netip.Addr, server netip.AddrPort) (*port, error) {
	server = netip.AddrPortFrom(server.Addr().Unmap(), server.Port())
	network := "udp4"
	if server.Addr().Is6() {
		network = "udp6"
	}
	var from *net.UDPAddr
	if local.IsValid() {
		from = net.UDPAddrFromAddrPort(netip.AddrPortFrom(local.Unmap(), 0))
	}
	conn, err := net.ListenUDP(network, from)
	if err != nil {
		return nil, fmt.Errorf("open a port for requests to %v: %w", server, err)
	}
	return &port{conn: conn, server: server}, nil
}

// run passes responses to their waiters until ctx is done.
func (p *port) run(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { _ = p.conn.SetReadDeadline(time.Unix(1, 0)) })()
	buf := make([]byte, wire.MaxPacketLength)
	for {
		n, from, err := p.conn.ReadFromUDPAddrPort(buf)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil: // a local error: network errors do not reach this socket
			return fmt.Errorf("wait for responses from %v: %w", p.server, err)
		case n < headerBytes || from.Port() != p.server.Port() || from.Addr().Unmap() != p.server.Addr():
			continue
		}
		p.mu.Lock()
		select {
		case p.waiting[buf[1]] <- append([]byte(nil), buf[:n]...):
		default: // no waiter, or a flood of responses
		}
		p.mu.Unlock()
	}
}

// expect begins to take answers for an identifier, and forget ends it.
func (i identifier) expect() <-chan []byte {
	answers := make(chan []byte, 4)
	i.port.mu.Lock()
	defer i.port.mu.Unlock()
	i.port.waiting[i.value] = answers
	return answers
}

func (i identifier) forget() {
	i.port.mu.Lock()
	defer i.port.mu.Unlock()
	i.port.waiting[i.value] = nil
}

// send sends a datagram. An error counts as packet loss, because the network may be back for the next one.
func (i identifier) send(b []byte) error {
	_, err := i.port.conn.WriteToUDPAddrPort(b, i.port.server)
	return err
}
