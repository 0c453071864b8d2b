package roster

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// restoreWindow is longer than participants take to rejoin after a failover.
const restoreWindow = time.Minute

// Lobby is the state of a conference's lobby.
type Lobby struct {
	On bool `json:"on,omitempty"`
	// Version counts the switches. It identifies the newest state when participants rejoin after a failover.
	Version uint32 `json:"version,omitempty"`
}

// LobbyOn reports whether new guests wait in the lobby.
func (r *Roster) LobbyOn() bool { return r.lobby.On }

// Present returns the number of members that are not in the lobby.
func (r *Roster) Present() int { return len(r.members) - r.inLobby }

// NextInLobby returns the guest that has waited longest.
func (r *Roster) NextInLobby() (store.ParticipantID, bool) {
	if r.inLobby == 0 {
		return "", false
	}
	return r.members[slices.IndexFunc(r.members, func(m *Member) bool { return m.InLobby })].ID, true
}

// NeedsAdmission reports whether a lobby applies to a participant.
func NeedsAdmission(role store.Role, t Traits) bool {
	return role != store.RoleModerator && !t.Invited && !t.Program
}

// SetLobby switches the lobby. Switching it on affects only later guests; switching it off admits all who wait.
func (r *Roster) SetLobby(now time.Time, on bool, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if !r.rules().keyMenu {
			return fmt.Errorf("%w: only the conference of a room has a lobby", ErrForbidden)
		}
		if r.lobby.On != on {
			s.switchLobby(Lobby{On: on, Version: r.lobby.Version + 1})
		}
		if !on {
			for _, m := range r.members {
				s.admit(m)
			}
		}
		return nil
	})
}

// Admit lets a guest in from the lobby. It is idempotent.
func (r *Roster) Admit(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		m := r.Member(id)
		if m == nil {
			return ErrNotIn
		}
		s.admit(m)
		return nil
	})
}

// Deny removes a guest from the lobby. Unlike Eject, it spares a guest whom another moderator has just admitted.
func (r *Roster) Deny(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	if err := r.mayModerate(by); err != nil {
		return nil, err
	}
	if m := r.Member(id); m == nil || !m.InLobby {
		return nil, ErrNotInLobby
	}
	return r.Leave(now, id, store.CauseEjected, by), nil
}

// Screen returns the state of a participant who has only been in a local conference. If that had no lobby, nobody has admitted it.
func (r *Roster) Screen(st ParticipantState) ParticipantState {
	st.InLobby = st.InLobby || r.lobby.On && !st.Lobby.On && NeedsAdmission(st.Role, st.Traits)
	return st
}

func (s *step) switchLobby(to Lobby) {
	s.emit(Event{Kind: pick(to.On, LobbyEnabled, LobbyDisabled), LobbyVersion: to.Version})
}

func (s *step) admit(m *Member) {
	if m.InLobby {
		s.emit(Event{Kind: Admitted, Participant: m.ID})
	}
}

// restoreLobby takes over the lobby of the conference that a participant comes from, if its state is newer. It admits nobody, and
// a merge after a partition never switches the lobby off.
func (s *step) restoreLobby(st *ParticipantState) {
	if fault.Planted(fault.LobbySkipped) {
		st.InLobby = false
	}
	theirs, ours := st.Lobby, s.r.lobby
	newer := theirs.Version > ours.Version || theirs.Version == ours.Version && theirs.On && !ours.On
	if !newer || st.Bridged && !theirs.On {
		return
	}
	s.switchLobby(theirs)
	if !theirs.On || ours.On || st.Bridged || s.r.continued {
		return
	}
	for _, m := range s.r.members { // new guests may have been quicker than the first participant to rejoin
		if s.now.Sub(m.JoinedAt) < restoreWindow && NeedsAdmission(m.Role, m.Traits) {
			s.emit(Event{Kind: SentToLobby, Participant: m.ID})
		}
	}
}

// setInLobby keeps the count of waiting guests. m may be nil.
func (r *Roster) setInLobby(m *Member, waits bool) {
	if m == nil || m.InLobby == waits {
		return
	}
	m.InLobby = waits
	if waits {
		r.inLobby++
	} else {
		r.inLobby--
	}
}
