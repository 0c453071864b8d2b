package session

import (
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/media/dtmf"
)

// Sender is a callee of a forked call, as far as its packets tell. Without an SSRC, Addr is the address in its SDP.
type Sender struct {
	Addr netip.AddrPort
	SSRC uint32
}

// Forget drops the peer and its buffered audio, so that the next Apply begins with another one. Do not tick the session in between.
// If the peer has sent from an address other than that in its SDP, Forget returns that sender and true.
func (s *Session) Forget() (Sender, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from := &s.source
	sender, learned := Sender{from.locked, from.peer.SSRC}, from.locked.IsValid() && from.locked != from.signalled
	from.signalled = netip.AddrPort{}
	s.unlatch()
	if s.encryption != nil {
		s.encryption.handshakeFrom = netip.AddrPort{}
	}
	return sender, learned
}

// Exclude names the senders that are neither heard nor sent anything, in place of those named before. The address in the peer's SDP
// is never excluded. The session keeps the slice.
func (s *Session) Exclude(senders []Sender) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from := &s.source
	from.excluded = senders
	if from.locked.IsValid() && from.excludes(from.locked, from.peer.SSRC) {
		s.unlatch()
	}
}

// unlatch forgets the source of the peer's packets, and all that has come from there. The lock is held.
func (s *Session) unlatch() {
	from := &s.source
	from.locked, from.previous, from.candidateRun = netip.AddrPort{}, netip.AddrPort{}, 0
	from.peer = Peer{Host: from.peer.Host, ConsentTimeout: from.peer.ConsentTimeout}
	from.sure = from.certain()
	from.updateTargets()
	if s.decode.buffer != nil {
		s.decode.buffer.Reset()
	}
	s.decode.known, s.decode.comfort, s.digits, s.events = false, comfort{}, digitQueue{}, dtmf.Receiver{}
	s.tones = tones{search: s.tones.search}
	if !s.closed {
		s.updateDemux()
	}
}

// excludes reports whether a packet is from an excluded sender. One that is known by its SDP may send from any port of that host,
// unless the peer may be there too. One that is known by its stream may share its port with the peer, as some gateways do.
func (s *source) excludes(from netip.AddrPort, ssrc uint32) bool {
	return from != s.signalled && slices.ContainsFunc(s.excluded, func(x Sender) bool {
		if x.SSRC != 0 {
			return x == Sender{from, ssrc}
		}
		return x.Addr == from || x.Addr.Addr() == from.Addr() && s.plausibility(from) == 0
	})
}
