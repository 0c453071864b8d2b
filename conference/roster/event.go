package roster

import (
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// Kind is the type of an event. The comment of each constant names the fields that it uses.
type Kind string

const (
	Started        Kind = "started"       // Settings; always the first
	Joined         Kind = "joined"        // Role, Owner, Caller, MutedByModerator, InLobby, Traits
	Returned       Kind = "returned"      // Caller, State: rejoined from the conference that this one replaces
	Restored       Kind = "restored"      // Standing: conference state taken over from there
	Left           Kind = "left"          // Cause
	RoleChanged    Kind = "role"          // Role
	OwnerChanged   Kind = "owner"         // Participant is the new owner
	Muted          Kind = "muted"         // only the participant can lift it, unless MutedByApplication
	Unmuted        Kind = "unmuted"       //
	ModMuted       Kind = "mod-muted"     // by a moderator or the API
	ModUnmuted     Kind = "mod-unmuted"   //
	AllMuted       Kind = "all-muted"     // everyone but moderators
	AllUnmuted     Kind = "all-unmuted"   //
	Held           Kind = "held"          // the participant's phone has put the call on hold
	Resumed        Kind = "resumed"       //
	HandRaised     Kind = "hand-raised"   //
	HandLowered    Kind = "hand-lowered"  //
	WhisperStarted Kind = "talks-aside"   // Aside: a whisper has started
	WhisperEnded   Kind = "talks-to-all"  // the whisper has ended
	MixedAt        Kind = "mixed-at"      // Node
	Locked         Kind = "locked"        // only moderators may join
	Unlocked       Kind = "unlocked"      //
	Opened         Kind = "opened"        // the first moderator of a moderated room has joined
	EndScheduled   Kind = "end-scheduled" // the last moderator has left; the conference ends at Until
	EndCancelled   Kind = "end-cancelled" // a moderator has rejoined
	ClosingSoon    Kind = "closing-soon"  // the room's schedule ends the conference at Until
	Rescheduled    Kind = "rescheduled"   // Schedule, Timetable: the room was edited
	Ended          Kind = "ended"         // Cause; always the last

	Extended         Kind = "extended"          // Until, Timetable
	ExtensionOffered Kind = "extension-offered" // to the moderators, after ClosingSoon
	TimetableSet     Kind = "timetable-set"     // Timetable: brought by a participant, or that of the next occurrence

	UnmuteRequested Kind = "unmute-requested" // a moderator or an application asks the participant to unmute itself
	UnmuteDeclined  Kind = "unmute-declined"  // the participant stays muted

	LobbyEnabled  Kind = "lobby-enabled"  // LobbyVersion
	LobbyDisabled Kind = "lobby-disabled" // LobbyVersion
	Admitted      Kind = "admitted"       // from the lobby
	SentToLobby   Kind = "sent-to-lobby"  // the guest had joined after a failover, before the lobby was restored

	Banned      Kind = "banned"       // Caller, Ban; Left follows
	Unbanned    Kind = "unbanned"     // Ban
	BanRestored Kind = "ban-restored" // Caller, Ban: from the conference that this one replaces

	SharingRestricted Kind = "sharing-restricted" // SharingVersion: only moderators may share a screen
	SharingAllowed    Kind = "sharing-allowed"    // SharingVersion

	BreakoutOpened   Kind = "breakout-opened"   // Breakout
	BreakoutChanged  Kind = "breakout-changed"  // Breakout: the number of rooms, or the timer
	BreakoutEnding   Kind = "breakout-ending"   // the timer closes them at Until
	BreakoutClosed   Kind = "breakout-closed"   // Breakout; everybody is back in the main room
	MovedToGroup     Kind = "moved-to-room"     // Group
	BroadcastStarted Kind = "broadcast-started" // a moderator speaks to all rooms
	BroadcastStopped Kind = "broadcast-stopped" //
	HelpRequested    Kind = "help-requested"    // from a breakout room
	HelpEnded        Kind = "help-ended"        //
	LanguageChanged  Kind = "language"          // Language, Interprets

	RecordingStarted Kind = "recording-started" // Recording
	RecordingResumed Kind = "recording-resumed" // Recording: it continues with this segment
	RecordingStopped Kind = "recording-stopped" // Recording, Reason
	RecordingFailed  Kind = "recording-failed"  // Recording, Reason; the conference continues

	CaptionsStarted Kind = "captions-started" // Captions
	CaptionsResumed Kind = "captions-resumed" // Captions: those of the conference that this one replaces
	CaptionsStopped Kind = "captions-stopped" // Captions
)

// Event is one entry of a conference's history.
type Event struct {
	Kind        Kind                `json:"-"`
	At          time.Time           `json:"-"`
	Participant store.ParticipantID `json:"-"` // empty if the event concerns the whole conference
	By          string              `json:"-"` // a participant's id, "api:NAME", or empty for the roster's own rules

	Role             store.Role         `json:"role,omitempty"`
	Owner            bool               `json:"owner,omitempty"`
	Caller           string             `json:"caller,omitempty"`
	MutedByModerator bool               `json:"mutedByModerator,omitempty"`
	Cause            store.ReleaseCause `json:"cause,omitempty"`
	Until            time.Time          `json:"until,omitzero"`
	Settings         *Settings          `json:"settings,omitempty"`
	Schedule         *schedule.Schedule `json:"schedule,omitempty"`
	Timetable        *Timetable         `json:"timetable,omitempty"`
	State            *ParticipantState  `json:"standing,omitempty"`
	Recording        *Recording         `json:"recording,omitempty"`
	Captions         *Captions          `json:"captions,omitempty"`
	Reason           store.RecordingEnd `json:"reason,omitempty"`
	Node             *store.Place       `json:"node,omitempty"`
	Whisper          *Whisper           `json:"aside,omitempty"`
	Traits

	MutedByApplication bool `json:"mutedByApplication,omitempty"`
	HeldByApplication  bool `json:"heldByApplication,omitempty"`

	InLobby      bool   `json:"inLobby,omitempty"`
	LobbyVersion uint32 `json:"lobbyVersion,omitempty"`

	Ban            *Ban   `json:"ban,omitempty"`
	SharingVersion uint32 `json:"sharingVersion,omitempty"`

	Breakout   *Breakout `json:"breakout,omitempty"`
	Group      Group     `json:"group,omitempty"`
	Language   string    `json:"language,omitempty"`
	Interprets bool      `json:"interprets,omitempty"`
}
