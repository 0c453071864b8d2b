package caller

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"time"
)

// Transport carries SIP.
type Transport string

// The transports, as in a URI's transport parameter.
const (
	UDP Transport = "udp"
	TCP Transport = "tcp"
	TLS Transport = "tls"
)

// discardPort is in the Contact of a phone that does not listen.
const discardPort = 9

// ping is the keep-alive of RFC 5626 section 3.5.1.
const ping = "\r\n\r\n"

func (p *Phone) openTransport() error {
	o := p.options
	switch o.Transport {
	case TCP, TLS:
		p.local, p.streams = netip.AddrPortFrom(o.Address, cmp.Or(o.Port, discardPort)), newStreams(p)
		return nil
	case "", UDP:
	default:
		return fmt.Errorf("transport %q: use udp, tcp or tls", o.Transport)
	}
	conn, err := o.Listen(netip.AddrPortFrom(o.Address, o.Port))
	if err != nil {
		return fmt.Errorf("open a socket for SIP at %v: %w", o.Address, err)
	}
	_ = conn.SetReadBuffer(4 << 20) // as much as the system allows
	p.conn, p.local = conn, conn.LocalAddr().(*net.UDPAddr).AddrPort()
	p.parts.Go(func() error { return p.read(p.running) })
	if o.KeepAlive > 0 {
		p.parts.Go(func() error { return p.keepBindings(p.running) })
	}
	return nil
}

// closeTransport follows the end of p.running.
func (p *Phone) closeTransport() {
	if p.streams != nil {
		p.streams.wait()
		return
	}
	p.conn.Close() // wakes the reader
}

// send sends a message without blocking; a response goes where its request came from (RFC 3581 section 4).
func (p *Phone) send(to netip.AddrPort, message string) {
	if p.streams != nil {
		p.streams.send(to, message)
		return
	}
	_, _ = p.conn.WriteToUDPAddrPort([]byte(message), to) // retransmission covers a loss
}

// keepBindings keeps a NAT open for the UDP servers of the phone's lines and calls.
func (p *Phone) keepBindings(ctx context.Context) error {
	ticker := time.NewTicker(p.options.KeepAlive)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		for server := range p.servers() {
			p.send(server, ping)
		}
	}
}

func (p *Phone) servers() map[netip.AddrPort]bool {
	all := map[netip.AddrPort]bool{}
	for _, c := range p.Calls() {
		all[c.NextHop()] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.lines {
		for _, server := range l.Registrars() {
			if server.IsValid() {
				all[p.firstHop(server)] = true
			}
		}
	}
	return all
}

// firstHop is where a request for a server goes outside a dialog.
func (p *Phone) firstHop(server netip.AddrPort) netip.AddrPort {
	return cmp.Or(p.options.Proxy, server)
}
