package sockets

import (
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
)

// While the range has free pairs, a call shares one only if that is as safe as having its own. Otherwise it goes where it is easiest to
// distinguish.

// Open allocates a port slot at an address of the node, before the peer's SDP is known.
func (p *Ports) Open(own netip.Addr, peer demux.Peer) (*Endpoint, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pr, err := p.openPair(own)
	if err != nil {
		if pr, _ = p.leastBad(own, nil, peer); pr == nil {
			return nil, err
		}
	}
	return pr.admit(peer), nil
}

// Reopen gives a call the port that it had at another node, whose service address this node has taken over. If that port is unavailable,
// it acts like Open.
func (p *Ports) Reopen(at netip.AddrPort, peer demux.Peer) (*Endpoint, error) {
	if e := p.reopen(at, peer); e != nil {
		return e, nil
	}
	return p.Open(at.Addr(), peer)
}

func (p *Ports) reopen(at netip.AddrPort, peer demux.Peer) *Endpoint {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.open, func(pr *pair) bool { return pr.rtp.local == at }); i >= 0 {
		return p.open[i].admit(peer)
	}
	if !p.Contains(at) {
		return nil
	}
	pr, err := p.openPairAt(at)
	if err != nil {
		return nil
	}
	return pr.admit(peer)
}

// Place finds the best slot for a call whose peer has made an offer. If the result is not e, the caller closes e. If other calls must be
// latched first, it waits up to timeout.
func (p *Ports) Place(e *Endpoint, peer demux.Peer, timeout time.Duration) (*Endpoint, error) {
	over := time.NewTimer(timeout)
	defer over.Stop()
	for waits := timeout > 0; ; {
		changed := p.changed.next()
		if placed, err := p.place(e, peer, waits); placed != nil || err != nil {
			return placed, err
		}
		select {
		case <-changed:
		case <-over.C:
			waits = false
		}
	}
}

// place makes one attempt. It returns nil, nil if it is better to wait.
func (p *Ports) place(e *Endpoint, peer demux.Peer, waits bool) (*Endpoint, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	own := e.Addr().Addr()
	// A hidden peer is matched to the first sender, so it needs a port that no other source knows.
	if !peer.Hidden() {
		if pr := p.fullestClear(own, e, peer); pr != nil {
			return pr.keepOrAdmit(e, peer), nil
		}
	}
	if fit, others := e.pair.fit(e, peer); fit == demux.Clear && others == 0 {
		return e.pair.keepOrAdmit(e, peer), nil
	}
	pr, full := p.openPair(own)
	if full == nil {
		return pr.admit(peer), nil
	}
	pr, fit := p.leastBad(own, e, peer)
	switch {
	case fit == demux.Never:
		return nil, fmt.Errorf("%w: each has a call from %s already, and no SSRC in the SDP tells them apart", full, peer.Signalled)
	case waits && fit >= demux.Hinders && (peer.Hidden() || !p.symmetric(peer.Signalled.Addr())):
		e.pair.withdraw(e) // or waiting calls would block one another
		return nil, nil
	case fit == demux.NotYet:
		return nil, fmt.Errorf("%w: each waits for the first audio of another caller behind a NAT", full)
	}
	return pr.keepOrAdmit(e, peer), nil
}

// fullestClear returns the fullest pair that has room for the peer without ambiguity: fewer sockets are cheaper.
func (p *Ports) fullestClear(own netip.Addr, e *Endpoint, peer demux.Peer) (best *pair) {
	most := 0
	for _, pr := range p.open {
		if pr.rtp.local.Addr() != own || pr.users <= most {
			continue
		}
		if fit, others := pr.fit(e, peer); fit == demux.Clear && others > most && others < pr.room {
			best, most = pr, others
		}
	}
	return best
}

// leastBad is the pair where a peer fits best, and of these the one with the fewest calls.
func (p *Ports) leastBad(own netip.Addr, e *Endpoint, peer demux.Peer) (best *pair, bestFit demux.Fit) {
	fewest := 0
	for _, pr := range p.open {
		if pr.rtp.local.Addr() != own {
			continue
		}
		if fit, others := pr.fit(e, peer); best == nil || fit < bestFit || fit == bestFit && others < fewest {
			best, bestFit, fewest = pr, fit, others
		}
	}
	return best, bestFit
}

// symmetric reports whether a host has been seen to send from the ports in its SDPs.
func (p *Ports) symmetric(host netip.Addr) bool {
	return slices.ContainsFunc(p.open, func(pr *pair) bool {
		pr.mu.Lock()
		defer pr.mu.Unlock()
		return pr.table.Symmetric(host)
	})
}

// signal wakes all its waiters. The zero value is ready.
type signal struct {
	mu    sync.Mutex
	given chan struct{} // nil: no waiters
}

func (s *signal) next() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.given == nil {
		s.given = make(chan struct{})
	}
	return s.given
}

func (s *signal) broadcast() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.given != nil {
		close(s.given)
		s.given = nil
	}
}
