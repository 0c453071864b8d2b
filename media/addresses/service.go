package addresses

import (
	"net/netip"
	"slices"
	"sync/atomic"
)

// Served is a service address on this machine's interface.
type Served struct {
	Addr   netip.Addr
	Public netip.Addr // that a 1:1 NAT maps it to; the zero value without one
}

// Service has the service addresses that a node serves at the moment. They move between the nodes of a site. It is safe for
// concurrent use. A nil Service has none.
type Service struct {
	served  atomic.Pointer[[]Served]
	changes atomic.Uint64
}

// Set replaces the addresses. New outbound calls use the first of their family.
func (s *Service) Set(served []Served) {
	s.served.Store(&served)
	s.changes.Add(1)
}

// Changes counts the calls of Set, so that a poller also notices an address that has left and returned.
func (s *Service) Changes() uint64 {
	if s == nil {
		return 0
	}
	return s.changes.Load()
}

func (s *Service) find(match func(Served) bool) (Served, bool) {
	if s == nil || s.served.Load() == nil {
		return Served{}, false
	}
	list := *s.served.Load()
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i], true
	}
	return Served{}, false
}

// Has reports whether the node serves an address.
func (s *Service) Has(a netip.Addr) bool {
	_, found := s.find(func(x Served) bool { return x.Addr == a })
	return found
}

// Behind returns the address that a NAT maps to a public one, or the zero value.
func (s *Service) Behind(public netip.Addr) netip.Addr {
	x, _ := s.find(func(x Served) bool { return x.Public.IsValid() && x.Public == public })
	return x.Addr
}

// Facing returns the first address of a peer's family, or the zero value.
func (s *Service) Facing(peer netip.Addr) netip.Addr {
	x, _ := s.find(func(x Served) bool { return x.Addr.Is4() == peer.Is4() })
	return x.Addr
}

// Advertised is Public.Told for an address that may be a service address. Such an address has a public one of its own, or none.
func (s *Service) Advertised(node Public, own netip.Addr, peers ...netip.Addr) netip.Addr {
	switch x, found := s.find(func(x Served) bool { return x.Addr == own }); {
	case !found:
		return node.Advertised(own, peers...)
	case x.Public.IsValid():
		return Public{x.Public}.Advertised(own, peers...)
	}
	return own
}
