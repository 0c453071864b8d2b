package ivr

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/conference/mixer"
)

// Script is the logic of a menu, such as a dialogue.Dialogue.
type Script interface {
	Begin(now time.Time) []dialogue.Effect
	Played(now time.Time) []dialogue.Effect
	Digit(now time.Time, digit byte) []dialogue.Effect
	Named() []dialogue.Effect
	Tick(now time.Time) []dialogue.Effect
	Deadline() time.Time
}

// Menu runs one Script at a time on a call. It is a call.Part that applications embed. It performs the effects Play,
// StopSounds and Release itself.
type Menu struct {
	call.NopPart
	call    *call.Call
	perform func(dialogue.Effect)
	script  Script // nil while none runs
	tag     int
}

// NewMenu returns a menu that passes all other effects to perform.
func NewMenu(c *call.Call, perform func(dialogue.Effect)) Menu {
	return Menu{call: c, perform: perform, tag: c.Audio.NewTag()}
}

// Run begins a script, in place of the current one.
func (m *Menu) Run(s Script) {
	m.script = s
	m.Do(s.Begin(m.call.Now()))
}

// Stop ends the script.
func (m *Menu) Stop() { m.script = nil }

// Running reports whether a script runs.
func (m *Menu) Running() bool { return m.script != nil && m.call.Active() }

// Play queues sounds, and tells the script when they have been played.
func (m *Menu) Play(sounds ...mixer.Sound) { m.call.Audio.Play(m.tag, sounds...) }

// Do performs the effects of the script.
func (m *Menu) Do(effects []dialogue.Effect) {
	for _, e := range effects {
		switch e.Kind {
		case dialogue.Play:
			m.call.Audio.Say(m.tag, e.Prompts...)
		case dialogue.StopSounds:
			m.call.Audio.Stop()
		case dialogue.Release:
			m.call.Release(e.Cause, e.Prompts...)
		default:
			m.perform(e)
		}
	}
}

// Handle passes digits, finished prompts and timeouts to the script.
func (m *Menu) Handle(e call.Event) bool {
	if !m.Running() {
		return false
	}
	switch e := e.(type) {
	case call.DTMF:
		m.Do(m.script.Digit(m.call.Now(), e.Digit))
	case call.Tick:
		m.Do(m.script.Tick(e.Now))
	case call.Played:
		if e.Tag == m.tag {
			m.Do(m.script.Played(m.call.Now()))
		}
	}
	return false
}

// Due returns the script's deadline.
func (m *Menu) Due() time.Time {
	if !m.Running() {
		return time.Time{}
	}
	return m.script.Deadline()
}
