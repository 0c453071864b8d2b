package dialogue

import (
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Invitation is the IVR for a dial-out. The callee hears who calls, and confirms with a digit, so that an answering machine does not join.
type Invitation struct {
	asked    int
	deadline time.Time
	over     bool
}

const (
	// invitations is how often the callee is prompted, and confirmTime the timeout for each reply.
	invitations = 3
	confirmTime = 6 * time.Second
	// maxPromptTime bounds the prompt, in case the audio stalls.
	maxPromptTime = 30 * time.Second
)

// DTMF digits of an invitation.
const (
	keyAccept  = '1'
	keyDecline = '9'
)

// Begin announces the inviter.
func (i *Invitation) Begin(now time.Time) []Effect {
	i.asked++
	i.deadline = now.Add(maxPromptTime)
	return []Effect{{Kind: Introduce, Prompts: []prompt.ID{prompt.AcceptCall}}}
}

// Deadline returns when Tick is due, or zero for never.
func (i *Invitation) Deadline() time.Time { return i.deadline }

// Played handles the end of the prompt.
func (i *Invitation) Played(now time.Time) []Effect {
	if !i.over {
		i.deadline = now.Add(confirmTime)
	}
	return nil
}

// Digit handles a DTMF digit.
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

// Named does nothing, because no name is recorded.
func (i *Invitation) Named() []Effect { return nil }

// Tick handles timeouts.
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
