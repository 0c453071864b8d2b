package mixer

import "testing"

// bomb is a sound that can be prepared, but panics when played.
type bomb struct{ prepared bool }

func (b *bomb) PCM(rate int) []int16 {
	if b.prepared {
		panic("planted")
	}
	b.prepared = true
	return make([]int16, rate)
}

// ended drains a port's events, and reports whether the last one is its removal.
func ended(p *Port) bool {
	failed := false
	for e, more := p.Next(); more; e, more = p.Next() {
		failed = e.Kind == EventFailed
	}
	return failed
}

// A panic in one caller's input or output removes that caller. The others keep hearing each other, even in that tick.
func TestAPortThatPanicsLeavesAlone(t *testing.T) {
	for part, plant := range map[string]func(p *Port){
		"receive": func(p *Port) { p.media = nil },
		"give":    func(p *Port) { p.Play(1, &bomb{}) },
	} {
		t.Run(part, func(t *testing.T) {
			l := newLab(t, nil)
			a, victim, b := l.join("G722", 400, talk), l.join("PCMU", 1100, talk), l.join("G722", 700, talk)
			l.settle()
			plant(victim.port)
			l.callers = []*caller{a, b}
			l.run(50)
			if !ended(victim.port) || ended(a.port) || ended(b.port) || l.mixer.Len() != 2 {
				t.Errorf("%d ports are left", l.mixer.Len())
			}
			if len(a.heard) != 50*320 { // a tick without a packet ends the test: see listen
				t.Errorf("a has heard %d samples", len(a.heard))
			}
			a.heard, b.heard = a.heard[25*320:], b.heard[25*320:] // the victim fades out of buffers and filters
			l.callers = append(l.callers, victim)
			a.hears(t, "a", l, 700)
			b.hears(t, "b", l, 400)
			victim.port.SetMode(talk) // its lock is free
			l.mixer.Remove(victim.port)
		})
	}
}

// A full event queue does not hide the port's removal.
func TestExpelledPortReportsFailure(t *testing.T) {
	l := newLab(t, nil)
	c := l.join("PCMU", 0, talk)
	for range maxEvents + 1 {
		c.port.Play(1)
	}
	c.port.media = nil
	l.tick()
	if !ended(c.port) {
		t.Error("its call does not know")
	}
}

// A panic in the mix itself removes all ports, including those added later.
func TestAMixThatPanicsEndsOnce(t *testing.T) {
	l := newLab(t, nil)
	a, b := l.join("PCMU", 400, talk), l.join("PCMU", 700, talk)
	l.mixer.Announce(&bomb{})
	l.tick()
	l.tick()
	if late := l.join("PCMU", 0, talk); !ended(a.port) || !ended(b.port) || !ended(late.port) || l.mixer.Len() != 0 {
		t.Errorf("%d ports are left", l.mixer.Len())
	}
}

// brokenTap panics, as a recording might.
type brokenTap struct{ lost int }

func (*brokenTap) Voice(*Port, int, []int16) { panic("planted") }
func (*brokenTap) Frame(int, []int16)        {}
func (b *brokenTap) Lost()                   { b.lost++ }

func TestATapThatPanicsIsLeftOut(t *testing.T) {
	l := newLab(t, nil)
	a, b := l.join("PCMU", 400, talk), l.join("PCMU", 700, talk)
	l.settle()
	tap := &brokenTap{}
	l.mixer.SetTap(tap)
	l.run(50)
	a.hears(t, "a", l, 700)
	b.hears(t, "b", l, 400)
	if tap.lost != 1 {
		t.Errorf("it was told %d times", tap.lost)
	}
}
