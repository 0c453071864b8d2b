package roster

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// Traits are a member's properties that are fixed when it joins.
type Traits struct {
	Program bool `json:"program,omitempty"` // a customer application's audio stream, not a caller
	Ends    bool `json:"ends,omitempty"`    // the conference ends when it leaves
	Invited bool `json:"invited,omitempty"` // the conference has called it, so it skips the lobby
}

// Consent says whose consent is needed to unmute a member. It is zero for a member that is not Muted.
type Consent struct {
	MutedByApplication bool `json:"mutedByApplication,omitempty"` // others may unmute it without asking
	UnmuteRequested    bool `json:"unmuteRequested,omitempty"`    // the member has not answered yet
}

// Member is a current participant.
type Member struct {
	ID                store.ParticipantID
	Caller            string
	Role              store.Role
	Owner             bool
	Muted             bool // by the participant, unless MutedByApplication
	MutedByModerator  bool
	OnHold            bool
	HeldByApplication bool // with OnHold: its phone has not put the call on hold
	HandRaised        bool
	InLobby           bool
	Whisper           Whisper
	Order             Order
	Placement
	Traits
	Consent
	JoinedAt            time.Time
	Node                store.Place // the node that mixes it; the zero value: the focus
	listenerAbsentSince time.Time   // zero unless its whisper's listener is absent
}

// Moderates reports whether the member is a moderator.
func (m *Member) Moderates() bool { return m.Role == store.RoleModerator }

// Settings are the room's settings that the roster needs.
type Settings struct {
	Moderated       bool              `json:"moderated,omitempty"`
	Lobby           bool              `json:"lobby,omitempty"`
	EndGrace        time.Duration     `json:"endGrace,omitempty"`        // ns; see store.Room
	LostGrace       time.Duration     `json:"lostGrace,omitempty"`       // ns
	MaxParticipants int               `json:"maxParticipants,omitempty"` // 0: no limit
	Music           bool              `json:"music,omitempty"`
	Record          store.RecordMode  `json:"record,omitempty"`
	Schedule        schedule.Schedule `json:"schedule,omitzero"`
	RunOver         bool              `json:"runOver,omitempty"`
	Version         int64             `json:"version,omitempty"`   // of a stored room
	Pair            bool              `json:"pair,omitempty"`      // a two-party bridge
	Made            bool              `json:"made,omitempty"`      // created by a customer application
	OnTheSpot       bool              `json:"onTheSpot,omitempty"` // ad hoc, from live calls: it ends when one caller is left
	Languages       []string          `json:"languages,omitempty"` // the channels
}

// SettingsOf returns the Settings of a room.
func SettingsOf(r Spec) Settings {
	return Settings{Moderated: r.Moderated, Lobby: r.Lobby, EndGrace: r.EndGrace, LostGrace: r.LostGrace,
		MaxParticipants: r.MaxParticipants, Music: r.Music, Record: r.Recording.Mode, Schedule: r.Schedule, Pair: r.TwoParty, Made: r.AppControlled,
		OnTheSpot: r.Opener != "", Languages: r.Interpretation, RunOver: r.RunOver, Version: r.Version}
}

// Roster is the state of one conference. Create one with Start or Replay.
type Roster struct {
	settings       Settings
	members        []*Member // by arrival
	byID           map[store.ParticipantID]*Member
	programs       int // among the members
	inLobby        int // likewise
	lobby          Lobby
	bans           *BanList
	sharing        Sharing
	locked         bool
	allMuted       bool
	open           bool      // not moderated, or a moderator has been in
	endAt          time.Time // zero: no end is scheduled
	endCause       store.ReleaseCause
	time           timekeeping
	parted         time.Time // when the first participant rejoined from a lost conference, before any moderator
	alone          time.Time // since when a connected party has been alone, or zero
	peerLost       bool      // the other one was lost, and may rejoin
	leftBehind     bool      // the transferor of its only party has gone
	transfer       transfer  // of a bridge
	deserted       bool      // the last caller to leave an ad-hoc conference has hung up
	ended          bool
	continued      bool                    // a participant has rejoined from another conference
	breakoutWarned bool                    // of the end of the breakout timer
	recording      intern.Value[Recording] // zero: not recording
	recorded       store.RecordingID       // the last one that has ended here
	captions       captionState
	question       stayQuestion

	breakout Breakout
}

