package crowd

import (
	"time"

	"github.com/conclave-voice/conclave/media/uring"
)

// speaker speaks for all lines, one after the other. Where the machine can do it, the
// packets of many leave in one system call.
type speaker struct {
	ring *uring.Ring // nil: each packet is sent at once
}

// batched is how many packets leave at once at most.
const batched = 64

func newSpeaker() *speaker {
	if uring.Probe() != nil {
		return &speaker{} // it is forbidden here, or this is an old kernel
	}
	ring, err := uring.New(batched)
	if err != nil {
		return &speaker{}
	}
	return &speaker{ring}
}

// speak sends a packet, and says whether the call goes on.
func (s *speaker) speak(l *line) bool {
	to, event, wanted := l.call.Wants()
	if !wanted && !l.call.Holds() { // a telephone that holds may send music, which nobody must hear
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
		_ = l.voice.Press(*keys) // Caller.Press wants valid ones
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

// send sends a line's packet, at the next flush at the latest; until then it stays as it is.
func (s *speaker) send(l *line) {
	switch {
	case s.ring == nil:
		l.audio.send(l.packet)
	case !s.ring.Send(0, int(l.audio.descriptor), l.packet, &l.audio.to, l.audio.toSize): // it is full
		s.flush()
		s.send(l)
	}
}

// flush sends what waits. Lost audio is lost.
func (s *speaker) flush() {
	if s.ring == nil {
		return
	}
	if _, _, err := s.ring.Submit(); err != nil {
		s.close()
	}
}

// close has each packet sent at once from now on.
func (s *speaker) close() {
	if s.ring != nil {
		_ = s.ring.Close()
		s.ring = nil
	}
}
