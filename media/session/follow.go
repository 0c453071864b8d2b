package session

import "time"

// An answer may list several codecs, and the peer may send any of them. A session has one sample rate, so it follows the peer: it
// then sends that codec too, which the answer allows.

// followInterval is the least time between two changes. It keeps a late packet from undoing one, and bounds their cost.
const followInterval = 200 * time.Millisecond

// follow changes to the codec that a payload type of the answer names, and reports whether it has. The lock is held.
func (s *Session) follow(payloadType uint8, now time.Duration) bool {
	if now < s.followAt {
		return false
	}
	s.followAt = now + followInterval
	m, _ := s.agreed.Following(payloadType)
	s.interrupt()
	if s.changeFormat(m) != nil {
		return false
	}
	s.packetize(m)
	s.agreed = m
	s.decode.bridge.negotiated()
	return true
}