// Start returns the roster of a new, empty conference, and its first event.
func Start(now time.Time, s Settings) (*Roster, []Event) {
	r := &Roster{}
	first := r.step(now, By{})
	first.emit(Event{Kind: Started, Settings: &s})
	return r, first.events
}

// Replay builds a roster from a conference's events, starting with the first.
func Replay(events []Event) *Roster {
	r := &Roster{}
	r.Follow(events)
	return r
}

// Follow applies events from another roster of the same conference, that of the focus.
func (r *Roster) Follow(events []Event) {
	for _, e := range events {
		r.apply(e)
	}
}

// Members returns the participants in the order of joining. The slice and its elements belong to the roster, and change with it.
func (r *Roster) Members() []*Member { return r.members }

// Member returns a participant, or nil.
func (r *Roster) Member(id store.ParticipantID) *Member { return r.byID[id] }

func (r *Roster) add(m *Member) {
	if r.byID == nil {
		r.byID = map[store.ParticipantID]*Member{}
	}
	if r.rules().twoParty {
		m.Order.ArrivedAt, r.members = 0, append(r.members, m)
	} else {
		r.members = insertByArrival(r.members, m)
	}
	if r.byID[m.ID] == nil {
		r.byID[m.ID] = m
	}
	if m.Program {
		r.programs++
	}
	if m.InLobby {
		r.inLobby++
	}
}

// Programs returns the number of members that are audio streams of customer applications.
func (r *Roster) Programs() int { return r.programs }

// Len returns the number of members.
func (r *Roster) Len() int { return len(r.members) }

// Locked, AllMuted, Open and Ended report the state of the conference as a whole.
func (r *Roster) Locked() bool   { return r.locked }
func (r *Roster) AllMuted() bool { return r.allMuted }
func (r *Roster) Open() bool     { return r.open }
func (r *Roster) Ended() bool    { return r.ended }

// EndAt returns when the conference will end if nothing changes, or zero if no end is scheduled.
func (r *Roster) EndAt() time.Time {
	if closes := r.ClosesAt(); r.endAt.IsZero() || !closes.IsZero() && closes.Before(r.endAt) {
		return closes
	}
	return r.endAt
}

// Moderators returns the number of moderators.
func (r *Roster) Moderators() int {
	n := 0
	for _, m := range r.members {
		if m.Moderates() {
			n++
		}
	}
	return n
}

