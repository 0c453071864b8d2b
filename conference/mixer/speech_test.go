package mixer

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/session"
)

// speechLog is a SpeechTap that keeps what it gets.
type speechLog struct{ caller }

func (s *speechLog) Speech(frame []int16) { s.heard = append(s.heard, frame...) }

func TestOnlyOpenSpeechIsTapped(t *testing.T) {
	l := newLab(t, nil)
	a, b := l.join("PCMU", 400, talk), l.join("G722", 700, talk)
	l.settle()
	var log speechLog
	log.format.SampleRate, log.heard = SpeechRate, make([]int16, 0, 4*SpeechRate)
	remove := a.port.AddSpeechTap(&log)
	for name, private := range map[string]Mode{
		"muted":      {Hears: true},
		"on hold":    {},
		"waiting":    {Music: true},
		"coaching":   {Speaks: true, Hears: true, Whisper: true, To: b.port},
		"in private": {Speaks: true, Hears: true, Whisper: true, Private: true},
	} {
		a.port.SetMode(talk)
		l.run(50)
		log.hears(t, "the tap", l, 400)
		log.heard = log.heard[:0]
		a.port.SetMode(private)
		l.run(5)
		if len(log.heard) > 0 {
			t.Errorf("%s: the tap has got %d samples", name, len(log.heard))
		}
	}

	a.port.SetMode(talk)
	l.run(5)
	now := time.Duration(l.ticks) * session.FrameTime
	if n := testing.AllocsPerRun(100, func() { l.mixer.Tick(now, l.by); l.by.Flush() }); n != 0 {
		t.Errorf("%v allocations a tick", n)
	}
	remove()
	log.heard = nil
	l.mixer.Tick(now, l.by)
	if len(log.heard) > 0 {
		t.Error("a removed tap is called")
	}
}

func TestSoloMixerTapsAllSpeech(t *testing.T) {
	l := newLabOf(t, Config{Solo: true})
	a := l.join("PCMU", 400, Mode{})
	var log speechLog
	log.format.SampleRate = SpeechRate
	l.settle()
	a.port.AddSpeechTap(&log)
	l.run(50)
	log.hears(t, "the tap", l, 400)
}
