package roster

import (
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Mode determines how the mixer treats one participant.
type Mode struct {
	Speaks bool // is heard: by all who hear, or by the whisper's listener
	Hears  bool // hears the other speakers
	Music  bool // hears music on hold while waiting or alone
	// LeftOnHold means that it hears music on hold because the other party of a bridge has put the call on hold.
	LeftOnHold bool
	Whisper    Whisper

	Group      GroupID // the room in which it speaks and hears
	Broadcasts bool    // all rooms hear it
	Interprets string  // the language channel into which it speaks; empty: the floor
	Listens    string  // the channel that it hears over the floor; empty: none
}

// Mode returns a member's mode, or the zero Mode for a non-member.
func (r *Roster) Mode(id store.ParticipantID) Mode {
	m := r.Member(id)
	if m == nil || r.ended {
		return Mode{}
	}
	if !r.open || m.InLobby {
		return Mode{Music: r.settings.Music}
	}
	mode := Mode{
		Speaks:  m.Role != store.RoleListenOnly && !m.Muted && !m.MutedByModerator && !m.OnHold && !r.unheard(m),
		Hears:   !m.OnHold,
		Music:   r.settings.Music && r.Present() == 1 && !r.peerLost, // a mailbox would record the ringback tone
		Whisper: m.Whisper,

		LeftOnHold: r.leftOnHold(m),
		Broadcasts: m.Broadcasts,
	}
	switch {
	case m.Group != 0 && !fault.Planted(fault.GroupHeard):
		mode.Group = r.breakout.ID(m.Group)
	case !m.Interprets || !mode.Speaks: // an interpreter who waits for its turn follows its colleague
		mode.Listens = m.Language
	case !m.Broadcasts && !fault.Planted(fault.InterpreterOnFloor):
		mode.Interprets = m.Language
	}
	return mode
}

// Hears reports whether listener hears speaker.
func (r *Roster) Hears(listener, speaker store.ParticipantID) bool {
	hears, speaks := r.Mode(listener), r.Mode(speaker)
	if listener == speaker || !hears.Hears || !speaks.Speaks {
		return false
	}
	if speaks.Whisper.To != "" || hears.Whisper.Private {
		return speaks.Whisper.To == listener
	}
	return speaks.Broadcasts || speaks.Group == hears.Group && (speaks.Interprets == "" || speaks.Interprets == hears.Listens)
}
