package session

import (
	"time"

	"github.com/conclave-voice/conclave/media/sockets"
)

// A 20 ms frame may end in mid-packet, as with 30 ms packets. Sent as soon as they are full, these would leave 20 and 40 ms apart, which
// the peer sees as jitter. So a timer sends a few of them between ticks.

// directly sends each datagram at once. It is safe for concurrent use.
var directly = &Traffic{}

// delayedPacket is a packet that is due between two ticks.
type delayedPacket struct {
	timer *time.Timer
	data  []byte // empty: none
}

// pacingSamples returns the most samples that can be left over when a packet is full. Packets are sent that long after their audio ends.
// It returns 0 if they need no pacing.
func pacingSamples(perPacket, frame int) int {
	if perPacket < frame || perPacket%frame == 0 {
		return 0
	}
	a, b := frame, perPacket
	for b != 0 {
		a, b = b, a%b
	}
	return frame - a
}

// wait returns a packet's delay after the tick, given the pending samples of the next one.
func (e *encoding) wait(rate int) time.Duration {
	if e.rest == 0 {
		return 0
	}
	return time.Duration(max(0, e.rest-e.pack.pending)) * time.Second / time.Duration(rate)
}

// pace is wait for a relayed packet. It arrived at any time since the last tick, so it is scheduled relative to the previous packet.
func (e *encoding) pace(now, length time.Duration) time.Duration {
	if e.rest == 0 {
		return 0
	}
	e.due += length
	if e.due < now || e.due >= now+FrameTime {
		e.due = now
	}
	return e.due - now
}

// postpone sends a datagram after a delay of less than a tick.
func (s *Session) postpone(b []byte, wait time.Duration) {
	if s.delayed == nil {
		s.delayed = &delayedPacket{data: make([]byte, 0, sockets.MaxSent)}
		s.delayed.timer = time.AfterFunc(wait, s.sendLater)
	} else {
		s.delayed.timer.Reset(wait)
	}
	s.delayed.data = append(s.delayed.data[:0], b...)
}

// sendLater is the timer's callback.
func (s *Session) sendLater() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.sendWaiting()
	}
}

func (s *Session) sendWaiting() {
	if len(s.delayed.data) > 0 {
		s.sendOff(s.delayed.data, directly)
		s.delayed.data = s.delayed.data[:0]
	}
}
