package mixer

import (
	"math"
	"testing"
	"time"
)

func inGroup(n uint8) Mode { return Mode{Speaks: true, Hears: true, Into: Group(n), From: Group(n)} }

func TestBreakoutRoomsHearOnlyThemselves(t *testing.T) {
	l := newLab(t, nil)
	host, main := l.join("PCMU", 400, talk), l.join("G722", 700, talk)
	a, b := l.join("PCMU", 1100, inGroup(1)), l.join("G722", 1500, inGroup(1))
	c, quiet := l.join("PCMA", 1900, inGroup(50)), l.join("PCMA", 0, Mode{Hears: true, From: Group(50)})
	tap := &listener{voices: map[*Port]*caller{}}
	l.settle()
	l.mixer.SetTap(tap)
	l.run(50)
	host.hears(t, "the host", l, 700)
	a.hears(t, "a", l, 1500)
	b.hears(t, "b", l, 1100)
	c.hears(t, "c", l)
	quiet.hears(t, "the listener", l, 1900)
	tap.mix.hears(t, "the recording", l, 400, 700)
	if len(tap.voices) != 2 {
		t.Errorf("the recording has %d tracks", len(tap.voices))
	}
	l.mixer.SetTap(nil)

	host.port.SetMode(Mode{Speaks: true, Hears: true, Into: Everywhere, From: Group(1)})
	l.settle()
	l.run(50)
	host.hears(t, "the broadcasting host", l, 1100, 1500)
	main.hears(t, "the main room", l, 400)
	a.hears(t, "a", l, 400, 1500)
	quiet.hears(t, "the listener", l, 400, 1900)

	for _, who := range []*caller{host, a, b, c, quiet} {
		who.port.SetMode(talk)
	}
	l.run(idle)
	l.settle()
	l.run(50)
	main.hears(t, "after the recall", l, 400, 1100, 1500, 1900)
	if len(l.mixer.submixes) > 0 {
		t.Errorf("%d submixes remain", len(l.mixer.submixes))
	}
}

func TestAnnouncementsReachTheirRooms(t *testing.T) {
	l := newLab(t, nil)
	main, one := l.join("PCMU", 0, talk), l.join("PCMU", 0, inGroup(1))
	channel := l.join("PCMU", 0, Mode{Hears: true, From: Channel(0)})
	l.settle()
	l.mixer.AnnounceTo(Main, newTone(400, time.Second))
	l.mixer.AnnounceTo(Group(1), newTone(700, time.Second))
	l.mixer.Announce(newTone(1100, time.Second))
	l.run(100)
	for who, want := range map[*caller][3]float64{main: {2000, 0, 2000}, one: {0, 2000, 2000}, channel: {2000, 0, 2000}} {
		for i, freq := range []float64{400, 700, 1100} {
			if level := who.level(freq); math.Abs(level-want[i]) > 200 {
				t.Errorf("%+v hears %v Hz at %.0f, want %v", who.port.mode, freq, level, want[i])
			}
		}
	}
}

func TestInterpreterIsHeardOverASoftFloor(t *testing.T) {
	l := newLab(t, nil)
	spanish := Mode{Speaks: true, Hears: true, From: Channel(0)}
	floor, asks := l.join("G722", 400, talk), l.join("PCMU", 700, spanish)
	interpreter := l.join("PCMU", 1100, Mode{Speaks: true, Hears: true, Into: Channel(0)})
	listens, french := l.join("G722", 0, spanish), l.join("PCMU", 0, Mode{Hears: true, From: Channel(1)})
	tap, outlet := &listener{voices: map[*Port]*caller{}}, l.mixer.Outlet(Channel(0))
	l.settle()
	l.mixer.SetTap(tap)
	l.run(50)
	const full, soft = 4000, 4000 * floorGain / unity
	for who, want := range map[*caller][3]float64{
		floor: {0, full, 0}, interpreter: {full, full, 0}, french: {full, full, 0}, &tap.mix: {full, full, 0},
		asks: {soft, 0, full}, listens: {soft, soft, full}, tap.voices[outlet]: {soft, soft, full}, tap.voices[asks.port]: {0, full, 0},
	} {
		for i, freq := range []float64{400, 700, 1100} {
			if level := who.level(freq); math.Abs(level-want[i]) > 30+want[i]/10 {
				t.Errorf("who should hear %v hears %v Hz at %.0f", want, freq, level)
			}
		}
	}

	interpreter.freq = 0
	l.run(floorHold + 25)
	l.settle()
	l.run(50)
	listens.hears(t, "a listener, while the interpreter is silent", l, 400, 700)
	asks.hears(t, "a speaker, while the interpreter is silent", l, 400)
}

// The cost grows with the buses: their listeners share one encoding, and a tick allocates nothing.
func TestListenersOfASubmixShare(t *testing.T) {
	l := newLab(t, nil)
	l.join("PCMU", 400, Mode{Speaks: true, Hears: true, Into: Everywhere})
	l.join("PCMU", 700, inGroup(1))
	l.join("PCMU", 1100, Mode{Speaks: true, Hears: true, Into: Channel(0)})
	var listeners []*caller
	for i := range 10 {
		listeners = append(listeners, l.join("G722", 0, Mode{Hears: true, From: []Bus{Group(1), Channel(0)}[i%2]}))
	}
	l.run(50)
	for _, c := range listeners {
		if f := c.port.output.shares; f == nil || len(f.shared) != 1 {
			t.Errorf("a listener of bus %d has %+v", c.port.mode.From, f)
		}
	}
	if n := testing.AllocsPerRun(100, func() { l.mixer.Tick(l.now(), l.by); l.by.Flush() }); n != 0 {
		t.Errorf("%v allocations a tick", n)
	}
}
