package roster

import (
	"time"

	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// Standing is a participant's state, together with that of its conference. It is restored in the next conference after a move or
// failover, so that mutes, roles and the lock stay in force.
type ParticipantState struct {
	Role             store.Role `json:"role"`
	Owner            bool       `json:"owner,omitempty"`
	Muted            bool       `json:"muted,omitempty"`
	MutedByModerator bool       `json:"mutedByModerator,omitempty"`
	HandRaised       bool       `json:"handRaised,omitempty"`
	InLobby          bool       `json:"inLobby,omitempty"`
	Whisper          Whisper    `json:"aside,omitzero"`
	Order            Order      `json:"order,omitzero"`
	AnswerBy         time.Time  `json:"answerBy,omitzero"` // see Roster.AnswerBy
	Placement
	Traits
	Consent
	// The state of the conference.
	Locked    bool      `json:"locked,omitempty"`
	AllMuted  bool      `json:"allMuted,omitempty"`
	Open      bool      `json:"open,omitempty"`
	Lobby     Lobby     `json:"lobby,omitzero"`
	Bans      *BanList  `json:"bans,omitempty"`
	Sharing   Sharing   `json:"sharing,omitzero"`
	Breakout  Breakout  `json:"breakout,omitzero"`
	EndsAt    time.Time `json:"endsAt,omitzero"` // zero: no end is scheduled
	Recording Recording `json:"recording,omitzero"`
	Captions  *Captions `json:"captions,omitempty"`
	// Schedule is the room's schedule, if it has changed since the conference started.
	Schedule  *schedule.Schedule `json:"schedule,omitempty"`
	Timetable Timetable          `json:"timetable,omitzero"`
	// Leaving is set if the conference is moving to another node, and this node is about to release its callers.
	Leaving bool `json:"leaving,omitempty"`
	// Homeward is set if the conference is merging into its room's main conference.
	Homeward bool `json:"homeward,omitempty"`
	// Bridged is set if the participant comes from a local conference into the main one, which has continued without it.
	Bridged bool `json:"bridged,omitempty"`
	// Connected is set if both parties of a bridge have joined.
	Connected bool `json:"connected,omitempty"`
	// Calling is set if the first party of a bridge rejoins while the second one rings.
	Calling bool `json:"calling,omitempty"`
	// PeerLost is set while a bridge waits for its other party to rejoin.
	PeerLost bool `json:"peerLost,omitempty"`
	// PeerHolds is set if the other party of a bridge has put the call on hold.
	PeerHolds bool `json:"peerHolds,omitempty"`
	// Next is the destination of a bridge's party that was transferred to a party of another call; nil if it stays.
	Next *Spec `json:"next,omitempty"`
	// Failure is the outcome of the bridge's last transfer, if that has failed.
	Failure TransferFailure           `json:"transferFailure,omitzero"`
	Bridge  intern.Value[BridgeState] `json:"bridge,omitzero"`
}

// BridgeState is what the focus of a bridge tells a party beside the roster.
type BridgeState struct {
	// Transfer is the bridge's transfer while its target rings, or nil.
	Transfer *Attempt `json:"transfer,omitempty"`
	// Peer is the other party of a bridge.
	Peer Party `json:"peer,omitzero"`
	// Partner is the only other participant of an ad-hoc conference, with nothing but its media. Several have just Media.Mixed.
	Partner Party `json:"partner,omitzero"`
}

// Lasting returns the state without the fields that announce something, which the next conference must not get.
func (st ParticipantState) Lasting() ParticipantState {
	st.Leaving, st.Homeward, st.Next, st.Failure = false, false, nil, TransferFailure{}
	st.Bridge.Set(BridgeState{}) // it would be stored with the event of its return
	return st
}

// StateOf returns a member's state, or false for a non-member.
func (r *Roster) StateOf(id store.ParticipantID) (ParticipantState, bool) {
	m := r.Member(id)
	if m == nil {
		return ParticipantState{}, false
	}
	st := ParticipantState{Role: m.Role, Owner: m.Owner, Muted: m.Muted, MutedByModerator: m.MutedByModerator, HandRaised: m.HandRaised,
		Order: m.Order, Whisper: m.Whisper, Bans: r.bans, Sharing: r.sharing,
		Traits: m.Traits, Consent: m.Consent, InLobby: m.InLobby, Lobby: r.lobby, Placement: m.Placement, Breakout: r.breakout,
		Locked: r.locked, AllMuted: r.allMuted, Open: r.open, EndsAt: r.endAt, Recording: r.Recording(), Connected: r.rules().twoParty &&
			len(r.members) > 1}
	st.PeerLost, st.PeerHolds, st.Captions = r.peerLost, r.peerHolds(id), r.Captions()
	st.AnswerBy = r.AnswerBy(id)
	st.Timetable, st.Schedule = r.Timetable(), r.time.rescheduled
	return st, true
}

// Newcomer returns the initial state of a participant who joins in this role.
func (r *Roster) Newcomer(role store.Role) ParticipantState {
	return ParticipantState{Role: role, MutedByModerator: r.allMuted && role != store.RoleModerator,
		InLobby: r.lobby.On && role != store.RoleModerator, Lobby: r.lobby, Bans: r.bans, Sharing: r.sharing, Timetable: r.Timetable(),
		Locked: r.locked, AllMuted: r.allMuted, Open: r.open, EndsAt: r.endAt, Recording: r.Recording(), Captions: r.Captions()}
}

// bridge joins what two conferences have decided while they did not know of each other: the stricter one wins.
func (s *step) bridge(st *ParticipantState) {
	if st.AllMuted && !s.r.allMuted {
		s.emit(Event{Kind: AllMuted})
	}
	if s.r.allMuted && st.Role != store.RoleModerator && !st.Interprets {
		st.MutedByModerator = true
	}
	st.Bridged = false
}

// Lacks returns the events that would restrict the member's audio at least as much as st does.
func (m *Member) Lacks(st ParticipantState) (events []Event) {
	if st.Role == store.RoleListenOnly && m.Role == store.RoleSpeaker {
		events = append(events, Event{Kind: RoleChanged, Participant: m.ID, Role: st.Role})
	}
	if st.MutedByModerator && !m.MutedByModerator {
		events = append(events, Event{Kind: ModMuted, Participant: m.ID})
	}
	// A member who has started a whisper is muted, as when its listener is gone. So is a moderator who was made a listener.
	if !m.Muted && (st.Muted || st.Whisper.To != "" && st.Whisper != m.Whisper || st.Role == store.RoleListenOnly && m.Moderates()) {
		events = append(events, Event{Kind: Muted, Participant: m.ID, MutedByApplication: st.MutedByApplication})
	}
	if m.MutedByApplication && st.Muted && !st.MutedByApplication {
		events = append(events, Event{Kind: Muted, Participant: m.ID})
	}
	return events
}

// Return adds a participant who rejoins from the conference that this one replaces. It had a seat there, so neither the lock nor
// the participant limit applies. The first participant to rejoin also restores the conference's state.
func (r *Roster) Return(now time.Time, id store.ParticipantID, caller string, st ParticipantState) ([]Event, error) {
	if r.ended {
		return nil, ErrEnded
	}
	kept := r.Member(id)
	if kept != nil && !st.Bridged {
		return nil, nil
	}
	s := r.step(now, By{Participant: id})
	if r.Moderators() > 0 {
		st.EndsAt = time.Time{} // one has come back since
	}
	s.restoreLobby(&st)
	s.restoreBans(st.Bans)
	s.restoreSharing(&st)
	s.restoreBreakout(&st)
	if st.Bridged {
		s.bridge(&st)
	}
	if r.allMuted && !st.AllMuted && st.Role != store.RoleModerator && !st.Interprets { // a moderator was back first, and has muted all
		st.MutedByModerator = true
	}
	if st.Locked && !r.locked || st.AllMuted && !r.allMuted || st.Open && !r.open || !st.EndsAt.IsZero() && r.endAt.IsZero() {
		s.emit(Event{Kind: Restored, State: &ParticipantState{Locked: st.Locked || r.locked, AllMuted: st.AllMuted || r.allMuted,
			Open: st.Open || r.open, EndsAt: st.EndsAt}})
	}
	s.restoreTime(st)
	if kept != nil { // the cut was so short that its seat is still here, as it was before
		s.restorePlacement(kept, st)
		for _, e := range kept.Lacks(st) {
			s.emit(e)
		}
		if !st.InLobby && st.Lobby != (Lobby{}) { // a moderator on its side of the partition has admitted it
			s.admit(kept)
		}
		return s.events, nil
	}
	st.Owner = st.Owner && r.owner() == nil
	had := st
	had.AnswerBy = time.Time{}
	had.Recording, had.Breakout, had.Captions, had.Bans = Recording{}, Breakout{}, nil, nil // they have events of their own
	s.emit(Event{Kind: Returned, Participant: id, Caller: caller, State: &had})
	s.endWhispersTo(func(m *Member) bool { return r.isOneSidedWhisper(m) || r.whispersAcross(m) })
	if st.Role == store.RoleModerator {
		s.moderatorIn()
	}
	s.resumeCaptions(st.Captions)
	if rec := st.Recording; rec.On() && !r.Recording().On() && r.recorded < rec.ID { // ids grow with time
		s.nextSegment(rec)
	}
	return s.events, nil
}
