package roster

import "github.com/conclave-voice/conclave/store"

// Sight reports whether others see a member's video, and whether it sees theirs. Neither holds while it waits, is on hold or talks in
// private. A listener and a coach only watch. A mute changes nothing. Mode.Group and Mode.Broadcasts say which others.
func (r *Roster) Sight(id store.ParticipantID) (visible, sees bool) {
	mode := r.Mode(id)
	sees = mode.Hears && !mode.Whisper.Private
	return sees && mode.Whisper.To == "" && r.Member(id).Role != store.RoleListenOnly, sees
}
