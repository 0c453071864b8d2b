package session

import (
	"encoding/binary"
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
)

// A listener knows the packets of a key press by their common timestamp (RFC 4733 section 2.5.1). The splice cannot give them that: the
// events may have another SSRC than the audio, and our own packets may come between them. So each press gets its timestamp once, and
// events never change the splice's.

// pressID identifies a key press among those of all sessions. It is random.
type pressID uint32

// relayedKey is the last key press that was relayed to a session's peer.
type relayedKey struct {
	press        pressID
	ended        bool
	theirs, ours uint32 // the timestamp of its beginning
	segment, end uint32 // ours, of the last packet and at the end of its duration
}

// relayEvent is relay for a telephone event. The lock is held.
func (s *Session) relayEvent(h relayed, payload []byte, now time.Duration, by *Traffic) {
	e, k := &s.encode, &s.encode.key
	spliced := e.splice.known && e.splice.ssrc == h.SSRC
	begins, ends := h.press != k.press, payload[1]&eventEnd != 0
	if !begins && k.ended && !ends {
		return // after the end, it would look like another press
	}
	next := e.header
	number := h.SequenceNumber + e.splice.sequence
	if !spliced || int16(number-next.SequenceNumber) < 0 { // it has no number in our stream, or one that may have been used
		number = next.SequenceNumber
		e.splice.sequence++ // the audio makes room
	}
	if s.encrypted() && e.splice.known {
		e.splice.claim(number, next.SequenceNumber) // it is unused
	}
	if begins {
		start := s.startOfKey(h, spliced, now)
		*k = relayedKey{press: h.press, theirs: h.Timestamp, ours: start, end: start}
	}
	// Some senders advance the timestamp with each packet. Only a new segment of a long press counts (section 2.5.1.3).
	segments := uint32(max(int32(h.Timestamp-k.theirs), 0)) / dtmf.MaxDuration
	duration := uint32(binary.BigEndian.Uint16(payload[2:])) * uint32(s.agreed.Format.ClockRate) / uint32(eventClock(&s.agreed))
	k.segment, k.ended = k.ours+segments*dtmf.MaxDuration, ends
	k.end = later(k.end, k.segment+max(duration, e.step))

	e.header.SequenceNumber = number
	copy(by.room(), payload)
	s.putEvent(k.segment, begins, by)
	e.header = next
	e.followRelayed(number, later(next.Timestamp, k.end), now)
}

// startOfKey returns our timestamp for a new press. That is its place in the spliced audio, if it has a plausible one, or else the present.
func (s *Session) startOfKey(h relayed, spliced bool, now time.Duration) uint32 {
	e := &s.encode
	start := e.header.Timestamp
	if e.relayed.next == e.header.SequenceNumber { // our clock has stood still since that packet
		idle := min(max(now-e.relayed.at-FrameTime, 0), maxPause)
		start += uint32(idle * time.Duration(s.agreed.Format.ClockRate) / time.Second)
	}
	if inAudio := h.Timestamp + e.splice.timestamp; spliced && near(inAudio, start) {
		start = inAudio
	}
	if e.key.press != 0 && near(start, e.key.end) { // presses must not overlap, or share a timestamp
		start = later(start, e.key.end)
	}
	return start
}

func later(a, b uint32) uint32 {
	if int32(b-a) > 0 {
		return b
	}
	return a
}

// near reports whether two timestamps are at most one segment of an event apart.
func near(a, b uint32) bool { return min(a-b, b-a) <= dtmf.MaxDuration }
