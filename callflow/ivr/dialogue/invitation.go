package dialogue

import (
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Invitation is the conversation with somebody who was called into a conference. It hears who calls, and
// confirms with a key: an answering machine presses none, and does not join.
type Invitation struct {
	asked    int
	deadline time.Time
	over     bool
}

const (
	// invitations is how often it is asked, and confirmTime how long it has for an answer.
	invitations = 3
	confirmTime = 6 * time.Second
	// longestAsking bounds the words, for somebody whose audio stands still.
	longestAsking = 30 * time.Second
)

// Keys of an invitation.
const (
	keyAccept  = '1'
	keyDecline = '9'
)

// Begin says who calls.
func (i *Invitation) Begin(now time.Time) []Effect {
	i.asked++
	i.deadline = now.Add(longestAsking)
	return []Effect{{Kind: Introduce, Prompts: []prompt.ID{prompt.AcceptCall}}}
}

// Deadline is when Tick has something to do; zero for never.
func (i *Invitation) Deadline() time.Time { return i.deadline }

// Played: the words have been heard.
func (i *Invitation) Played(now time.Time) []Effect {
	if !i.over {
		i.deadline = now.Add(confirmTime)
	}
	return nil
}

// Digit: a key was pressed.
func (i *Invitation) Digit(_ time.Time, digit byte) []Effect {
	switch {
	case i.over:
	case digit == keyAccept:
		i.end()
		return []Effect{{Kind: StopSounds}, {Kind: Join}}
	case digit == keyDecline:
		i.end()
		return []Effect{{Kind: StopSounds}, {Kind: Release, Prompts: []prompt.ID{prompt.Goodbye}, Cause: store.CauseDeclined}}
	}
	return nil
}

// Named does not happen: nobody is asked for a name.
func (i *Invitation) Named() []Effect { return nil }

// Tick: time passes.
func (i *Invitation) Tick(now time.Time) []Effect {
	switch {
	case i.over || i.deadline.IsZero() || now.Before(i.deadline):
		return nil
	case i.asked < invitations:
		return i.Begin(now)
	}
	i.end()
	return []Effect{{Kind: StopSounds}, {Kind: Release, Cause: store.CauseNoInput}}
}

func (i *Invitation) end() { i.over, i.deadline = true, time.Time{} }
