package roster

import (
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// A microphone opens only with its owner's consent. Moderators and applications lift the mutes that they have set. If a member
// has muted itself, they can only send it an unmute request, which the member accepts by unmuting itself.

// SetAllMuted sets or lifts the moderators' mute of everyone but moderators and interpreters. Members' own mutes stay.
func (r *Roster) SetAllMuted(now time.Time, muted bool, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if r.allMuted != muted {
			s.emit(Event{Kind: pick(muted, AllMuted, AllUnmuted)})
		}
		return nil
	})
}

// SetMuted mutes or unmutes one participant, by its own command or a moderator's. Unmuting oneself while muted by a moderator
// is ErrHardMuted. Muting oneself declines an unmute request.
func (r *Roster) SetMuted(now time.Time, id store.ParticipantID, muted bool, by By) ([]Event, error) {
	m := r.Member(id)
	if m == nil {
		return nil, ErrNotIn
	}
	if by.API == "" && by.Participant == id {
		return r.step(now, by).setOwnMute(m, muted)
	}
	return r.moderate(now, by, func(s *step) error {
		if m.MutedByModerator != muted {
			s.emit(Event{Kind: pick(muted, ModMuted, ModUnmuted), Participant: id})
		}
		if !muted {
			s.unmuteOrRequest(m)
		}
		return nil
	})
}

// MuteSoftly mutes a participant for a moderator, as if it had muted itself. So the participant can unmute, and nobody else can.
func (r *Roster) MuteSoftly(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	m := r.Member(id)
	if m == nil {
		return nil, ErrNotIn
	}
	return r.moderate(now, by, func(s *step) error {
		s.mute(m)
		return nil
	})
}

// SetMutedByApplication mutes or unmutes a participant for the application that controls its call. The participant can lift
// such a mute too.
func (r *Roster) SetMutedByApplication(now time.Time, id store.ParticipantID, muted bool) ([]Event, error) {
	m, s := r.Member(id), r.step(now, By{Participant: id})
	switch {
	case m == nil:
		return nil, ErrNotIn
	case !muted && m.MutedByModerator:
		return nil, ErrHardMuted
	case r.ended:
	case !muted:
		s.unmuteOrRequest(m)
	case !m.Muted:
		s.emit(Event{Kind: Muted, Participant: id, MutedByApplication: true})
	}
	return s.events, nil
}

func (s *step) setOwnMute(m *Member, muted bool) ([]Event, error) {
	switch {
	case !muted && m.MutedByModerator:
		return nil, ErrHardMuted
	case s.r.ended:
	case muted && m.UnmuteRequested:
		s.emit(Event{Kind: UnmuteDeclined, Participant: m.ID})
	case muted != m.Muted, m.MutedByApplication:
		s.emit(Event{Kind: pick(muted, Muted, Unmuted), Participant: m.ID})
		if !muted {
			s.takeTurn(m)
		}
	}
	return s.events, nil
}

// mute mutes a member so that only the member itself can lift it.
func (s *step) mute(m *Member) {
	if !m.Muted || m.MutedByApplication {
		s.emit(Event{Kind: Muted, Participant: m.ID})
	}
}

// unmuteOrRequest lifts a mute that the member has not chosen, and otherwise asks the member. A repeated request is
// announced again, because a phone has no display that keeps it.
func (s *step) unmuteOrRequest(m *Member) {
	switch {
	case !m.Muted:
	case m.MutedByApplication || !s.r.rules().hasMuteControl(m) || fault.Planted(fault.UnmutedUnasked):
		s.emit(Event{Kind: Unmuted, Participant: m.ID})
	case m.Role != store.RoleListenOnly && !m.MutedByModerator:
		s.emit(Event{Kind: UnmuteRequested, Participant: m.ID})
	}
}

// hasMuteControl reports whether a member can mute and unmute itself. Without a stored room its digits go to the application
// or to the other party, so every mute there is somebody else's.
func (r rules) hasMuteControl(m *Member) bool {
	return r.keyMenu && !m.Program
}
