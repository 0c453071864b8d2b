package demux

import (
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/media/addresses"
)

// Peer describes the remote end of a call. Unknown fields are zero.
type Peer struct {
	Host      netip.Addr     // source of its SIP
	Heard     netip.Addr     // source of its RTP, possibly at another node
	Signalled netip.AddrPort // RTP address in its SDP
	RTCP      netip.AddrPort // RTCP address in its SDP
	Source    netip.AddrPort // source of its RTP since that SDP
	Previous  netip.AddrPort // the earlier source, until Source is set
	SSRC      uint32         // from its SDP
	HeardSSRC uint32         // seen when it was latched, possibly at another node
	Events    [2]uint8       // payload types of its telephone events, by its SDP and by ours
	Ufrag     string         // identifies the call in ICE checks; Signalled is then their source
	Exact     bool           // it sends just as its SDP says, as our nodes do
	Fax       bool           // it sends UDPTL in place of RTP
}

// Answered reports whether the peer's SDP has arrived.
func (p *Peer) Answered() bool { return p.Signalled.IsValid() }

// Unlatched reports whether the peer's packets may come from an address that is not known yet.
func (p *Peer) Unlatched() bool {
	return !p.Source.IsValid() && !(p.Exact && p.Answered()) && p.Ufrag == ""
}

// Hidden reports whether the peer's SDP does not reveal its source, as behind a NAT.
func (p *Peer) Hidden() bool {
	named := p.Signalled.Addr()
	return p.Answered() && !p.Exact && (named.IsUnspecified() || !addresses.Plausible(named, p.Host))
}

// anywhere reports whether even the peer's host is unknown: its SIP may come through a proxy.
func (p *Peer) anywhere() bool { return p.Hidden() && !p.Heard.IsValid() }

// addresses returns the sources that are certainly the peer's. A hidden peer's SDP address is excluded: many homes have a phone at
// 192.168.1.2.
func (p *Peer) addresses() []netip.AddrPort {
	if p.Hidden() {
		return distinct(p.Source, p.Previous)
	}
	return distinct(p.Source, p.Previous, p.Signalled)
}

// hosts returns the peer's likely source hosts.
func (p *Peer) hosts() []netip.Addr {
	if p.Hidden() {
		return distinct(p.Host, p.Heard)
	}
	return distinct(p.Host, p.Heard, p.Signalled.Addr())
}

// at reports whether host is among p.hosts.
func (p *Peer) at(host netip.Addr) bool {
	return host == p.Host || host == p.Heard || host == p.Signalled.Addr()
}

// reportsFrom reports whether an address is known as a source of the peer's RTCP, which may share the port of its RTP.
func (p *Peer) reportsFrom(a netip.AddrPort) bool {
	return a == p.RTCP || a == p.Source || a == p.Signalled
}

// distinct returns the non-zero values without duplicates.
func distinct[T comparable](values ...T) (list []T) {
	var zero T
	for _, v := range values {
		if v != zero && !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}
