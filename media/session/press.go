package session

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
)

// Outbound DTMF: the digits that the other party of a call has pressed.

const (
	// digitTime is a digit's duration, and digitLevel its level in dBm0.
	digitTime, digitLevel = 100 * time.Millisecond, -10
	// digitPause is the number of audio frames between two digits.
	digitPause = 4
)

// outgoingDigits holds the queued digits and the one being sent.
type outgoingDigits struct {
	waiting []dtmf.Digit
	now     *dtmf.Sender // nil: none
	pause   int          // frames until the next one
}

// Press queues a digit as a telephone event, which replaces the audio. It returns false if events were not negotiated, or the queue is
// full.
func (s *Session) Press(d dtmf.Digit) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.agreed.DTMF == 0 || len(s.outgoingDigits.waiting) == maxDigits || !d.Valid() {
		return false
	}
	s.interrupt()
	s.outgoingDigits.waiting = append(s.outgoingDigits.waiting, d)
	return true
}

// sendDigit sends the next DTMF packet. It returns false if there is none, and audio should be sent.
func (s *Session) sendDigit(by *Traffic) bool {
	p, e := &s.outgoingDigits, &s.encode
	if p.now == nil {
		if b := s.decode.bridge; b != nil && b.player.send(s, by) {
			p.pause = digitPause
			return true
		}
		if p.pause > 0 {
			p.pause--
		}
		if p.pause > 0 || len(p.waiting) == 0 {
			return false
		}
		clock := cmp.Or(s.agreed.DTMFClock, s.agreed.Format.ClockRate)
		p.now, _ = dtmf.NewSender(p.waiting[0], e.header.Timestamp, uint32(clock)*uint32(digitTime/FrameTime)/50, uint32(clock)/50,
			digitLevel) // Press has validated the digit
		p.waiting = p.waiting[1:]
	}
	timestamp, marker, more := p.now.Next(by.room())
	if !more {
		p.now, p.pause = nil, digitPause
		return false
	}
	s.putEvent(timestamp, marker, by)
	e.pause(uint32(s.agreed.Format.ClockRate / 50))
	return true
}

// putEvent sends the telephone event in the output buffer as a session's next packet. The lock is held.
func (s *Session) putEvent(timestamp uint32, marker bool, by *Traffic) {
	e := &s.encode
	audio := e.header
	e.header.PayloadType, e.header.Timestamp, e.header.Marker = s.agreed.DTMF, timestamp, marker
	s.putAfter(0, dtmf.PayloadSize, by)
	e.header = audio
	e.header.SequenceNumber++
}
