package roster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxGroups is the most breakout rooms of a conference.
	MaxGroups = 50
	// MaxBreakoutTime is the longest timer.
	MaxBreakoutTime = 24 * time.Hour
	// breakoutWarning is how long before the timer closes the breakout rooms everybody is warned.
	breakoutWarning = time.Minute
)

// Errors of commands about breakout rooms and languages.
var (
	ErrNoGroup    = errors.New("no such breakout room")
	ErrUnsuitable = errors.New("not possible for this participant")
)

// Group is the number of a breakout room, from 1. Zero is the main room.
type Group uint8

// GroupID distinguishes a breakout room from those with the same number that were opened at another time, or on the other side of a
// partition. Zero is the main room.
type GroupID int64

// Number returns the room's number.
func (id GroupID) Number() Group { return Group(id & 0xff) }

// Round returns the Breakout.Round to which the room belongs, or zero for the main room.
func (id GroupID) Round() int64 { return int64(id >> 8) }

// Breakout is the state of a conference's breakout rooms.
type Breakout struct {
	Round   int64  `json:"round,omitempty"`   // when they were last opened, in ms since 1970
	Until   int64  `json:"until,omitempty"`   // when the timer closes them, likewise; 0: there is none
	Version uint32 `json:"version,omitempty"` // counts the changes within the round
	Groups  Group  `json:"groups,omitempty"`  // how many there are; 0: they are closed
}

// Open reports whether there are breakout rooms.
func (b Breakout) Open() bool { return b.Groups > 0 }

// ClosesAt returns the end of the timer, or the zero time.
func (b Breakout) ClosesAt() time.Time {
	if b.Until == 0 {
		return time.Time{}
	}
	return time.UnixMilli(b.Until).UTC()
}

// ID returns the id of one of these rooms.
func (b Breakout) ID(g Group) GroupID {
	if g == 0 {
		return 0
	}
	return GroupID(b.Round<<8) | GroupID(g)
}

// has reports whether a room still exists.
func (b Breakout) has(id GroupID) bool { return id.Number() <= b.Groups && b.ID(id.Number()) == id }

// Placement is a member's breakout room and language channel. The zero value is the floor of the main room.
type Placement struct {
	Language   string `json:"language,omitempty"`   // its channel, which applies in the main room only
	Interprets bool   `json:"interprets,omitempty"` // it speaks into that channel
	Group      Group  `json:"group,omitempty"`
	Broadcasts bool   `json:"broadcasts,omitempty"` // a moderator whom all rooms hear and see
	NeedsHelp  bool   `json:"needsHelp,omitempty"`  // it has asked for a moderator
}

// GroupID returns the id of the participant's room.
func (st ParticipantState) GroupID() GroupID { return st.Breakout.ID(st.Group) }

// BreakoutPlan is how a moderator wants the breakout rooms.
type BreakoutPlan struct {
	Groups int `json:"Groups"`
	// Distribute moves the guests of the main room to the emptiest breakout rooms.
	Distribute bool `json:"Distribute,omitempty"`
	// Timer closes them after this time. Zero removes the timer, and nil keeps it.
	Timer *time.Duration `json:"Timer,omitempty"`
}

// Valid reports whether the plan is within the limits.
func (p BreakoutPlan) Valid() bool {
	return p.Groups >= 1 && p.Groups <= MaxGroups && (p.Timer == nil || *p.Timer >= 0 && *p.Timer <= MaxBreakoutTime)
}

// Breakout returns the state of the breakout rooms.
func (r *Roster) Breakout() Breakout { return r.breakout }

// PresentIn returns the number of members in one room.
func (r *Roster) PresentIn(g Group) (n int) {
	if !r.breakout.Open() && g == 0 {
		return r.Present()
	}
	for _, m := range r.members {
		if m.Group == g && !m.InLobby {
			n++
		}
	}
	return n
}

// NextVisit returns the room for a moderator's next visit: one that has asked for help, or else the next by number. The main room
// follows the last.
func (r *Roster) NextVisit(from Group) Group {
	if i := slices.IndexFunc(r.members, func(m *Member) bool { return m.NeedsHelp && m.Group != from }); i >= 0 {
		return r.members[i].Group
	}
	return (from + 1) % (r.breakout.Groups + 1)
}

