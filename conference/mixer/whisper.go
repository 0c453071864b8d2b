package mixer

import "github.com/conclave-voice/conclave/internal/fault"

// Whisper: a port that only one other port hears. Its audio is never in the mix or in a recording.

// whisper is a port's audience as of the last tick.
type whisper struct {
	one bool  // there is a single listener
	to  *Port // that listener; nil: at another node
	bus Bus   // otherwise, the listeners of this mix
}

// redirect reports whether the port's audience is about to change. The port falls silent first, so that the new audience does not hear the
// tail of earlier speech.
func (p *Port) redirect() bool {
	want := whisper{p.mode.Whisper, p.mode.To, p.mode.Into}
	if p.input.whisper != want && p.input.gain != 0 {
		return true
	}
	p.input.whisper = want
	return false
}

// destination returns the buffer to which a port's audio is added: a mix, or one listener's whispers.
func (m *Mixer) destination(p *Port, sum []int32) []int32 {
	switch to, bus := p.input.whisper.to, p.input.whisper.bus; {
	case !p.input.whisper.one && bus != Main && bus != Everywhere:
		return m.submixes[bus].sum
	case !p.input.whisper.one || fault.Planted(fault.WhisperHeard):
		return sum
	case to == nil:
		return m.wide[:len(sum)] // nobody listens to it
	default:
		out := &to.output
		if out.whisperTick != m.tick {
			out.whisperTick, out.whispers = m.tick, m.scratch.Wide(len(sum))
			clear(out.whispers)
		}
		return out.whispers
	}
}

// hearsWhisper reports whether somebody whispers to the port in this tick.
func (m *Mixer) hearsWhisper(p *Port) bool { return p.mode.Hears && p.output.whisperTick == m.tick }

// endWhispersTo ends the whispers to a removed port, because another mixer may have it next. The lock is held.
func (m *Mixer) endWhispersTo(gone *Port) {
	for _, p := range m.ports {
		p.locked(func(p *Port) {
			if p.mode.To == gone {
				p.mode.To = nil
			}
			if p.input.whisper.to == gone {
				p.input.whisper.to = nil
			}
		})
	}
}
