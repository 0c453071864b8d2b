package session

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/addresses"
)

// How a source other than the one in the SDP is learned.
const (
	// latchPackets is how many consecutive packets of one SSRC it must send.
	latchPackets = 4
	// latchWindow is how long after an offer/answer it may be learned at all. A
	// caller behind a NAT sends within a second or two of the answer; the rest
	// is for callers who first listen to early media or are slow to start.
	latchWindow = 10 * time.Second
	// moveTime is how long the latched source must be silent before another port of its host may replace it: ten packets, which are seldom
	// lost in a row.
	moveTime = 200 * time.Millisecond
	// stayTime is how long the previous source must keep sending after an offer/answer to be latched again.
	stayTime = time.Second
)

// Peer describes a peer beyond its SDP.
type Peer struct {
	// Host is the source of its signaling. If it is zero, the SDP is trusted.
	Host netip.Addr `json:"-"` // the new node knows it after a failover
	// Heard is a source host of its media, possibly at another node, or zero.
	Heard netip.Addr `json:"Heard,omitzero"`
	// SSRC is that of its media, and Learned is set if the source differed from the SDP. They let the next node distinguish phones behind
	// one NAT.
	SSRC    uint32 `json:"SSRC,omitempty"`
	Learned bool   `json:"Learned,omitempty"`
	// ConsentTimeout is how long, over the whole call, audio is sent to the SDP's address while nothing has arrived from it. With 0, none
	// is sent until then.
	ConsentTimeout time.Duration `json:"Patience,omitempty"`
}

// source decides which packets are accepted, and where ours go. It is pure: each call passes the time. The package comment has the rules.
type source struct {
	// The fields used per packet precede peer.
	locked netip.AddrPort // the latched source, or zero
	heard  time.Duration  // when the last packet came from there
	to     netip.AddrPort // where our packets go; unspecified: nowhere
	also   netip.AddrPort // a second destination, or zero

	peer      Peer
	sure      bool           // the SDP's address is confirmed, see certain
	exact     bool           // only the signalled address is accepted
	hadPath   bool           // as of the last negotiation; see HadPath
	left      time.Duration  // of Peer.ConsentTimeout
	looked    time.Duration  // when left was last updated
	signalled netip.AddrPort // from the SDP; unspecified if unusable
	previous  netip.AddrPort // locked before the last re-arm: accepted until the new peer sends
	deadline  time.Duration  // end of the window for learning; 0: it was never open

	candidate     netip.AddrPort
	candidateAt   time.Duration // when its last packet came
	candidateSSRC uint32
	candidateSeq  uint16
	candidateRun  uint16

	excluded []Sender // are never learned
}

// arm starts a new round after an offer/answer whose peer is at signalled.
func (s *source) arm(signalled netip.AddrPort, now time.Duration) {
	if signalled == s.signalled && s.locked.IsValid() {
		return // nothing moved: a session refresh, hold, or a change of codec
	}
	s.updateConsent(now)
	// Packets of the old peer still arrive while the new one starts.
	s.previous = s.locked
	s.signalled, s.locked = signalled, netip.AddrPort{}
	s.deadline = now + latchWindow
	s.candidateRun = 0
	s.sure = s.certain()
	s.updateTargets()
}

// accept reports whether a packet is the peer's.
func (s *source) accept(from netip.AddrPort, ssrc uint32, seq uint16, now time.Duration) bool {
	switch {
	case from == s.locked:
		s.heard = now
		return true
	case s.excludes(from, ssrc):
		return false
	case s.locked.IsValid():
		likelier := !s.exact && s.plausibility(from) > s.plausibility(s.locked)
		near := from == s.signalled || !s.exact && from.Addr() == s.locked.Addr()
		return (likelier || near) && s.learn(from, ssrc, seq, now) && (likelier || now-s.heard >= moveTime) && s.lock(from, now)
	case from == s.signalled:
		return s.lock(from, now)
	case from == s.previous:
		if !s.exact && (s.nowhere() || now >= s.deadline-latchWindow+stayTime) {
			s.lock(from, now)
		}
		return true
	}
	late := now > s.deadline && !s.nowhere() && from.Addr() != s.peer.Host
	return !s.exact && !late && s.learn(from, ssrc, seq, now) && s.lock(from, now)
}

