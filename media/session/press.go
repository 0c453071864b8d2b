package session

import (
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
)

// Keys that the peer is to hear: those that the other telephone of a call has pressed.

const (
	// keyTime is how long a key is pressed, and keyLevel how loud it would be as a tone, in dBm0.
	keyTime, keyLevel = 100 * time.Millisecond, -10
	// keyPause is how many frames of audio are between two keys.
	keyPause = 4
)

// pressing are keys that wait to be sent, and the one that is.
type pressing struct {
	waiting []dtmf.Digit
	now     *dtmf.Sender // nil: none
	pause   int          // frames until the next one
}

// Press has a key sent as a telephone event, in place of the audio. It is false if the peer has not agreed to
// those, or if too many keys wait.
func (s *Session) Press(d dtmf.Digit) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.agreed.DTMF == 0 || len(s.pressing.waiting) == maxDigits || !d.Valid() {
		return false
	}
	s.interrupt()
	s.pressing.waiting = append(s.pressing.waiting, d)
	return true
}

// sendKey sends the next packet of a key; false: there is none, and it is the turn of the audio.
func (s *Session) sendKey(by *Traffic) bool {
	p, e := &s.pressing, &s.encode
	if p.now == nil {
		if p.pause > 0 {
			p.pause--
		}
		if p.pause > 0 || len(p.waiting) == 0 {
			return false
		}
		clock := s.agreed.DTMFClock
		if clock == 0 {
			clock = s.agreed.Format.ClockRate
		}
		p.now, _ = dtmf.NewSender(p.waiting[0], e.header.Timestamp, uint32(clock)*uint32(keyTime/FrameTime)/50, uint32(clock)/50, keyLevel) // Press takes no other
		p.waiting = p.waiting[1:]
	}
	timestamp, marker, more := p.now.Next(by.room())
	if !more {
		p.now, p.pause = nil, keyPause
		return false
	}
	audio := e.header
	e.header.PayloadType, e.header.Timestamp, e.header.Marker = s.agreed.DTMF, timestamp, marker
	s.putAfter(0, dtmf.PayloadSize, by)
	e.header = audio
	e.header.SequenceNumber++
	e.pause(uint32(s.agreed.Format.ClockRate / 50))
	return true
}
