package roster

import (
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Errors of refused commands. A refusal is always reported to the caller.
var (
	ErrLocked      = errors.New("the conference is locked")
	ErrFull        = errors.New("the conference is full")
	ErrEnded       = errors.New("the conference has ended")
	ErrNotIn       = errors.New("no such participant in the conference")
	ErrNotInLobby  = errors.New("the participant is not in the lobby")
	ErrForbidden   = errors.New("only a moderator may do this")
	ErrHardMuted   = errors.New("muted by a moderator")
	ErrNoRecording = errors.New("recording is disabled in the room's settings")
)

// By identifies the sender of a command.
type By struct {
	Participant store.ParticipantID `json:"Participant"` // the participant who pressed a key
	API         string              `json:"API"`         // or the name of the API user
}

func (b By) String() string {
	if b.API != "" {
		return "api:" + b.API
	}
	return string(b.Participant)
}

// step collects the events of one command, applying each as it comes.
type step struct {
	r      *Roster
	now    time.Time
	by     By
	events []Event
}

func (r *Roster) step(now time.Time, by By) *step { return &step{r: r, now: now, by: by} }

func (s *step) emit(e Event) {
	e.At, e.By = s.now, s.by.String()
	s.r.apply(e)
	s.events = append(s.events, e)
}

// Admits returns an error if no participant of this role may join. A lock does not apply to moderators, who control it.
func (r *Roster) Admits(role store.Role) error {
	switch {
	case r.ended:
		return ErrEnded
	case r.locked && role != store.RoleModerator:
		return ErrLocked
	case r.Full(len(r.members), role):
		return ErrFull
	}
	return nil
}

// Full reports whether so many taken seats leave none for a participant of this role. A room whose guests depend on a moderator has one
// seat more while it has no moderator. Otherwise they could fill it, and then wait and pay for somebody who cannot get in.
func (r *Roster) Full(taken int, role store.Role) bool {
	limit := r.settings.MaxParticipants + r.ExtraSeats()
	if role == store.RoleModerator && r.rules().keyMenu && (r.settings.Moderated || r.lobby.On) && r.Moderators() == 0 {
		limit++
	}
	return r.settings.MaxParticipants > 0 && taken >= limit
}

// Join adds a participant.
func (r *Roster) Join(now time.Time, id store.ParticipantID, role store.Role, caller string) ([]Event, error) {
	return r.JoinAs(now, id, role, caller, Traits{})
}

// JoinAs is Join with traits.
func (r *Roster) JoinAs(now time.Time, id store.ParticipantID, role store.Role, caller string, t Traits) ([]Event, error) {
	if t.Program && len(r.members) == r.programs {
		return nil, ErrEnded
	}
	if err := r.Admits(role); err != nil {
		return nil, err
	}
	if r.Member(id) != nil {
		return nil, nil
	}
	s := r.step(now, By{Participant: id})
	moderates := role == store.RoleModerator
	s.emit(Event{Kind: Joined, Participant: id, Role: role, Caller: caller, Traits: t, InLobby: r.lobby.On && NeedsAdmission(role, t),
		Owner: moderates && r.owner() == nil, MutedByModerator: r.allMuted && !moderates})
	if moderates {
		s.moderatorIn()
	}
	return s.events, nil
}

// moderatorIn applies the effects of a moderator's arrival or return.
func (s *step) moderatorIn() {
	if !s.r.open {
		s.emit(Event{Kind: Opened})
	}
	if !s.r.endAt.IsZero() {
		s.emit(Event{Kind: EndCancelled})
	}
}

// MixAt records which node mixes a participant. The zero value means the focus.
func (r *Roster) MixAt(now time.Time, id store.ParticipantID, node store.Place) []Event {
	m := r.Member(id)
	if m == nil || m.Node == node || r.ended {
		return nil
	}
	s := r.step(now, By{Participant: id})
	s.emit(Event{Kind: MixedAt, Participant: id, Node: &node})
	return s.events
}

// Leave removes a participant. It is idempotent.
func (r *Roster) Leave(now time.Time, id store.ParticipantID, cause store.ReleaseCause, by By) []Event {
	m := r.Member(id)
	if m == nil || r.ended {
		return nil
	}
	s := r.step(now, by)
	s.emit(Event{Kind: Left, Participant: id, Cause: cause})
	if !Lost(cause) {
		s.endWhispersTo(func(m *Member) bool { return m.Whisper.To == id })
	}
	if !m.Program {
		r.deserted = r.rules().endsWhenAlone && !Lost(cause)
	}
	switch callers := len(r.members) - r.programs; {
	case callers == 0 && r.transfer.awaitsTransferee(id):
	case callers == 0:
		s.end(cause)
	case m.Program:
	case m.Ends && !Lost(cause):
		s.end(store.CauseEnded)
	case r.Deserted(): // EndDeserted follows, unless a call still rings for the conference
	case r.rules().twoParty:
		s.partyLeft(id, cause)
	case m.Moderates():
		s.moderatorOut(m.Owner, Lost(cause))
	}
	return s.events
}

// Deserted reports whether a hang-up has left one caller in an ad-hoc conference.
func (r *Roster) Deserted() bool { return r.deserted && !r.ended && len(r.members)-r.programs == 1 }

// EndDeserted ends the conference if it is still deserted.
func (r *Roster) EndDeserted(now time.Time) []Event {
	if !r.Deserted() {
		return nil
	}
	s := r.step(now, By{})
	s.end(store.CauseHangup)
	return s.events
}

// Lost reports whether a participant left involuntarily with this cause. That includes a move, after which the participant is in
// another conference of the room, or rejoins.
func Lost(cause store.ReleaseCause) bool {
	switch cause {
	case store.CauseLost, store.CauseMediaTimeout, store.CauseNodeFailure, store.CauseError, store.CauseMoved:
		return true
	}
	return false
}

// moderatorOut applies the effects of losing a moderator.
func (s *step) moderatorOut(wasOwner, wasLost bool) {
	r := s.r
	if wasOwner {
		s.passOwnership()
	}
	if !r.rules().endsWithModerator || r.Moderators() > 0 {
		return
	}
	grace := r.settings.EndGrace
	if wasLost {
		if grace = r.settings.LostGrace; grace == 0 {
			return // a partition never ends a conference by itself
		}
	}
	if grace == 0 {
		s.end(store.CauseEnded)
		return
	}
	s.emit(Event{Kind: EndScheduled, Until: s.now.Add(grace), Cause: store.CauseEnded})
}

// passOwnership gives the ownership to the moderator who has been in longest.
func (s *step) passOwnership() {
	for _, m := range s.r.members {
		if m.Moderates() {
			s.emit(Event{Kind: OwnerChanged, Participant: m.ID})
			return
		}
	}
}

func (r *Roster) owner() *Member {
	for _, m := range r.members {
		if m.Owner {
			return m
		}
	}
	return nil
}

// end ends the conference, and its recording unless that continues elsewhere.
func (s *step) end(cause store.ReleaseCause) {
	if s.r.Recording().On() && cause != store.CauseMoved {
		s.stopRecording(RecordingStopped, store.RecordingEnded)
	}
	s.emit(Event{Kind: Ended, Cause: cause})
}

// returnTime is how long after the first participant a moderator may rejoin from a lost conference, before it counts as lost.
const returnTime = 10 * time.Second

// Tick advances the time. It ends the conference if a scheduled end is due. It also schedules an end if guests have rejoined
// after a failover, and a partition has kept their moderator away.
func (r *Roster) Tick(now time.Time) []Event {
	s := r.step(now, By{})
	if r.lostModeratorEarlier() && now.Sub(r.parted) >= returnTime {
		s.emit(Event{Kind: EndScheduled, Until: r.parted.Add(max(r.settings.LostGrace, returnTime)), Cause: store.CauseEnded})
	}
	if !r.ended && !r.endAt.IsZero() && !now.Before(r.endAt) {
		s.end(r.endCause)
	}
	if !r.ended {
		s.endWhispersTo(func(m *Member) bool {
			return !m.listenerAbsentSince.IsZero() && now.Sub(m.listenerAbsentSince) >= returnTime
		})
		s.runBreakoutTimer()
	}
	s.keepTime()
	s.endIfAbandoned()
	return s.events
}

// lostModeratorEarlier reports whether the conference must end some time after losing its moderator, and lost it before it started here.
func (r *Roster) lostModeratorEarlier() bool {
	return !r.parted.IsZero() && !r.ended && r.endAt.IsZero() && r.settings.Moderated && r.open && r.settings.LostGrace > 0 && r.Moderators() == 0
}

// End ends the conference at once.
func (r *Roster) End(now time.Time, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		s.end(store.CauseEnded)
		return nil
	})
}

