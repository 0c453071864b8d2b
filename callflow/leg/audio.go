package leg

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
)

// audio is the leg's port in a mixer. It turns the port's events into calls of the application.
type audio struct {
	leg     *Leg
	port    *mixer.Port
	own     *mixer.Mixer // of this leg alone; nil while a conference or another node has its audio
	keys    Digits
	shunned bool // Leg.Shunned has reported a fault
}

// Attach puts the telephone into a mixer of its own, in which it hears what is played to it.
func (l *Leg) Attach() {
	if l.audio.own != nil {
		return
	}
	l.audio.own = mixer.New(mixer.Config{Solo: true})
	l.audio.own.Add(l.Port())
	l.config.Media.Add(l.audio.own)
}

// Detach takes it out, so that a conference can have its audio, or another node. A mixer is large, and a
// call is in a conference for most of its time.
func (l *Leg) Detach() {
	if l.audio.own == nil {
		return
	}
	l.config.Media.Remove(l.audio.own)
	l.audio.own.Remove(l.audio.port)
	l.audio.own = nil
}

// Port is the telephone as a mixer has it.
func (l *Leg) Port() *mixer.Port {
	if l.audio.port == nil {
		l.audio.port = mixer.NewPort(l.media, l.Wake)
	}
	return l.audio.port
}

// Play has the telephone hear sounds, after those that it is to hear already. The application is told by
// their tag when it has.
func (l *Leg) Play(tag int, sounds ...mixer.Sound) { l.audio.port.Play(tag, sounds...) }

// Silence takes back what is still to be heard.
func (l *Leg) Silence() { l.audio.port.Stop() }

// Capture records what the telephone says, until StopCapture and no longer than limit.
func (l *Leg) Capture(limit time.Duration) { l.audio.port.Capture(limit) }

// StopCapture ends it; the application gets what there is.
func (l *Leg) StopCapture() { l.audio.port.StopCapture() }

// heard is what the application is to be told of the audio now; nil: nothing.
func (a *audio) heard() func() {
	l := a.leg
	if a.port == nil {
		return nil
	}
	e, more := a.port.Next()
	if !more {
		return nil
	}
	switch e.Kind {
	case mixer.EventFailed:
		return l.app.AudioFailed
	case mixer.EventPlayed:
		return func() { l.app.Played(e.Tag) }
	case mixer.EventCaptured:
		return func() { l.app.Captured(e.Captured, e.Rate) }
	}
	how := ByEvent
	if e.InBand {
		how = ByTone
	}
	return func() { a.press(byte(e.Digit), how) }
}

// Press tells the application of a key that another node has heard.
func (l *Leg) Press(digit byte) { l.Do(func() { l.audio.press(digit, ByInfo) }) }

func (a *audio) press(d byte, how Method) {
	l := a.leg
	if a.keys.Take(d, how, l.config.Clock.Now()) {
		l.app.Pressed(d, how)
	}
}

// SendKey presses a key at this side of the call.
func (l *Leg) SendKey(digit byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), byeTime)
	defer cancel()
	return l.Dialog().SendKey(ctx, digit)
}
