package simnet

import (
	"maps"
	"net/netip"
	"sync"
	"time"
)

// The one-way delays within a site, and between sites.
const (
	LANDelay = 250 * time.Microsecond
	WANDelay = 25 * time.Millisecond
)

// The sizes of headers with IPv4 and TCP timestamps, and of the data in a full segment.
const udpHeader, tcpHeader, segmentSize = 28, 52, 1448

// Flow is a class of traffic.
type Flow struct {
	From netip.Addr
	Port uint16 // of the service, in both directions
	WAN  bool
}

// Network connects hosts. Any goroutine may use it.
type Network struct {
	mu        sync.Mutex
	listeners map[netip.AddrPort]*listener
	datagrams map[netip.AddrPort]*gossipPort
	conns     map[*conn]bool
	cut       func(a, b netip.Addr) bool
	bytes     map[Flow]int
}

// New returns a network without hosts. Close it in the end.
func New() *Network {
	return &Network{
		listeners: map[netip.AddrPort]*listener{}, datagrams: map[netip.AddrPort]*gossipPort{}, conns: map[*conn]bool{},
		bytes: map[Flow]int{},
	}
}

// Host is a machine in a network.
type Host struct {
	Addr    netip.Addr
	network *Network
}

// Host returns a host of a site. Both numbers are from 0 to 255.
func (n *Network) Host(site, number int) Host {
	return Host{netip.AddrFrom4([4]byte{10, byte(site), 0, byte(number)}), n}
}

// SiteOf returns the site of a host's address.
func SiteOf(a netip.Addr) int { return int(a.As4()[1]) }

// Cut silently drops the traffic between two hosts if f is true of them in either order. It replaces the cut before; nil heals it.
func (n *Network) Cut(f func(a, b netip.Addr) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut = f
}

// TakeCounts returns the bytes delivered since its last call.
func (n *Network) TakeCounts() map[Flow]int {
	n.mu.Lock()
	defer n.mu.Unlock()
	counts := n.bytes
	n.bytes = map[Flow]int{}
	return counts
}

// Close closes all connections.
func (n *Network) Close() {
	n.mu.Lock()
	conns := maps.Clone(n.conns)
	n.mu.Unlock()
	for c := range conns {
		_ = c.Close()
	}
}

// carry counts a packet, and returns its delay.
func (n *Network) carry(from, to netip.Addr, port uint16, size int) (delay time.Duration, arrives bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cut != nil && (n.cut(from, to) || n.cut(to, from)) {
		return 0, false
	}
	flow := Flow{from, port, SiteOf(from) != SiteOf(to)}
	n.bytes[flow] += size
	if flow.WAN {
		return WANDelay, true
	}
	return LANDelay, true
}
