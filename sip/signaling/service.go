package signaling

import (
	"fmt"
	"net/netip"
	"sync"
	"time"
)

// serviceSockets are the UDP sockets at service addresses. A socket stays open when its address leaves, and works again when it returns.
type serviceSockets struct {
	mu      sync.Mutex
	sockets map[netip.Addr]*udpSocket
	arrived map[netip.Addr]time.Time
	closed  bool
}

// ListenService serves SIP over UDP at a service address, on the port of the endpoint's own address of that family. Call it whenever
// the address arrives at this machine, before Config.Service has it.
func (e *Endpoint) ListenService(a netip.Addr) error {
	tr, all := e.transport, &e.transport.service
	own, err := tr.datagramsTo(netip.AddrPortFrom(a, 0))
	if err != nil {
		return err
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.closed {
		return errStopped
	}
	if all.sockets == nil {
		all.sockets, all.arrived = map[netip.Addr]*udpSocket{}, map[netip.Addr]time.Time{}
	}
	all.arrived[a] = tr.config.Clock.Now()
	if all.sockets[a] != nil {
		return nil
	}
	at := netip.AddrPortFrom(a, own.local().Port())
	s, err := listenUDP(at.String())
	if err != nil {
		return fmt.Errorf("listen for SIP on udp %s: %w", at, err)
	}
	s.sent, all.sockets[a] = tr.config.sent, s
	tr.tasks.spawnIO(func() {
		receive := func(raw []byte, f flow) {
			if tr.config.Service.Has(a) { // else the call's media would not use the address; the sender repeats its request
				tr.receiveUDP(raw, f)
			}
		}
		if err := s.serve(receive); err != nil {
			tr.logger.Error("reading SIP at a service address failed", "address", at, "error", err)
		}
	})
	return nil
}

// arrival returns when an address last came to this node, or the zero time.
func (all *serviceSockets) arrival(a netip.Addr) time.Time {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.arrived[a]
}

func (all *serviceSockets) close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.closed = true
	for _, s := range all.sockets {
		s.conn.Close()
	}
}

// serviceFlow returns a flow from a service address to a peer, or nil unless this node serves that address.
func (tr *transport) serviceFlow(from netip.Addr, peer netip.AddrPort) flow {
	if !tr.config.Service.Has(from) || from.Is4() != peer.Addr().Is4() {
		return nil
	}
	tr.service.mu.Lock()
	defer tr.service.mu.Unlock()
	if s := tr.service.sockets[from]; s != nil {
		return &udpFlow{socket: s, from: s.bound, to: peer}
	}
	return nil
}

// datagramsFrom is datagramsTo from the address that the peer knows, if this node has it. A NAT lets no other through.
func (tr *transport) datagramsFrom(known netip.Addr, peer netip.AddrPort) (flow, error) {
	if f := tr.serviceFlow(known, peer); f != nil {
		return f, nil
	}
	return tr.datagramsTo(peer)
}