// nowhere reports whether the peer can only be found by its packets.
func (s *source) nowhere() bool { return s.signalled.Addr().IsUnspecified() }

// plausibility ranks how likely an address is the peer's, so that the peer can replace a wrong source that sent first.
func (s *source) plausibility(from netip.AddrPort) int {
	switch {
	case from == s.signalled:
		return 2
	case from.Addr() == s.signalled.Addr() || from.Addr() == s.peer.Host: // the latter is the outside of a NAT
		return 1
	}
	return 0
}

// learn counts consecutive packets of an unknown source, and reports whether there are enough. Earlier ones are dropped, so that single
// packets from many sources are not played.
func (s *source) learn(from netip.AddrPort, ssrc uint32, seq uint16, now time.Duration) bool {
	switch {
	case from == s.candidate && ssrc == s.candidateSSRC && seq == s.candidateSeq+1:
		s.candidateRun++
	case s.candidateRun > 0 && now-s.candidateAt < moveTime && s.plausibility(from) < s.plausibility(s.candidate):
		return false // do not interrupt a more plausible candidate
	default:
		s.candidate, s.candidateSSRC, s.candidateRun = from, ssrc, 1
	}
	s.candidateSeq, s.candidateAt = seq, now
	return s.candidateRun >= latchPackets
}

// lock latches onto from, and returns true.
func (s *source) lock(from netip.AddrPort, now time.Duration) bool {
	s.updateConsent(now)
	s.locked, s.previous, s.heard = from, netip.AddrPort{}, now
	s.peer.Heard = from.Addr()
	s.sure = s.sure || s.certain()
	s.updateTargets()
	return true
}

// updateTargets decides where our packets go.
func (s *source) updateTargets() {
	s.to, s.also = s.signalled, netip.AddrPort{}
	if s.locked.IsValid() && s.locked != s.signalled {
		s.to = s.locked
		if reaches(s.locked.Addr(), s.signalled.Addr()) {
			s.also = s.signalled
		}
	}
	if !s.sure && (s.left <= 0 || !addresses.Plausible(s.signalled.Addr(), s.peer.Host)) {
		s.also = (netip.AddrPort{})
		if s.to == s.signalled {
			s.to = netip.AddrPortFrom(netip.IPv4Unspecified(), 0)
		}
	}
}

// certain reports whether signaling or media has come from the SDP's host. Without this check, an SDP could direct a flood at anybody.
func (s *source) certain() bool {
	host := s.signalled.Addr()
	return s.exact || !s.peer.Host.IsValid() || host == s.peer.Host || host == s.peer.Heard
}

// updateConsent counts the time during which the SDP's address is unconfirmed. It is called periodically, and before any change.
func (s *source) updateConsent(now time.Duration) {
	if blind := !s.sure && s.left > 0 && s.signalled.IsValid(); blind && (s.to == s.signalled || s.also.IsValid()) {
		s.left -= now - s.looked
		if s.left <= 0 {
			s.updateTargets()
		}
	}
	s.looked = now
}

// reported records an RTCP packet, and reports whether it is from a known or possible host of the peer.
func (s *source) reported(from netip.Addr) bool {
	if from == s.signalled.Addr() && !s.sure {
		s.sure = true
		if !s.locked.IsValid() {
			s.peer.Heard = from
		}
		s.updateTargets()
	}
	return from == s.locked.Addr() || from == s.signalled.Addr()
}

// target is where to send.
func (s *source) target() netip.AddrPort { return s.to }

// reaches reports whether a peer heard from one address may be reachable at its signalled one, which is false if that is private to its
// network.
func reaches(heard, signalled netip.Addr) bool {
	return signalled.IsValid() && !signalled.IsUnspecified() && signalled.Unmap().Is4() == heard.Unmap().Is4() &&
		(!addresses.Private(signalled) || addresses.Private(heard))
}
