package leg

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// A node may receive RTP at one address per family, and have public ones in front of a NAT. The endpoint's RTP address selects the family
// if the node has it; otherwise its SIP address does. Between nodes the first address is always used.

// UnheardTime is how long, over the whole call, audio is sent to a trusted peer's SDP address without receiving any from there. Phones and
// gateways send within a second of the answer.
const UnheardTime = 10 * time.Second

// portTimeout is how long a new call waits for a port at which its RTP can be distinguished from other calls'. Their streams are
// identified within a round trip and four packets.
const portTimeout = 2 * time.Second

// answerAt selects an RTP address that the endpoint can reach, and returns it for the SDP answer.
func (n *negotiation) answerAt(offered offeranswer.Media, timeout time.Duration) (netip.AddrPort, error) {
	l := n.leg
	n.mu.Lock()
	if remote := offered.Remote.Addr(); !remote.IsUnspecified() && remote != l.media.Agreed().Remote.Addr() {
		n.home = n.meet(remote)
	}
	n.mu.Unlock()
	if err := l.media.ChoosePort(offered, timeout); err != nil && timeout > 0 { // an established call keeps its port
		return netip.AddrPort{}, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.home = netip.AddrPortFrom(n.home.Addr(), l.media.Addr().Port())
	return n.home, nil
}

// meet sets the session's address family to that of the endpoint's RTP if reachable, or else that of its signaling. It returns the address
// to advertise. The lock is held.
func (n *negotiation) meet(remote netip.Addr) netip.AddrPort {
	l := n.leg
	signals := n.peer.Host
	if remote.IsValid() && l.config.Ports.Reaches(remote) && l.media.MatchFamily(remote) == nil {
		return n.advertisedAddress(signals, remote)
	}
	if err := l.media.MatchFamily(signals); err != nil && signals.IsValid() {
		l.app.Log().Warn("the caller may not be heard: this node has no RTP address of the caller's IP version", "error", err)
	}
	return n.advertisedAddress(signals)
}

// advertisedAddress returns the session's address for an endpoint at the seen addresses. There is no NAT between nodes.
func (n *negotiation) advertisedAddress(seen ...netip.Addr) netip.AddrPort {
	l := n.leg
	if n.peer.Node {
		return l.media.AdvertisedAddr()
	}
	return l.media.AdvertisedAddr(seen...)
}

// Advertised returns the RTP address in our SDP.
func (l *Leg) Advertised() netip.AddrPort {
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	return l.sdp.local.Addr
}

// ServiceAddress returns the service address that the leg uses, or the zero value. Any goroutine may call it.
func (l *Leg) ServiceAddress() netip.Addr {
	if a := l.sdp.service.Load(); a != nil {
		return *a
	}
	return netip.Addr{}
}

// KeepAlive keeps the endpoint's NAT open for SIP. An endpoint at a service address may as well be behind a firewall, and must get the
// re-INVITE of a failover. Call it about once a second.
func (l *Leg) KeepAlive() {
	if d := l.Dialog(); d != nil {
		d.KeepAlive(l.ServiceAddress().IsValid())
	}
}

// useService makes the media follow the signaling to a local address, if that is a service address, or else away from one.
func (l *Leg) useService(local netip.Addr) {
	if !l.config.Ports.Service.Has(local) {
		local = netip.Addr{}
	}
	if local != l.ServiceAddress() {
		l.sdp.service.Store(&local)
		l.media.Prefer(local)
	}
}

// Shunned returns, once, why no audio is sent to the endpoint's SDP address, so that it may hear nothing.
func (l *Leg) Shunned() (why string) {
	switch {
	case l.audio.shunned:
		return ""
	case l.media.Clashes():
		why = "another call has " + l.media.Agreed().Remote.String() +
			" at the same port of this node, so this one has no audio: give the node more ports with --rtp"
	case l.media.KeyingError() != nil:
		why = l.media.KeyingError().Error()
	case l.media.ConsentExpired():
		why = "nothing comes from " + l.media.Agreed().Remote.Addr().String() +
			", the address in the caller's SDP: no audio is sent there until RTP arrives"
	}
	l.audio.shunned = why != ""
	return why
}
