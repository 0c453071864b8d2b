package demux

import (
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/media/addresses"
)

// Peer is what is known of the other end of a call. What is not known has the zero value.
type Peer struct {
	Host      netip.Addr     // where its SIP comes from
	Heard     netip.Addr     // where its RTP has come from, at another node perhaps
	Signalled netip.AddrPort // where its SDP says that it takes RTP
	RTCP      netip.AddrPort // and RTCP
	Source    netip.AddrPort // where its RTP has come from since that SDP
	Previous  netip.AddrPort // and before, until there is a Source
	SSRC      uint32         // that its SDP names
	HeardSSRC uint32         // that it had when it was found, at another node perhaps
	Ufrag     string         // by which its checks of ICE ask for the call; Signalled is then where they have come from
	Exact     bool           // it sends just as its SDP says, as our nodes do
}

// Answered says whether the peer's SDP is there.
func (p *Peer) Answered() bool { return p.Signalled.IsValid() }

// Sought says whether its packets may come from an address that is not known yet.
func (p *Peer) Sought() bool {
	return !p.Source.IsValid() && !(p.Exact && p.Answered()) && p.Ufrag == ""
}

// Hidden says whether its SDP is of no help in finding it, as behind a NAT.
func (p *Peer) Hidden() bool {
	named := p.Signalled.Addr()
	return p.Answered() && !p.Exact && (named.IsUnspecified() || !addresses.Plausible(named, p.Host))
}

// anywhere says whether not even its host is known: its SIP may come by way of a proxy.
func (p *Peer) anywhere() bool { return p.Hidden() && !p.Heard.IsValid() }

// addresses are those whose packets are the peer's without a doubt. That in a hidden peer's SDP is none of them: many homes
// have a telephone at 192.168.1.2.
func (p *Peer) addresses() []netip.AddrPort {
	if p.Hidden() {
		return distinct(p.Source, p.Previous)
	}
	return distinct(p.Source, p.Previous, p.Signalled)
}

// hosts are where its packets are likely to come from.
func (p *Peer) hosts() []netip.Addr {
	if p.Hidden() {
		return distinct(p.Host, p.Heard)
	}
	return distinct(p.Host, p.Heard, p.Signalled.Addr())
}

// at says whether a host is one of them.
func (p *Peer) at(host netip.Addr) bool {
	return host == p.Host || host == p.Heard || host == p.Signalled.Addr()
}

// distinct are the values that are not zero, each once.
func distinct[T comparable](values ...T) (list []T) {
	var zero T
	for _, v := range values {
		if v != zero && !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}
