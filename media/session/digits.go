package session

import (
	"math/rand/v2"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/dtmf"
)

func (s *Session) isEvent(h *rtp.Header) bool {
	return s.agreed.DTMF != 0 && h.PayloadType == s.agreed.DTMF
}

// takeEvent takes in a telephone event, and reports whether the Forwarder of a bridge must send it on.
func (s *Session) takeEvent(packet *rtp.Packet, now time.Duration) bool {
	s.skipEvent(packet)
	digit, role := s.readEvent(packet, now)
	if role == dtmf.Begins {
		s.pushDigit(digit, dtmf.ByEvent)
	}
	return isCurrent(role) && s.decode.bridge.takeEvent(packet, digit, now)
}

// skipEvent keeps the sequence number of an event from counting as lost audio.
func (s *Session) skipEvent(packet *rtp.Packet) {
	if packet.SSRC == s.decode.ssrc {
		s.decode.buffer.Skip(packet.SequenceNumber)
	}
}

// readEvent assigns an event to its key press.
func (s *Session) readEvent(packet *rtp.Packet, now time.Duration) (dtmf.Digit, dtmf.Role) {
	digit, role := s.events.Packet(&packet.Header, packet.Payload)
	if role == dtmf.Begins {
		s.press = pressID(rand.Uint32() | 1)
		s.tones.noteEvent(now)
	}
	return digit, role
}

// isCurrent reports whether an event belongs to the newest press. Only those are relayed: many listeners remember just one.
func isCurrent(role dtmf.Role) bool { return role == dtmf.Begins || role == dtmf.Continues }

func (s *Session) pushDigit(d dtmf.Digit, how dtmf.Method) {
	if !s.digits.push(d, how) {
		s.stats.DigitsDropped++
	}
}

// digitQueue is a bounded FIFO of digits: a peer that floods events loses some, and the call continues.
type digitQueue struct {
	ring        [maxDigits]dtmf.Digit
	tones       uint32 // a bit for each place of the ring
	first, held uint8
}

func (q *digitQueue) push(d dtmf.Digit, how dtmf.Method) bool {
	if q.held == maxDigits {
		return false
	}
	at := (q.first + q.held) % maxDigits
	q.ring[at] = d
	q.tones &^= 1 << at
	if how == dtmf.ByTone {
		q.tones |= 1 << at
	}
	q.held++
	return true
}

func (q *digitQueue) pop() (d dtmf.Digit, how dtmf.Method, ok bool) {
	if q.held == 0 {
		return 0, 0, false
	}
	d, how = q.ring[q.first], dtmf.ByEvent
	if q.tones>>q.first&1 == 1 {
		how = dtmf.ByTone
	}
	q.first = (q.first + 1) % maxDigits
	q.held--
	return d, how, true
}