// OpenBreakout opens breakout rooms, or changes those that are open. If there are fewer than before, the members of the others return
// to the main room.
func (r *Roster) OpenBreakout(now time.Time, plan BreakoutPlan, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		switch {
		case !r.rules().keyMenu:
			return fmt.Errorf("%w: only the conference of a room has breakout rooms", ErrForbidden)
		case !plan.Valid():
			return fmt.Errorf("%w: ask for 1 to %d, and for at most %v", ErrNoGroup, MaxGroups, MaxBreakoutTime)
		}
		next := r.breakout
		if !next.Open() {
			next = Breakout{Round: max(now.UnixMilli(), next.Round+1)}
		}
		next.Groups = Group(plan.Groups)
		if plan.Timer != nil {
			next.Until = 0
			if *plan.Timer > 0 {
				next.Until = now.Add(*plan.Timer).UnixMilli()
			}
		}
		if next != r.breakout {
			next.Version++
			s.setBreakout(next)
		}
		if plan.Distribute {
			s.distribute()
		}
		s.endWhispersTo(r.whispersAcross)
		return nil
	})
}

// CloseBreakout brings everybody back to the main room. It is idempotent.
func (r *Roster) CloseBreakout(now time.Time, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		s.closeBreakout()
		return nil
	})
}

// MoveTo puts a member into a room. A guest can only take itself back to the main room.
func (r *Roster) MoveTo(now time.Time, id store.ParticipantID, g Group, by By) ([]Event, error) {
	m := r.Member(id)
	switch err := r.mayModerate(by); {
	case err != nil && (r.ended || by.Participant != id || g != 0):
		return nil, err
	case m == nil:
		return nil, ErrNotIn
	case m.InLobby:
		return nil, fmt.Errorf("%w: it is in the lobby; admit it first", ErrUnsuitable)
	case g > r.breakout.Groups:
		return nil, fmt.Errorf("%w: %d are open", ErrNoGroup, r.breakout.Groups)
	case m.Program && g != 0:
		return nil, fmt.Errorf("%w: an application's audio stream stays in the main room", ErrUnsuitable)
	}
	s := r.step(now, by)
	s.move(m, g)
	s.endWhispersTo(r.whispersAcross)
	return s.events, nil
}

// SetBroadcast sets whether all rooms hear and see a moderator, who still hears only its own. Nobody else can start that, because
// the moderator may be in a confidential talk.
func (r *Roster) SetBroadcast(now time.Time, id store.ParticipantID, on bool, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		switch m := r.Member(id); {
		case m == nil:
			return ErrNotIn
		case on && !r.breakout.Open():
			return fmt.Errorf("%w: none is open", ErrNoGroup)
		case on && !m.Moderates():
			return fmt.Errorf("%w: only a moderator can speak to all rooms", ErrUnsuitable)
		case on && m.Group != 0 && by.Participant != id:
			return fmt.Errorf("%w: a moderator in a breakout room must start that itself", ErrUnsuitable)
		case on != m.Broadcasts:
			s.emit(Event{Kind: pick(on, BroadcastStarted, BroadcastStopped), Participant: id})
		}
		return nil
	})
}

// AskForHelp asks for a moderator's visit to the member's breakout room, or withdraws the request. The visit ends it too.
func (r *Roster) AskForHelp(now time.Time, id store.ParticipantID, on bool) ([]Event, error) {
	switch m := r.Member(id); {
	case m == nil:
		return nil, ErrNotIn
	case on && m.Group == 0:
		return nil, fmt.Errorf("%w: the participant is in the main room", ErrNoGroup)
	default:
		return r.toggle(now, By{Participant: id}, id, m.NeedsHelp, on, HelpRequested, HelpEnded), nil
	}
}

func (s *step) setBreakout(next Breakout) {
	kind := BreakoutChanged
	if !next.Open() {
		kind = BreakoutClosed
	} else if next.Round != s.r.breakout.Round {
		kind = BreakoutOpened
	}
	for _, m := range s.r.members {
		if m.Interprets && !next.has(s.r.breakout.ID(m.Group)) {
			s.mute(m) // or it would be on the air
		}
	}
	s.emit(Event{Kind: kind, Breakout: &next})
}

func (s *step) closeBreakout() {
	if b := s.r.breakout; b.Open() {
		s.setBreakout(Breakout{Round: b.Round, Version: b.Version + 1})
	}
}

