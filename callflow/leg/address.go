package leg

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// A node may take RTP at one address of each family, and have others in front of a NAT. The telephone's RTP
// decides the family if the node has an address of it, else its SIP does. Between nodes it is always the
// first address.

// UnheardTime is how long, over the whole call, a trusted peer is sent audio where its SDP says, though
// nothing has come from there. Telephones and gateways send within a second of the answer.
const UnheardTime = 10 * time.Second

// portTime is how long a new call waits for a port at which its RTP can be told from that of others. Their streams are
// identified within a round trip and four packets.
const portTime = 2 * time.Second

// answerAt takes the telephone's RTP where it can come to, and returns the address that the answer to an offer tells.
func (n *negotiation) answerAt(offered offeranswer.Media, patience time.Duration) (netip.AddrPort, error) {
	l := n.leg
	n.mu.Lock()
	if remote := offered.Remote.Addr(); !remote.IsUnspecified() && remote != l.media.Agreed().Remote.Addr() {
		n.home = n.meet(remote)
	}
	n.mu.Unlock()
	if err := l.media.Meet(offered, patience); err != nil && patience > 0 { // a call that is under way stays where it is
		return netip.AddrPort{}, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.home = netip.AddrPortFrom(n.home.Addr(), l.media.Addr().Port())
	return n.home, nil
}

// meet has the session speak the family of the telephone's RTP if that can be reached from here, else that
// of its signaling. It returns what the telephone is told of it. The lock is held.
func (n *negotiation) meet(remote netip.Addr) netip.AddrPort {
	l := n.leg
	signals := n.peer.Host
	if remote.IsValid() && l.config.Ports.Reaches(remote) && l.media.Face(remote) == nil {
		return n.toldTo(signals, remote)
	}
	if err := l.media.Face(signals); err != nil && signals.IsValid() {
		l.app.Log().Warn("the caller may not be heard: this node has no RTP address of the caller's IP version", "error", err)
	}
	return n.toldTo(signals)
}

// toldTo is what the telephone is told of the session, by where it is seen. No NAT is between nodes.
func (n *negotiation) toldTo(seen ...netip.Addr) netip.AddrPort {
	l := n.leg
	if n.peer.Node {
		return l.media.Told()
	}
	return l.media.Told(seen...)
}

// ServiceAddress returns the service address that the leg uses, or the zero value. Any goroutine may call it.
func (l *Leg) ServiceAddress() netip.Addr {
	if a := l.sdp.service.Load(); a != nil {
		return *a
	}
	return netip.Addr{}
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

// Shunned says, once, that the telephone is sent nothing where its SDP says: it may hear nothing.
func (l *Leg) Shunned() (why string) {
	switch {
	case l.audio.shunned:
		return ""
	case l.media.Clashes():
		why = "another call has " + l.media.Agreed().Remote.String() +
			" at the same port of this node, so this one has no audio: give the node more ports with --rtp"
	case l.media.Unencrypted() != nil:
		why = l.media.Unencrypted().Error()
	case l.media.GivenUp():
		why = "nothing comes from " + l.media.Agreed().Remote.Addr().String() +
			", the address in the caller's SDP: no audio is sent there until RTP arrives"
	}
	l.audio.shunned = why != ""
	return why
}
