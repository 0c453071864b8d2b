package mixer

import "github.com/conclave-voice/conclave/internal/fault"

// Talks aside: a port that one other alone hears. Its voice is never a part of the mix, nor of what is recorded.

// aside is who hears a port, as of the last tick.
type aside struct {
	one bool  // one alone does
	to  *Port // that one; nil: it is at another node
	bus Bus   // else the listeners of this mix do
}

// redirect says whether the port is about to be heard by others than before. First it falls silent, so that they do not
// hear the end of what was not for them.
func (p *Port) redirect() bool {
	want := aside{p.mode.Aside, p.mode.To, p.mode.Into}
	if p.input.aside != want && p.input.gain != 0 {
		return true
	}
	p.input.aside = want
	return false
}

// ear is what a port's voice is added to: a mix, or what one other hears besides.
func (m *Mixer) ear(p *Port, sum []int32) []int32 {
	switch to, bus := p.input.aside.to, p.input.aside.bus; {
	case !p.input.aside.one && bus != Main && bus != Everywhere:
		return m.submixes[bus].sum
	case !p.input.aside.one || fault.Planted(fault.AsideHeard):
		return sum
	case to == nil:
		return m.wide[:len(sum)] // nobody listens to it
	default:
		out := &to.output
		if out.told != m.tick {
			out.told, out.beside = m.tick, m.scratch.Wide(len(sum))
			clear(out.beside)
		}
		return out.beside
	}
}

// isTold says whether somebody talks to the port alone in this tick.
func (m *Mixer) isTold(p *Port) bool { return p.mode.Hears && p.output.told == m.tick }

// forsake has nobody talk to a port that is taken out: another mixer may have it next. The lock is held.
func (m *Mixer) forsake(gone *Port) {
	for _, p := range m.ports {
		p.locked(func(p *Port) {
			if p.mode.To == gone {
				p.mode.To = nil
			}
			if p.input.aside.to == gone {
				p.input.aside.to = nil
			}
		})
	}
}