// SetLocked locks or unlocks the conference.
func (r *Roster) SetLocked(now time.Time, locked bool, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if r.locked != locked {
			s.emit(Event{Kind: pick(locked, Locked, Unlocked)})
		}
		return nil
	})
}

// SetHold records that a participant's phone has put the call on hold, or has resumed it.
func (r *Roster) SetHold(now time.Time, id store.ParticipantID, held bool) []Event {
	if m := r.Member(id); m != nil {
		return r.toggle(now, By{Participant: id}, id, m.OnHold && !(held && m.HeldByApplication), held, Held, Resumed)
	}
	return nil
}

// HoldByApplication records that the application that controls a participant's call has put it on hold, and its phone has not.
// SetHold ends that.
func (r *Roster) HoldByApplication(now time.Time, id store.ParticipantID) []Event {
	s := r.step(now, By{Participant: id})
	if m := r.Member(id); m != nil && !m.HeldByApplication && !r.ended {
		s.emit(Event{Kind: Held, Participant: id, HeldByApplication: true})
	}
	return s.events
}

// SetRole makes a participant a moderator, speaker or listener. A listener does not expect to be heard, so on promotion it is
// muted and gets an unmute request.
func (r *Roster) SetRole(now time.Time, id store.ParticipantID, role store.Role, by By) ([]Event, error) {
	m := r.Member(id)
	if m == nil {
		return nil, ErrNotIn
	}
	return r.moderate(now, by, func(s *step) error {
		if m.Role == role {
			return nil
		}
		was, owned := m.Moderates(), m.Owner
		promoted := m.Role == store.RoleListenOnly && r.rules().hasMuteControl(m)
		if promoted {
			s.mute(m)
		}
		if role == store.RoleListenOnly {
			s.setLanguage(m, m.Language, false)
		}
		s.emit(Event{Kind: RoleChanged, Participant: id, Role: role})
		switch {
		case m.Moderates():
			s.admit(m)
			if r.owner() == nil {
				s.emit(Event{Kind: OwnerChanged, Participant: id})
			}
			if m.MutedByModerator && r.allMuted {
				s.emit(Event{Kind: ModUnmuted, Participant: id})
			}
			s.moderatorIn()
		case was:
			if owned {
				s.emit(Event{Kind: OwnerChanged}) // nobody, until passed on
			}
			s.moderatorOut(owned, false)
		}
		if promoted {
			s.unmuteOrRequest(m)
		}
		return nil
	})
}

