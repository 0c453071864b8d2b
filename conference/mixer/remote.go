package mixer

import (
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/voice"
)

// Each remote participant has a port that only speaks. It is in the mixer only while it has audio, so that a large conference costs no
// more than its active speakers.

// trailing is the number of ticks after its last sound in which a caller is still sent to other nodes: half a second.
const trailing = 25

// entrance queues ports to be added, so that adding one does not wait for a tick.
type entrance struct {
	mu      sync.Mutex
	waiting []*Port
}

// Expect returns the port of a remote participant, whose audio arrives over a media link. Call Forget when it must no longer be
// heard.
func (m *Mixer) Expect(hub *link.Hub, participant string, at *link.Link, mode Mode) *Port {
	p := &Port{name: participant, hear: unity, speak: unity, mode: mode, turn: silent()}
	var assigned sync.WaitGroup // the first packet may come before Expect has returned
	assigned.Add(1)
	p.remote = hub.Expect(participant, at, func() {
		assigned.Wait()
		m.entrance.add(p)
	})
	assigned.Done()
	p.remote.OnPassthrough(func(packet []byte, now time.Duration) {
		if wasIdle := p.party.push(packet, now); wasIdle {
			m.entrance.add(p)
		}
	})
	return p
}

// Forget permanently removes a port that Expect returned.
func (m *Mixer) Forget(p *Port) {
	p.remote.Close()
	m.entrance.forget(p)
	m.Remove(p)
	if packets := p.party.packets.Load(); packets != nil {
		packets.Close()
	}
}

func (e *entrance) add(p *Port) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !p.forgotten {
		e.waiting = append(e.waiting, p)
	}
}

func (e *entrance) forget(p *Port) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p.forgotten = true
	e.waiting = without(e.waiting, p)
}

// addPending adds the remote ports that have begun to speak, at the start of a tick. The lock is held.
func (m *Mixer) addPending() {
	m.entrance.mu.Lock()
	defer m.entrance.mu.Unlock()
	for _, p := range m.entrance.waiting {
		if !slices.Contains(m.ports, p) {
			p.turn, p.input.gain, p.input.ended = silent(), 0, false
			m.ports = append(m.ports, p)
		}
	}
	m.entrance.waiting = m.entrance.waiting[:0]
}

// removeSilentRemotes removes the remote ports that have fallen silent, at the end of a tick. The lock is held.
func (m *Mixer) removeSilentRemotes() {
	m.ports = slices.DeleteFunc(m.ports, func(p *Port) bool { return p.remote != nil && p.input.ended })
}

// takeRemote is take for a remote participant, whose node has measured its level.
func (p *Port) takeRemote(due time.Duration, lowDelay bool, scratch *session.Scratch) {
	p.in = scratch.Narrow(maxFrame)
	n, sound, heard := p.remote.Read(p.in, due, lowDelay)
	p.rate, p.input.ended = 50*n, n == 0
	p.input.may, p.input.concealed = p.mode.Speaks && n > 0, heard.Concealed
	p.input.activity = voice.Activity{Sound: sound, Voice: sound && heard.Voice, Level: heard.Level}
	p.input.aim = unity
}

// SetSpeaker also sends the caller's audio to other nodes. It must not change while the port is in a mixer.
func (p *Port) SetSpeaker(s *link.Speaker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.speaker = s
}

// sendToNodes sends the port's audio to other nodes, at its input rate and ramped to a gain. Silence is not sent.
func (p *Port) sendToNodes(sounds bool, to int, scratch *session.Scratch) {
	if p.speaker == nil {
		return
	}
	if !sounds || p.turn.quiet > trailing || p.party.exported {
		p.speaker.Pause()
		return
	}
	frame := p.in[:p.rate/50]
	if gain := fade(p.input.gain, to, p.rate); !gain.still() {
		loud := scratch.Narrow(len(frame))
		gain.scale(loud, frame)
		frame = loud
	}
	p.speaker.Say(frame, p.rate, link.FrameInfo{Level: p.input.activity.Level, Voice: p.input.activity.Voice, Concealed: p.input.concealed})
}
