package roster

import "github.com/conclave-voice/conclave/store"

// Mode is what the mixer does for one participant.
type Mode struct {
	Speaks bool // is heard: by all who hear, or by the whisper's listener
	Hears  bool // hears the other speakers
	Music  bool // hears music on hold while waiting or alone
	// LeftOnHold means that it hears music on hold because the other party of a bridge has put the call on hold.
	LeftOnHold bool
	Aside      Aside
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
	return Mode{
		Speaks: m.Role != store.RoleListenOnly && !m.Muted && !m.MutedByModerator && !m.OnHold,
		Hears:  !m.OnHold,
		Music:  r.settings.Music && r.Present() == 1,
		Aside:  m.Aside,

		LeftOnHold: r.leftOnHold(m),
	}
}

// Hears reports whether listener hears speaker.
func (r *Roster) Hears(listener, speaker store.ParticipantID) bool {
	hears, speaks := r.Mode(listener), r.Mode(speaker)
	if listener == speaker || !hears.Hears || !speaks.Speaks {
		return false
	}
	return speaks.Aside.To == listener || speaks.Aside.To == "" && !hears.Aside.Private
}