// Eject removes a participant on the command of a moderator or the API.
func (r *Roster) Eject(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	if r.Member(id) == nil {
		return nil, ErrNotIn
	}
	if err := r.mayModerate(by); err != nil {
		return nil, err
	}
	return r.Leave(now, id, store.CauseEjected, by), nil
}

// LastGuest returns the participant who joined last, not counting moderators and the lobby.
func (r *Roster) LastGuest() (store.ParticipantID, bool) {
	for i := len(r.members) - 1; i >= 0; i-- {
		if !r.members[i].Moderates() && !r.members[i].InLobby {
			return r.members[i].ID, true
		}
	}
	return "", false
}

func (r *Roster) mayModerate(by By) error {
	if r.ended {
		return ErrEnded
	}
	if by.API != "" {
		return nil
	}
	if m := r.Member(by.Participant); m == nil || !m.Moderates() && r.rules().keyMenu {
		return ErrForbidden
	}
	return nil
}

// moderate runs an operation that is restricted to moderators and the API.
func (r *Roster) moderate(now time.Time, by By, do func(*step) error) ([]Event, error) {
	if err := r.mayModerate(by); err != nil {
		return nil, err
	}
	s := r.step(now, by)
	err := do(s)
	return s.events, err
}

// toggle emits on or off if is differs from want.
func (r *Roster) toggle(now time.Time, by By, id store.ParticipantID, is, want bool, on, off Kind) []Event {
	if is == want || r.ended {
		return nil
	}
	s := r.step(now, by)
	s.emit(Event{Kind: pick(want, on, off), Participant: id})
	return s.events
}

func pick(yes bool, on, off Kind) Kind {
	if yes {
		return on
	}
	return off
}
