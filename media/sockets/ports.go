package sockets

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/conclave-voice/conclave/media/addresses"
)

// ErrNoPort means that no port of the range could distinguish a call from its other calls.
var ErrNoPort = errors.New("no free RTP port")

// Ports is a range of UDP ports in pairs: RTP on an even one and RTCP on the next (RFC 3550 section 11). It is safe for
// concurrent use.
type Ports struct {
	// Public holds the addresses advertised to external callers, or nil if the node is not behind a NAT. It is set before the first call.
	Public addresses.Public
	// Service has further addresses, at which calls may ask for ports. It may be nil, and is set before the first call.
	Service *addresses.Service

	addrs []netip.Addr // one of a family at most; calls begin at the first
	first int          // even
	size  int          // in pairs

	calls     atomic.Int64
	unclaimed atomic.Uint64
	changed   signal // a call was found, or has left

	mu         sync.Mutex
	open       []*pair
	taken      map[netip.AddrPort]bool
	quarantine map[netip.AddrPort]time.Time // until when peers may still send to a pair that was closed
	reader     *Reader                      // reads packets that precede a call; nil until needed
}

// NewPorts serves the pairs within from to to (both inclusive) on addr, and on an address of the
// other family, if the node has one.
func NewPorts(addr netip.Addr, from, to uint16, other ...netip.Addr) (*Ports, error) {
	first := int(from) + int(from)%2
	size := (int(to) - first + 1) / 2
	if from < 1024 || size < 1 {
		return nil, fmt.Errorf("RTP port range %d-%d: need at least one even port and the one above it, from 1024 up", from, to)
	}
	return &Ports{addrs: append([]netip.Addr{addr}, other...), first: first, size: size, taken: map[netip.AddrPort]bool{},
		quarantine: map[netip.AddrPort]time.Time{}}, nil
}

// few is the largest range, in pairs, that Hold keeps open.
const few = 32

// Hold keeps the ports of a small range open until Close, even without calls. The next caller will get one of them, so the node must know
// the existing senders: after a crash, all former callers.
func (p *Ports) Hold() {
	if p.size > few {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, own := range p.addrs {
		for pr, err := p.openPair(own); err == nil; pr, err = p.openPair(own) {
			pr.held = true
		}
	}
}

// Close ends Hold.
func (p *Ports) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, pr := range slices.Clone(p.open) {
		pr.held = false
		p.closeIfUnused(pr)
	}
}

// Contains reports whether an address is in the range.
func (p *Ports) Contains(a netip.AddrPort) bool {
	return (slices.Contains(p.addrs, a.Addr()) || p.Service.Has(a.Addr())) && int(a.Port()) >= p.first && int(a.Port()) < p.first+2*p.size
}

// Behind returns the address in the range that a peer knows by an advertised one, which may be that of a NAT.
func (p *Ports) Behind(advertised netip.AddrPort) (netip.AddrPort, bool) {
	host := advertised.Addr()
	if service := p.Service.Behind(host); service.IsValid() {
		host = service
	} else if slices.Contains(p.Public, host) {
		host, _ = p.Facing(host)
	}
	if own := netip.AddrPortFrom(host, advertised.Port()); p.Contains(own) {
		return own, true
	}
	return netip.AddrPort{}, false
}

// Calls returns the number of calls with an endpoint.
func (p *Ports) Calls() int { return int(p.calls.Load()) }

// InUse is how many pairs have calls.
func (p *Ports) InUse() (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, pr := range p.open {
		n += min(pr.users, 1)
	}
	return n
}

// Unclaimed counts the packets that matched no call, or several.
func (p *Ports) Unclaimed() uint64 { return p.unclaimed.Load() }

// Reaches reports whether this node can send RTP to a peer.
func (p *Ports) Reaches(peer netip.Addr) bool {
	own, ok := p.Facing(peer)
	return ok && (len(p.addrs) == 1 || addresses.Reaches(own, peer)) // with one there is no choice
}

// Facing is the node's address of a peer's family. If it has none, it is its first.
func (p *Ports) Facing(peer netip.Addr) (own netip.Addr, ok bool) {
	for _, own := range p.addrs {
		if peer.IsValid() && own.Is4() == peer.Is4() {
			return own, true
		}
	}
	return p.addrs[0], false
}

// openPair opens a random pair, so that an attacker cannot guess it. It skips ports of other processes. The lock is held.
func (p *Ports) openPair(own netip.Addr) (*pair, error) {
	start, now := rand.IntN(p.size), time.Now()
	for i := range 2 * p.size { // the second pass accepts quarantined pairs
		at := netip.AddrPortFrom(own, uint16(p.first+2*((start+i)%p.size)))
		if p.taken[at] || i < p.size && now.Before(p.quarantine[at]) {
			continue
		}
		if pr, err := p.openPairAt(at); !errors.Is(err, syscall.EADDRINUSE) {
			return pr, err
		}
	}
	return nil, fmt.Errorf("%w between %d and %d", ErrNoPort, p.first, p.first+2*p.size-1)
}

// openPairAt needs the lock.
func (p *Ports) openPairAt(at netip.AddrPort) (*pair, error) {
	pr, err := newPair(p, at)
	if err == nil {
		p.taken[at], p.open = true, append(p.open, pr)
	}
	return pr, err
}

// closeIfUnused returns a pair to the range. The lock is held.
func (p *Ports) closeIfUnused(pr *pair) {
	if pr.users > 0 || pr.held || pr.linked.Load() {
		return
	}
	pr.rtp.close()
	pr.rtcp.close()
	delete(p.taken, pr.rtp.local)
	if pr.table.Used() {
		p.quarantine[pr.rtp.local] = time.Now().Add(unknownStreamTime)
	}
	p.open = slices.DeleteFunc(p.open, func(o *pair) bool { return o == pr })
}
