package mixer

import (
	"slices"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/warm"
)

// each calls do for every port. If do panics, that port is removed and the others continue. The mixer's lock is held.
func (m *Mixer) each(do func(*Port)) {
	for m.at = 0; m.at < len(m.ports); {
		if contain.Do("port", m.config.Logger, func() error { m.rest(do); return nil }) != nil {
			m.expel(m.ports[m.at])
		}
	}
}

// eachLocked is each with the port's lock held, for state that the tick does not own.
func (m *Mixer) eachLocked(do func(*Port)) {
	m.each(func(p *Port) {
		warm.UseBefore(m.trail, p, &p.name)
		p.locked(do)
	})
}

// rest calls do for the remaining ports.
func (m *Mixer) rest(do func(*Port)) {
	for ; m.at < len(m.ports); m.at++ {
		do(m.ports[m.at])
	}
}

// locked calls do under the port's lock, and unlocks even if do panics.
func (p *Port) locked(do func(*Port)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do(p)
}

// expel removes a port whose audio has failed, and notifies its call. The lock is held.
func (m *Mixer) expel(p *Port) {
	m.settleTalk(p, false)
	m.ports, m.may, m.heard = without(m.ports, p), without(m.may, p), without(m.heard, p)
	for s := range m.active {
		s.may, s.heard = without(s.may, p), without(s.heard, p)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.emit(Event{Kind: EventFailed})
}

func without(ports []*Port, p *Port) []*Port {
	return slices.DeleteFunc(ports, func(x *Port) bool { return x == p })
}
