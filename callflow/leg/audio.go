package leg

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// Method is how a digit reached us.
type Method = dtmf.Method

// The methods, for handlers, which import no media package.
const ByEvent, ByInfo, ByTone = dtmf.ByEvent, dtmf.ByInfo, dtmf.ByTone

// audio is the leg's port in a mixer. It turns the port's events into calls of the application.
type audio struct {
	leg     *Leg
	port    *mixer.Port
	own     *mixer.Mixer // private mixer; nil while a conference or another node has the audio
	keys    dtmf.Presses
	shunned bool // Leg.Shunned has reported a fault
}

// Attach connects the leg to a private mixer, for playing sounds to it.
func (l *Leg) Attach() {
	if l.audio.own != nil {
		return
	}
	l.audio.own = mixer.New(mixer.Config{Solo: true})
	l.audio.own.Add(l.Port())
	l.config.Media.Add(l.audio.own)
}

// Detach frees the private mixer, so that a conference or another node can take the audio. A mixer is large, and a call spends most of its
// time in a conference.
func (l *Leg) Detach() {
	if l.audio.own == nil {
		return
	}
	l.config.Media.Remove(l.audio.own)
	l.audio.own.Remove(l.audio.port)
	l.audio.own = nil
}

// Port returns the leg's mixer port.
func (l *Leg) Port() *mixer.Port {
	if l.audio.port == nil {
		l.audio.port = mixer.NewPort(l.media, l.Wake)
	}
	return l.audio.port
}

// Play queues sounds for the endpoint. Application.Played gets the tag when they have ended.
func (l *Leg) Play(tag int, sounds ...mixer.Sound) { l.audio.port.Play(tag, sounds...) }

// Silence discards the sounds that have not been played yet.
func (l *Leg) Silence() { l.audio.port.Stop() }

// Capture records the endpoint's audio until StopCapture, for at most limit.
func (l *Leg) Capture(limit time.Duration) { l.audio.port.Capture(limit) }

// StopCapture ends the recording, and passes it to the application.
func (l *Leg) StopCapture() { l.audio.port.StopCapture() }

// heard returns the callback for the next audio event, or nil.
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

// Press passes the application a DTMF digit that another node has detected.
func (l *Leg) Press(digit byte) { l.Do(func() { l.audio.press(digit, ByInfo) }) }

func (a *audio) takeInfo(info dtmf.Info) {
	if l := a.leg; a.keys.TakeInfo(info, l.config.Clock.Now()) {
		l.app.Pressed(byte(info.Digit), ByInfo)
	}
}

func (a *audio) press(d byte, how Method) {
	l := a.leg
	if a.keys.Take(dtmf.Digit(d), how, l.config.Clock.Now()) {
		l.app.Pressed(d, how)
	}
}

// SendKey sends a DTMF digit to the endpoint.
func (l *Leg) SendKey(digit byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
	defer cancel()
	return l.Dialog().SendKey(ctx, digit)
}
