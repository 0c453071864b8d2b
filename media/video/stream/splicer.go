package stream

import (
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

// Splicer renumbers the packets of one input after the other, so that a receiver sees a single stream. Gaps and reordering within
// an input stay as they are. No two packets get the same sequence number, which SRTP relies on. The zero value is ready.
type Splicer struct {
	first          int64 // of the input
	sequenceShift  int64
	timestampShift uint32

	highest   int64 // of the output
	timestamp uint32
	at        time.Duration // when the frame with that timestamp began
}

// Switch continues the output with another input, from this packet on.
func (s *Splicer) Switch(first *video.Packet, now time.Duration) {
	s.first, s.sequenceShift = first.Sequence, s.highest+1-first.Sequence
	s.timestampShift = s.Timestamp(max(now, s.at+time.Millisecond)) - first.Timestamp
}

// Rewrite returns a packet of the input with the numbers of the output. It returns false for one from before the switch.
func (s *Splicer) Rewrite(p video.Packet, now time.Duration) (video.Packet, bool) {
	if p.Sequence < s.first {
		return p, false
	}
	p.Sequence += s.sequenceShift
	p.Timestamp += s.timestampShift
	if p.Sequence > s.highest {
		s.highest = p.Sequence
		if p.Timestamp != s.timestamp {
			s.timestamp, s.at = p.Timestamp, now
		}
	}
	return p, true
}

// Original returns the input's sequence number for one of the output.
func (s *Splicer) Original(sequence uint16) int64 {
	return Extend(s.highest, sequence) - s.sequenceShift
}

// Timestamp returns the output's timestamp for a frame that passes at a time.
func (s *Splicer) Timestamp(at time.Duration) uint32 {
	return s.timestamp + uint32((at-s.at).Milliseconds()*video.ClockRate/1000)
}
