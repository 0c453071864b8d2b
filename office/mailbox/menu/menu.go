package menu

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// The limits of a PIN's digits.
const (
	MinPIN = 4
	MaxPIN = 10
)

const (
	// inputTimeout is the wait for a digit after a prompt, or after the digit before.
	inputTimeout = 6 * time.Second
	// nextTimeout is the wait after a message, before the next one plays.
	nextTimeout = 3 * time.Second
	// maxTries is how often a question is asked.
	maxTries = 3
)

// Kind is the type of an Effect.
type Kind string

// These effects replace the sounds that are playing. Menu.Played follows when they have ended.
const (
	Say          Kind = "say"           // Prompts
	SayCounts    Kind = "say-counts"    // of new and heard messages
	PlayGreeting Kind = "play-greeting" // the user's own or the default, and then Prompts; without them the default invites a message
	PlayMessage  Kind = "play-message"  // Prompts, the caller and age of Message, and its audio; without audio, Menu.Answer follows
)

// Menu.Answer follows these effects at once.
const (
	SaveRecording  Kind = "save-recording"
	RemoveGreeting Kind = "remove-greeting"
	CheckPIN       Kind = "check-pin"  // PIN
	SetPIN         Kind = "set-pin"    // PIN
	MarkHeard      Kind = "mark-heard" // Message
	Delete         Kind = "delete"     // Message
)

// The other effects.
const (
	Stop           Kind = "stop"            // the sounds
	RecordMessage  Kind = "record-message"  // Menu.RecordingOver follows after silence, or at the limit
	RecordGreeting Kind = "record-greeting" // likewise
	DropRecording  Kind = "drop-recording"
	Release        Kind = "release" // with Cause, after Prompts
)

// Effect is something that the menu's owner must do. An effect that has an answer is the last of its list.
type Effect struct {
	Kind    Kind
	Prompts []prompt.ID
	Message string
	PIN     string
	Cause   store.ReleaseCause
}

// Mailbox is the current state of the mailbox, which other calls may change.
type Mailbox interface {
	// Messages returns the ids of the new or of the heard messages, the oldest first.
	Messages(heard bool) []string
	HasPIN() bool
	Full() bool
}

// state is one step of the menu. Its functions may be nil.
type state struct {
	digit   func(byte) []Effect
	played  func() []Effect // without it, the timeout begins
	timeout func() []Effect
	wait    time.Duration // for timeout; 0 means inputTimeout
	// answered takes the result of an effect.
	answered func(ok bool) []Effect
}

// Menu is the state of one call. Begin it with Leave, ResumeMessage or Listen.
type Menu struct {
	box      Mailbox
	state    state
	now      time.Time
	deadline time.Time
}

// New returns a menu that has not begun.
func New(box Mailbox) *Menu { return &Menu{box: box} }

// enter changes the state, and returns the effects that begin it.
func (m *Menu) enter(s state, effects ...Effect) []Effect {
	m.state, m.deadline = s, time.Time{}
	return effects
}

func (m *Menu) startTimeout() {
	m.deadline = m.now.Add(cmp.Or(m.state.wait, inputTimeout))
}

func (m *Menu) release(cause store.ReleaseCause, prompts ...prompt.ID) []Effect {
	return m.enter(state{}, Effect{Kind: Stop}, Effect{Kind: Release, Cause: cause, Prompts: append(prompts, prompt.Goodbye)})
}

func say(prompts ...prompt.ID) Effect { return Effect{Kind: Say, Prompts: prompts} }

// Digit takes a digit of the caller.
func (m *Menu) Digit(now time.Time, digit byte) []Effect {
	m.now = now
	if m.state.digit == nil {
		return nil
	}
	return m.state.digit(digit)
}

// Played reports that the sounds of the last effect have ended.
func (m *Menu) Played(now time.Time) []Effect {
	m.now = now
	switch {
	case m.state.played != nil:
		return m.state.played()
	case m.state.timeout != nil:
		m.startTimeout()
	}
	return nil
}

// Deadline returns when Tick is due, or the zero time.
func (m *Menu) Deadline() time.Time { return m.deadline }

// Tick passes the time.
func (m *Menu) Tick(now time.Time) []Effect {
	m.now = now
	if m.deadline.IsZero() || now.Before(m.deadline) {
		return nil
	}
	return m.state.timeout()
}

// RecordingOver reports that the caller has fallen silent, or has reached the limit.
func (m *Menu) RecordingOver(now time.Time) []Effect { return m.Digit(now, '#') }

// Answer reports whether the last effect has succeeded.
func (m *Menu) Answer(ok bool) []Effect { return m.state.answered(ok) }

// collect asks for digits up to a # or the timeout. * starts again. One digit too many is kept, so that the input stays wrong.
func (m *Menu) collect(prompts []prompt.ID, done func(digits string) []Effect) []Effect {
	digits := ""
	return m.enter(state{
		timeout: func() []Effect { return done(digits) },
		digit: func(d byte) []Effect {
			switch {
			case d == '#':
				return done(digits)
			case d == '*':
				digits = ""
			case d >= '0' && d <= '9' && len(digits) <= MaxPIN:
				digits += string(d)
			}
			m.startTimeout()
			return []Effect{{Kind: Stop}}
		},
	}, say(prompts...))
}
