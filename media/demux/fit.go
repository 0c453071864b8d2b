package demux

import (
	"net/netip"
	"slices"
)

// Fit is how well a call can be distinguished from the others at a port. Less is better.
type Fit int

const (
	// Clear: as well as at a port of its own.
	Clear Fit = iota
	// Likely: if it sends from a host, or with an SSRC, that it has named.
	Likely
	// Hinders: the same, but it or another call is hidden, and may not be found before the other one is.
	Hinders
	// Doubtful: only if it sends from the exact port in its SDP, because another call from its host is unlatched.
	Doubtful
	// NotYet: it is hidden, and so is an unlatched call.
	NotYet
	// Never: another call has its address.
	Never
)

// Fit rates how well a call's peer could be distinguished at this port. The call may already be in the table.
func (t *Table[T]) Fit(c *Call[T], p Peer) Fit {
	fit := Clear
	for _, a := range p.addresses() {
		others := without(slices.Clone(t.holders[a]), c)
		if !distinguishable(&p, others) {
			return Never
		}
		if len(others) > 0 || t.unknownStreams.from(a) {
			fit = Likely
		}
	}
	if !p.Unlatched() {
		return fit
	}
	hosts := p.hosts()
	for _, o := range t.unlatched {
		switch neighbour := slices.ContainsFunc(hosts, o.peer.at); {
		case o == c:
		case p.Hidden() && o.peer.Hidden() && (neighbour || p.anywhere() || o.peer.anywhere()):
			return NotYet
		case neighbour && p.Answered():
			fit = max(fit, Doubtful)
		case p.Hidden() || o.peer.Hidden():
			fit = max(fit, Hinders)
		default:
			fit = max(fit, Likely)
		}
	}
	return fit
}

// Symmetric reports whether a host has been seen to send from the ports in its SDPs (RFC 4961).
func (t *Table[T]) Symmetric(host netip.Addr) bool {
	return slices.ContainsFunc(t.hosts[host], func(c *Call[T]) bool { return c.peer.Source.Addr() == host && c.peer.Source == c.peer.Signalled })
}
