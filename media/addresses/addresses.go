package addresses

import (
	"net"
	"net/netip"
	"slices"
)

// discard is the port used for route lookups; nothing is sent to it.
const discard = 9

// shared are the addresses behind the NATs of providers: RFC 6598 and RFC 7335.
var shared = []netip.Prefix{netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("192.0.0.0/29")}

// Private reports whether an address is valid only within its own network or machine.
func Private(a netip.Addr) bool {
	a = a.Unmap()
	return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() || a.IsUnspecified() ||
		slices.ContainsFunc(shared, func(p netip.Prefix) bool { return p.Contains(a) })
}

// Plausible reports whether a peer seen at one address may be at another that it names. A private or machine-local address is accepted
// only from a peer in the same scope: otherwise it would point into our own network. A zero seen means that the peer's address is unknown.
func Plausible(named, seen netip.Addr) bool {
	named, seen = named.Unmap(), seen.Unmap()
	switch {
	case named == seen || !seen.IsValid():
		return true
	case named.IsMulticast() || named == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
		return false
	case named.IsLoopback():
		return seen.IsLoopback()
	case named.IsLinkLocalUnicast():
		return seen.IsLinkLocalUnicast()
	}
	return !named.IsUnspecified() && (!Private(named) || Private(seen))
}

// Public holds a node's external addresses behind a 1:1 NAT, at most one per family.
type Public []netip.Addr

// Advertised returns the address to advertise to peers in place of own. If all the peers have private addresses, they are assumed to be in
// our network, and get own itself.
func (p Public) Advertised(own netip.Addr, peers ...netip.Addr) netip.Addr {
	if !slices.ContainsFunc(peers, func(a netip.Addr) bool { return !Private(a) }) {
		return own
	}
	for _, a := range p {
		if a.Is4() == own.Is4() {
			return a
		}
	}
	return own
}

// Source returns the local address from which the kernel would send to a peer, or the zero value if there is no route.
func Source(peer netip.Addr) netip.Addr {
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(peer, discard)))
	if err != nil {
		return netip.Addr{}
	}
	defer c.Close()
	return c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
}

// Reaches reports whether a peer is reachable from a local address.
func Reaches(own, peer netip.Addr) bool {
	if own.Is4() != peer.Is4() || peer.IsUnspecified() {
		return false
	}
	source := Source(peer)
	// Packets from a loopback address stay on this machine.
	return source.IsValid() && (!own.IsLoopback() || source.IsLoopback() || source == peer)
}
