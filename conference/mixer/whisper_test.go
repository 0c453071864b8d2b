package mixer

import "testing"

// A whisper reaches its listener at any sample rate, and is in no recording.
func TestWhisper(t *testing.T) {
	l := newLab(t, nil)
	coach := l.join("PCMU", 400, talk)
	coached := l.join("PCMU", 700, talk)
	other := l.join("G722", 1100, talk)
	settle := func(of, to *caller, private bool) {
		of.port.SetMode(Mode{Speaks: true, Hears: true, Whisper: true, To: to.port, Private: private})
	}
	settle(coach, coached, false)
	l.settle()
	tap := &listener{voices: map[*Port]*caller{}}
	l.mixer.SetTap(tap)
	l.run(50)
	coach.hears(t, "the coach", l, 700, 1100)
	coached.hears(t, "the coached one", l, 400, 1100)
	other.hears(t, "the other one", l, 700)
	tap.mix.hears(t, "the recording", l, 700, 1100)
	l.mixer.SetTap(nil)

	settle(coach, coached, true)
	settle(coached, coach, true)
	l.settle()
	l.run(50)
	coach.hears(t, "one in private", l, 700)
	coached.hears(t, "the other one in private", l, 400)
	other.hears(t, "the one outside", l)

	for _, c := range []*caller{coach, coached} {
		c.port.SetMode(talk)
	}
	l.settle()
	l.run(50)
	coach.hears(t, "one who is back", l, 700, 1100)
	other.hears(t, "one to whom they are back", l, 400, 700)
}

// Nobody overhears a whisper whose listener has left or is not here.
func TestWhisperWithoutListenerIsUnheard(t *testing.T) {
	l := newLab(t, nil)
	a, b, c := l.join("PCMU", 400, talk), l.join("PCMU", 700, talk), l.join("PCMU", 1100, talk)
	a.port.SetMode(Mode{Speaks: true, Hears: true, Whisper: true, To: b.port})
	l.settle()
	l.mixer.Remove(b.port)
	l.callers = []*caller{a, c}
	l.settle()
	l.run(50)
	a.hears(t, "the one who talks", l, 1100)
	c.hears(t, "the one who is left", l)
}
