package mixer

import "slices"

// Talk reports that a port has become an active speaker, or has stopped being one.
type Talk struct {
	Port    *Port
	Talking bool
	Level   float32 // recent speech level in dBFS
}

// Talking returns the active speakers, in the order in which their ports were added. A speaker is active after 60 ms of speech,
// and until half a second after it.
func (m *Mixer) Talking() []Talk {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.detectSpeakers()
	var list []Talk
	for _, p := range m.ports {
		if p.turn.talking {
			list = append(list, Talk{p, true, p.turn.score})
		}
	}
	return list
}

// Watch sends changes of active speakers to c, from the next tick until stop is called. The tick cannot block: if c is full, the
// change is lost and dropped is called in the tick.
func (m *Mixer) Watch(c chan<- Talk, dropped func()) (stop func()) {
	w := &watcher{c, dropped}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.watchers = append(m.watchers, w)
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.watchers = slices.DeleteFunc(m.watchers, func(x *watcher) bool { return x == w })
	}
}

// watcher receives changes of active speakers.
type watcher struct {
	c       chan<- Talk
	dropped func()
}

// settleTalk notifies the watchers if the port has started or stopped talking.
func (m *Mixer) settleTalk(p *Port, talking bool) {
	if p.turn.talking == talking {
		return
	}
	p.turn.talking = talking
	for _, w := range m.watchers {
		select {
		case w.c <- Talk{p, talking, p.turn.score}:
		default:
			w.dropped()
		}
	}
}
