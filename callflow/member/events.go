package member

import (
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Events that a Member emits to its call.
type (
	// Joined reports that the caller has a seat, for the first time or after a move.
	Joined struct{}
	// Changed reports the caller's new participant state.
	Changed struct{ State roster.ParticipantState }
	// Detached reports that the caller's audio has left a conference, which has discarded the queued sounds.
	Detached struct{}
	// Reset reports that the member has forgotten its conference, to leave it or to join another.
	Reset struct{}
	// Left reports that the call is out of its conference and continues: after Quit, or with Options.Returns.
	Left struct{ Cause store.ReleaseCause }
)
