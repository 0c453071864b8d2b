package simnet

import (
	"bytes"
	"context"
	"log"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
)

// receiveBuffer is the number of datagrams that a socket holds.
const receiveBuffer = 256

// gossipPort is a UDP socket and a TCP listener at one port.
type gossipPort struct {
	*listener
	host    Host
	ctx     context.Context // ends dialling
	packets chan *memberlist.Packet
}

// Gossip opens a transport for memberlist.
func (h Host) Gossip(ctx context.Context, addr netip.AddrPort, _ *log.Logger) (memberlist.NodeAwareTransport, netip.AddrPort, error) {
	p := &gossipPort{h.network.listen(addr), h, ctx, make(chan *memberlist.Packet, receiveBuffer)}
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.network.datagrams[addr] = p
	return p, addr, nil
}

func (p *gossipPort) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return p.addr.Addr().AsSlice(), int(p.addr.Port()), nil
}

func (p *gossipPort) WriteTo(b []byte, address string) (time.Time, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return time.Now(), err
	}
	n := p.host.network
	n.mu.Lock()
	receiver := n.datagrams[to]
	n.mu.Unlock()
	if delay, arrives := n.carry(p.addr.Addr(), to.Addr(), to.Port(), len(b)+udpHeader); arrives && receiver != nil {
		packet := &memberlist.Packet{Buf: bytes.Clone(b), From: net.UDPAddrFromAddrPort(p.addr), Timestamp: time.Now().Add(delay)}
		time.AfterFunc(delay, func() {
			select {
			case receiver.packets <- packet:
			default:
			}
		})
	}
	return time.Now(), nil
}

func (p *gossipPort) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return p.WriteTo(b, a.Addr)
}

func (p *gossipPort) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(p.ctx, timeout)
	defer cancel()
	return p.host.DialContext(ctx, "tcp", address)
}

func (p *gossipPort) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return p.DialTimeout(a.Addr, timeout)
}

func (p *gossipPort) PacketCh() <-chan *memberlist.Packet { return p.packets }
func (p *gossipPort) StreamCh() <-chan net.Conn           { return p.accepted }
func (p *gossipPort) Shutdown() error                     { return p.Close() }