// apply changes the state by one event. An event about a non-member changes nothing.
func (r *Roster) apply(e Event) {
	defer r.pair(e)
	switch e.Kind {
	case Started:
		if e.Settings != nil {
			r.settings = *e.Settings
		}
		r.open, r.lobby.On = !r.settings.Moderated, r.settings.Lobby
		r.applyTime(e)
	case Joined:
		r.add(&Member{ID: e.Participant, Caller: e.Caller, Role: e.Role, InLobby: e.InLobby,
			Owner: e.Owner, MutedByModerator: e.MutedByModerator, Traits: e.Traits, JoinedAt: e.At})
		r.noteAbsentListeners(e.At)
	case Returned:
		r.continued = true
		if st := e.State; st != nil {
			r.add(&Member{ID: e.Participant, Caller: e.Caller, Role: st.Role, Owner: st.Owner,
				Muted: st.Muted, MutedByModerator: st.MutedByModerator, HandRaised: st.HandRaised, Order: st.Order, Whisper: st.Whisper,
				Traits: st.Traits, Consent: st.Consent, InLobby: st.InLobby, Placement: st.Placement, JoinedAt: e.At})
			r.noteAbsentListeners(e.At)
			if r.parted.IsZero() && r.Moderators() == 0 {
				r.parted = e.At
			}
		}
	case Restored:
		if st := e.State; st != nil {
			r.locked, r.allMuted, r.open = st.Locked, st.AllMuted, st.Open
			if !st.EndsAt.IsZero() {
				r.endAt, r.endCause = st.EndsAt, store.CauseEnded
			}
		}
	case Left:
		if m := r.Member(e.Participant); m != nil && m.Program {
			r.programs--
		}
		r.setInLobby(r.Member(e.Participant), false)
		r.members = slices.DeleteFunc(r.members, func(m *Member) bool { return m.ID == e.Participant })
		delete(r.byID, e.Participant)
		r.applyTime(e)
		r.noteAbsentListeners(e.At)
	case OwnerChanged:
		for _, m := range r.members {
			m.Owner = m.ID == e.Participant
		}
	case WhisperStarted, WhisperEnded:
		if m := r.Member(e.Participant); m != nil {
			m.Whisper = Whisper{}
			if e.Whisper != nil {
				m.Whisper = *e.Whisper
			}
			r.noteAbsentListeners(e.At)
		}
	case HandRaised:
		if m := r.Member(e.Participant); m != nil {
			m.HandRaised, m.Order.HandRaisedAt = true, afterAllHands(r.members, e.At)
		}
	case AllMuted, AllUnmuted:
		r.allMuted = e.Kind == AllMuted
		for _, m := range r.members {
			if !m.Moderates() && !m.Interprets {
				m.MutedByModerator, m.UnmuteRequested = r.allMuted, false
			}
		}
	case Locked, Unlocked:
		r.locked = e.Kind == Locked
	case LobbyEnabled, LobbyDisabled:
		r.lobby = Lobby{On: e.Kind == LobbyEnabled, Version: e.LobbyVersion}
	case Banned, Unbanned, BanRestored:
		r.bans = r.bans.with(e)
	case SharingRestricted, SharingAllowed:
		r.sharing = Sharing{Restricted: e.Kind == SharingRestricted, Version: e.SharingVersion}
	case Admitted, SentToLobby:
		r.setInLobby(r.Member(e.Participant), e.Kind == SentToLobby)
	case BreakoutOpened, BreakoutChanged, BreakoutClosed:
		if e.Breakout != nil {
			r.applyBreakout(*e.Breakout)
		}
	case BreakoutEnding:
		r.breakoutWarned = true
	case StayAsked, StayConfirmed, StayWithdrawn:
		r.question = stayQuestion{e.Participant, e.Until}
	case Opened:
		r.open = true
	case EndScheduled:
		r.endAt, r.endCause = e.Until, e.Cause
	case EndCancelled:
		r.endAt = time.Time{}
	case ClosingSoon, ExtensionOffered, Extended, Rescheduled, TimetableSet:
		r.applyTime(e)
	case Ended:
		r.ended = true
	case RecordingStarted, RecordingResumed:
		if e.Recording != nil {
			r.recording.Set(*e.Recording)
		}
	case RecordingStopped, RecordingFailed:
		r.recorded = r.Recording().ID
		r.recording.Set(Recording{})
	case CaptionsStarted, CaptionsResumed, CaptionsStopped:
		r.captions.apply(e)
	default:
		if m := r.Member(e.Participant); m != nil {
			m.apply(e)
		}
	}
}

// apply changes one member by an event that is about it alone.
func (m *Member) apply(e Event) {
	switch e.Kind {
	case RoleChanged:
		m.Role, m.Broadcasts = e.Role, false
		m.UnmuteRequested = m.UnmuteRequested && e.Role != store.RoleListenOnly
	case Muted, Unmuted:
		m.Muted, m.Consent = e.Kind == Muted, Consent{MutedByApplication: e.MutedByApplication}
	case UnmuteRequested, UnmuteDeclined:
		m.UnmuteRequested = e.Kind == UnmuteRequested
	case ModMuted, ModUnmuted:
		m.MutedByModerator, m.UnmuteRequested = e.Kind == ModMuted, false
	case Held, Resumed:
		m.OnHold, m.HeldByApplication = e.Kind == Held, e.HeldByApplication
	case HandLowered:
		m.HandRaised, m.Order.HandRaisedAt = false, 0
	case MovedToGroup:
		m.Group, m.NeedsHelp = e.Group, false
	case BroadcastStarted, BroadcastStopped:
		m.Broadcasts = e.Kind == BroadcastStarted
	case HelpRequested, HelpEnded:
		m.NeedsHelp = e.Kind == HelpRequested
	case LanguageChanged:
		m.Language, m.Interprets = e.Language, e.Interprets
	case MixedAt:
		if e.Node != nil {
			m.Node = *e.Node
		}
	}
}
