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
	// moveTime is how long the peer must have been silent where it was before it is believed to
	// be at another port of the same host: ten packets, which are seldom lost in a row.
	moveTime = 200 * time.Millisecond
	// stayTime is how long the source that was taken before an offer/answer goes on until it is
	// believed to be that of the peer still.
	stayTime = time.Second
)

// Peer is what is known of a peer beside its SDP.
type Peer struct {
	// Host is where its signaling comes from; the zero value: it is not known, and the SDP is believed.
	Host netip.Addr `json:"-"` // who goes on with the call knows it
	// Heard is a host that its media has come from, at another node perhaps; the zero value: none.
	Heard netip.Addr `json:"Heard,omitzero"`
	// SSRC is what it was heard with, and Learned says that this was not where its SDP says. So the next node knows the telephones
	// behind one NAT apart.
	SSRC    uint32 `json:"SSRC,omitempty"`
	Learned bool   `json:"Learned,omitempty"`
	// Patience is how long, over the whole call, it is sent audio where its SDP says though nothing has
	// come from there. 0: it gets none there before.
	Patience time.Duration `json:"Patience,omitempty"`
}

// source decides whose packets are taken, and where ours go. It is pure: time comes with each
// call. See the package comment for what it trusts.
type source struct {
	// What each packet needs comes before peer.
	locked netip.AddrPort // whose packets are taken; zero until one is
	heard  time.Duration  // when the last packet came from there
	to     netip.AddrPort // where our packets go; unspecified: nowhere
	also   netip.AddrPort // and where else; zero: nowhere

	peer      Peer
	sure      bool           // the peer is where its SDP says, see certain
	exact     bool           // nobody but who was signalled is learned
	left      time.Duration  // of Peer.Patience
	looked    time.Duration  // when that was counted last
	signalled netip.AddrPort // from the SDP; unspecified: it names no address that can be used
	previous  netip.AddrPort // locked before the last re-arm: taken until the new peer shows
	deadline  time.Duration  // end of the window for learning; 0: it was never open

	candidate     netip.AddrPort
	candidateAt   time.Duration // when its last packet came
	candidateSSRC uint32
	candidateSeq  uint16
	candidateRun  int

	excluded []Sender // are never learned
}

// arm starts a new round after an offer/answer whose peer is at signalled.
func (s *source) arm(signalled netip.AddrPort, now time.Duration) {
	if signalled == s.signalled && s.locked.IsValid() {
		return // nothing moved: a session refresh, hold, or a change of codec
	}
	s.look(now)
	// Packets of the old peer still arrive while the new one starts.
	s.previous = s.locked
	s.signalled, s.locked = signalled, netip.AddrPort{}
	s.deadline = now + latchWindow
	s.candidateRun = 0
	s.sure = s.certain()
	s.aim()
}

// accept says whether a packet is taken.
func (s *source) accept(from netip.AddrPort, ssrc uint32, seq uint16, now time.Duration) bool {
	switch {
	case from == s.locked:
		s.heard = now
		return true
	case s.excludes(from, ssrc):
		return false
	case s.locked.IsValid():
		likelier := !s.exact && s.likeness(from) > s.likeness(s.locked)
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

// nowhere says whether the peer can only be found by its packets.
func (s *source) nowhere() bool { return s.signalled.Addr().IsUnspecified() }

// likeness is how likely packets are the peer's, by where they come from. A stranger who was faster
// than the peer has to give way to it.
func (s *source) likeness(from netip.AddrPort) int {
	switch {
	case from == s.signalled:
		return 2
	case from.Addr() == s.signalled.Addr() || from.Addr() == s.peer.Host: // the latter is the outside of a NAT
		return 1
	}
	return 0
}

// learn counts consecutive packets of a stranger, and says whether enough came. Those before
// that are not taken: a burst of one packet each from many sources must not be heard.
func (s *source) learn(from netip.AddrPort, ssrc uint32, seq uint16, now time.Duration) bool {
	switch {
	case from == s.candidate && ssrc == s.candidateSSRC && seq == s.candidateSeq+1:
		s.candidateRun++
	case s.candidateRun > 0 && now-s.candidateAt < moveTime && s.likeness(from) < s.likeness(s.candidate):
		return false // it must not interrupt the peer's
	default:
		s.candidate, s.candidateSSRC, s.candidateRun = from, ssrc, 1
	}
	s.candidateSeq, s.candidateAt = seq, now
	return s.candidateRun >= latchPackets
}

// lock takes packets from there alone; it is true.
func (s *source) lock(from netip.AddrPort, now time.Duration) bool {
	s.look(now)
	s.locked, s.previous, s.heard = from, netip.AddrPort{}, now
	s.peer.Heard = from.Addr()
	s.sure = s.sure || s.certain()
	s.aim()
	return true
}

// aim decides where our packets go.
func (s *source) aim() {
	s.to, s.also = s.signalled, netip.AddrPort{}
	if s.locked.IsValid() && s.locked != s.signalled {
		s.to = s.locked
		if reaches(s.locked.Addr(), s.signalled.Addr()) {
			s.also = s.signalled
		}
	}
	if !s.sure && (s.left <= 0 || !addresses.Plausible(s.signalled.Addr(), s.peer.Host)) {
		if s.also = (netip.AddrPort{}); s.to == s.signalled {
			s.to = netip.AddrPortFrom(netip.IPv4Unspecified(), 0)
		}
	}
}

// certain says whether the peer is where its SDP says, as far as can be seen: it signals from there, or
// media has come from there. Else an SDP could have anybody flooded.
func (s *source) certain() bool {
	host := s.signalled.Addr()
	return s.exact || !s.peer.Host.IsValid() || host == s.peer.Host || host == s.peer.Heard
}

// look counts how long the SDP has been believed without a sign of life. It is called now and then,
// and before anything changes.
func (s *source) look(now time.Duration) {
	if blind := !s.sure && s.left > 0 && s.signalled.IsValid(); blind && (s.to == s.signalled || s.also.IsValid()) {
		if s.left -= now - s.looked; s.left <= 0 {
			s.aim()
		}
	}
	s.looked = now
}

// reported takes note of RTCP, and says whether it is the peer's: from a host where that is, or may be.
func (s *source) reported(from netip.Addr) bool {
	if from == s.signalled.Addr() && !s.sure {
		if s.sure = true; !s.locked.IsValid() {
			s.peer.Heard = from
		}
		s.aim()
	}
	return from == s.locked.Addr() || from == s.signalled.Addr()
}

// target is where to send.
func (s *source) target() netip.AddrPort { return s.to }

// reaches says whether a peer that is heard from one address may be found at another, which it
// has signalled: not if that is valid in its own network only.
func reaches(heard, signalled netip.Addr) bool {
	return signalled.IsValid() && !signalled.IsUnspecified() && signalled.Unmap().Is4() == heard.Unmap().Is4() &&
		(!addresses.Private(signalled) || addresses.Private(heard))
}
