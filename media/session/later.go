package session

import (
	"time"

	"github.com/conclave-voice/conclave/media/sockets"
)

// A frame of 20 ms may end in the middle of a packet, as with packets of 30 ms. Sent when they
// are full, these would leave 20 and 40 ms apart, which the peer takes for jitter. So some wait
// for a part of the tick. They are few, and a timer sends them.

// directly sends each datagram at once. It may be used by all.
var directly = &Traffic{}

// later is a packet that waits for its time between two ticks.
type later struct {
	timer *time.Timer
	data  []byte // empty: none waits
}

// evenly is how many samples of the next packet there are at most when one is full: so long
// after the end of its audio packets leave, if that is not always the same. 0: it is.
func evenly(perPacket, frame int) int {
	if perPacket < frame || perPacket%frame == 0 {
		return 0
	}
	a, b := frame, perPacket
	for b != 0 {
		a, b = b, a%b
	}
	return frame - a
}

// wait is how much later than the tick a packet leaves after which samples of the next are pending.
func (e *encoding) wait(rate int) time.Duration {
	if e.rest == 0 {
		return 0
	}
	return time.Duration(max(0, e.rest-e.pack.pending)) * time.Second / time.Duration(rate)
}

// pace is the same for a packet that is relayed in a tick. It has come at any time since the tick
// before; so it is the last one that tells when this is due.
func (e *encoding) pace(now, length time.Duration) time.Duration {
	if e.rest == 0 {
		return 0
	}
	if e.due += length; e.due < now || e.due >= now+FrameTime {
		e.due = now
	}
	return e.due - now
}

// postpone has a datagram leave after a time that is less than a tick.
func (s *Session) postpone(b []byte, wait time.Duration) {
	if s.later == nil {
		s.later = &later{data: make([]byte, 0, sockets.MaxSent)}
		s.later.timer = time.AfterFunc(wait, s.sendLater)
	} else {
		s.later.timer.Reset(wait)
	}
	s.later.data = append(s.later.data[:0], b...)
}

// sendLater is what the timer does.
func (s *Session) sendLater() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.sendWaiting()
	}
}

func (s *Session) sendWaiting() {
	if len(s.later.data) > 0 {
		s.sendOff(s.later.data, directly)
		s.later.data = s.later.data[:0]
	}
}
