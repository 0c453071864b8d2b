package crowd

import (
	"time"

	"github.com/conclave-voice/conclave/media/uring"
)

// speaker sends the audio of all calls in turn, batching packets into one system call where possible.
type speaker struct {
	ring *uring.Ring // nil: each packet is sent at once
}

// sendBatch is the maximum number of packets per system call.
const sendBatch = 64

func newSpeaker() *speaker {
	if uring.Probe() != nil {
		return &speaker{} // io_uring is forbidden, or the kernel is old
	}
	ring, err := uring.New(sendBatch)
	if err != nil {
		return &speaker{}
	}
	return &speaker{ring}
}

// speak sends a packet, and reports whether the call is still active.
func (s *speaker) speak(l *callAudio) bool {
	to, event, wanted := l.call.Wants()
	if !wanted && !l.call.Holds() { // a holding phone may send music, which nobody must hear
		return l.call.Over().IsZero()
	}
	now := time.Now()
	if to != l.to {
		if l.to.IsValid() {
			l.caller.moved(now, to.Addr())
		}
		l.to = to
		l.audio.aim(to)
	}
	if keys := l.caller.keys.Swap(nil); keys != nil {
		_ = l.voice.Press(*keys) // Caller.Press requires valid digits
	}
	pressing := l.voice.Pressing()
	speaks, _, _ := l.caller.turnAt(now)
	l.voice.Mute(pressing || !speaks)
	l.packet = l.voice.Next(l.packet[:0], event)
	if pressing && !l.voice.Pressing() {
		l.caller.keyed(now)
	}
	s.send(l)
	return true
}

// send sends a call's packet by the next flush. It must not change until then.
func (s *speaker) send(l *callAudio) {
	switch {
	case s.ring == nil:
		l.audio.send(l.packet)
	case !s.ring.Send(0, int(l.audio.descriptor), l.packet, &l.audio.to, l.audio.toSize): // it is full
		s.flush()
		s.send(l)
	}
}

// flush sends the queued packets, without retries.
func (s *speaker) flush() {
	if s.ring == nil {
		return
	}
	if _, _, err := s.ring.Submit(); err != nil {
		s.close()
	}
}

// close turns batching off.
func (s *speaker) close() {
	if s.ring != nil {
		_ = s.ring.Close()
		s.ring = nil
	}
}