func (s *step) distribute() {
	sizes := make([]int, s.r.breakout.Groups+1)
	for _, m := range s.r.members {
		sizes[m.Group]++
	}
	sizes = sizes[1:]
	for _, m := range s.r.members {
		if m.Group == 0 && !m.Moderates() && !m.InLobby && !m.Program && !m.Interprets {
			emptiest := slices.Index(sizes, slices.Min(sizes))
			sizes[emptiest]++
			s.move(m, Group(emptiest+1))
		}
	}
}

func (s *step) move(m *Member, g Group) {
	if m.Group == g {
		return
	}
	if m.Interprets {
		s.mute(m)
	}
	if m.Broadcasts { // or it would take the talk of the new room to all others
		s.emit(Event{Kind: BroadcastStopped, Participant: m.ID})
	}
	s.emit(Event{Kind: MovedToGroup, Participant: m.ID, Group: g})
	if !m.Moderates() {
		return
	}
	for _, other := range s.r.members {
		if other.NeedsHelp && other.Group == g {
			s.emit(Event{Kind: HelpEnded, Participant: other.ID})
		}
	}
}

// whispersAcross reports whether a member whispers to somebody in another room.
func (r *Roster) whispersAcross(m *Member) bool {
	other := r.Member(m.Whisper.To)
	return other != nil && other.Group != m.Group
}

// runBreakoutTimer warns, and then closes the breakout rooms.
func (s *step) runBreakoutTimer() {
	switch end := s.r.breakout.ClosesAt(); {
	case end.IsZero():
	case !s.now.Before(end):
		s.closeBreakout()
	case !s.r.breakoutWarned && end.Sub(s.now) <= breakoutWarning:
		s.emit(Event{Kind: BreakoutEnding, Until: end})
	}
}

// applyBreakout brings the members of the rooms that no longer exist back to the main room.
func (r *Roster) applyBreakout(next Breakout) {
	for _, m := range r.members {
		if !next.has(r.breakout.ID(m.Group)) {
			m.Group, m.NeedsHelp = 0, false
		}
		m.Broadcasts = m.Broadcasts && next.Open() && next.Round == r.breakout.Round
	}
	r.breakout, r.breakoutWarned = next, r.breakoutWarned && next.Until == r.breakout.Until
}

// muteDisplaced mutes the members whose rooms are about to vanish: they do not expect the main room to hear them.
func (s *step) muteDisplaced(next Breakout) {
	for _, m := range s.r.members {
		if !next.has(s.r.breakout.ID(m.Group)) {
			s.mute(m)
		}
	}
}

// restoreBreakout takes over the breakout rooms of the conference that a participant comes from, if their state is newer. A merge
// after a partition neither changes open rooms nor reopens closed ones. A participant whose room is gone returns to the main room,
// muted.
func (s *step) restoreBreakout(st *ParticipantState) {
	if fault.Planted(fault.GroupForgotten) {
		st.Group = 0
	}
	theirs, ours := st.Breakout, s.r.breakout
	adopt := theirs.Round > ours.Round || theirs.Round == ours.Round && theirs.Version > ours.Version
	if st.Bridged {
		adopt = theirs.Round > ours.Round && theirs.Open() && !ours.Open()
	}
	if adopt {
		s.muteDisplaced(theirs)
		s.setBreakout(theirs)
	}
	now := s.r.breakout
	if !now.has(st.GroupID()) {
		st.Group, st.NeedsHelp, st.Muted, st.Consent = 0, false, true, Consent{}
	}
	st.Broadcasts = st.Broadcasts && now.Open() && now.Round == theirs.Round
}

// restorePlacement puts a member whose seat has outlasted a partition where it believes to be.
func (s *step) restorePlacement(m *Member, st ParticipantState) {
	if m.Broadcasts && !st.Broadcasts {
		s.emit(Event{Kind: BroadcastStopped, Participant: m.ID})
	}
	if st.Breakout.Round == s.r.breakout.Round {
		s.move(m, st.Group)
		s.endWhispersTo(s.r.whispersAcross)
	}
	s.setLanguage(m, st.Language, st.Interprets)
}

// Misplaces reports whether a member has an audience that it does not expect, given its state st in another conference.
func (r *Roster) Misplaces(m *Member, st ParticipantState) bool {
	otherRoom := st.Group != 0 && st.GroupID() != r.breakout.ID(m.Group)
	otherChannel := st.Interprets && (!m.Interprets || m.Language != st.Language)
	return !m.Muted && (otherRoom || otherChannel || m.Broadcasts && !st.Broadcasts)
}
