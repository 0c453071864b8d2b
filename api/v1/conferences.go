package v1

import (
	"encoding/json"
	"time"
)

// Place is where something runs.
type Place struct {
	Site string `json:"site"`
	Node string `json:"node"`
}

// Conference is one use of a room, from its first participant to its last.
type Conference struct {
	ID         string    `json:"id"`
	RoomID     string    `json:"roomId"`
	RoomName   string    `json:"roomName" doc:"The room's name when the conference began"`
	CustomerID string    `json:"customerId"`
	AccountID  string    `json:"accountId"`
	Kind       string    `json:"kind" enum:"main,local" doc:"local: run by a site that cannot reach the home site"`
	Focus      Place     `json:"focus" doc:"The node that hosts it"`
	Epoch      uint64    `json:"epoch"`
	StartedAt  time.Time `json:"startedAt"`
	EndedAt    time.Time `json:"endedAt,omitzero"`
	EndReason  string    `json:"endReason,omitempty"`
	TwoParty   bool      `json:"twoParty,omitempty" doc:"It is a phone call, and its room is not stored"`
}

// ConferenceState is a conference at one instant of its history.
type ConferenceState struct {
	Conference
	At           time.Time `json:"at" doc:"The instant that is shown"`
	Phase        string    `json:"phase" enum:"not-started,waiting,open,ended" doc:"waiting: a moderated room without a moderator so far"`
	Locked       bool      `json:"locked" doc:"Only moderators may join"`
	Lobby        bool      `json:"lobby,omitempty" doc:"New guests wait until they are admitted"`
	AllMuted     bool      `json:"allMuted" doc:"Applies to everyone but moderators, including those who join later"`
	EndsAt       time.Time `json:"endsAt,omitzero" doc:"When it ends: at closesAt, or earlier unless a moderator returns"`
	ClosesAt     time.Time `json:"closesAt,omitzero" doc:"The scheduled end, with extensions. Absent if it has none, or may run over"`
	RecordingID  string    `json:"recordingId,omitempty" doc:"Absent if it is not being recorded"`
	Breakout     *Breakout `json:"breakout,omitempty" doc:"Absent unless breakout rooms are open"`
	Languages    []string  `json:"languages,omitempty" nullable:"false" doc:"The language channels"`
	Captions     bool      `json:"captions,omitempty" doc:"Speech is being recognized"`
	Participants []Member  `json:"participants" nullable:"false" doc:"Current participants, by join time"`

	Bans              []Ban `json:"bans,omitempty" nullable:"false" doc:"Removed participants who may not join again, the oldest first"`
	SharingRestricted bool  `json:"sharingRestricted,omitempty" doc:"Only moderators may share a screen"`
	Source
}

// Ban keeps a removed participant out of a conference.
type Ban struct {
	ParticipantID  string    `json:"participantId"`
	Caller         string    `json:"caller"`
	At             time.Time `json:"at"`
	Unrecognizable bool      `json:"unrecognizable,omitempty" doc:"It can call again: it has no caller ID, or that of another participant"`
}

// Breakout is the state of a conference's breakout rooms.
type Breakout struct {
	Rooms    int       `json:"rooms" doc:"How many there are. They are numbered from 1"`
	ClosesAt time.Time `json:"closesAt,omitzero" doc:"Absent if there is no timer"`
}

// BreakoutEdit opens breakout rooms, or changes those that are open.
type BreakoutEdit struct {
	Rooms      int  `json:"rooms" minimum:"1" maximum:"50" doc:"If there were more, the participants of the others return to the main room"`
	Distribute bool `json:"distribute,omitempty" doc:"Move the main room's guests, except interpreters, to the emptiest rooms"`
	// Seconds counts from now.
	Seconds *int `json:"seconds,omitempty" minimum:"0" maximum:"86400" doc:"Close them after this time. 0: never. Absent: no change"`
}

// Source is the origin of a response that is not from the database.
type Source struct {
	FromNodes *FromNodes `json:"fromNodes,omitempty" doc:"Present if the database is unavailable and the data comes from the nodes"`
}

// Told returns FromNodes, which is nil for a response from the database.
func (s Source) Told() *FromNodes { return s.FromNodes }

// FromNodes describes the reliability of a response that comes from the nodes instead of the database.
type FromNodes struct {
	AsOf   time.Time    `json:"asOf" doc:"When the nodes were queried"`
	Silent []SilentNode `json:"silent,omitempty" nullable:"false" doc:"Nodes that did not respond. Their conferences are missing"`
}

// SilentNode is a node that did not answer.
type SilentNode struct {
	Place
	Problem string `json:"problem"`
}

// Member is a present participant.
type Member struct {
	ParticipantID    string    `json:"participantId"`
	Caller           string    `json:"caller"`
	Role             string    `json:"role" enum:"moderator,speaker,listen-only"`
	Owner            bool      `json:"owner"`
	Muted            bool      `json:"muted" doc:"Self-muted"`
	MutedByModerator bool      `json:"mutedByModerator"`
	UnmuteRequested  bool      `json:"unmuteRequested,omitempty" doc:"The participant was asked to unmute and has not responded"`
	OnHold           bool      `json:"onHold"`
	HandRaised       bool      `json:"handRaised"`
	InLobby          bool      `json:"inLobby,omitempty" doc:"Waits to be admitted"`
	TalksTo          string    `json:"talksTo,omitempty" doc:"The only participant who hears this one (whisper). Absent: all do"`
	Private          bool      `json:"private,omitempty" doc:"Hears only the participants who whisper to this one"`
	BreakoutRoom     int       `json:"breakoutRoom,omitempty" doc:"Absent: the main room"`
	Broadcasting     bool      `json:"broadcasting,omitempty" doc:"All breakout rooms hear and see this moderator"`
	NeedsHelp        bool      `json:"needsHelp,omitempty" doc:"Has asked a moderator to visit its breakout room"`
	Language         string    `json:"language,omitempty" doc:"Its language channel. Absent: the floor"`
	Interpreter      bool      `json:"interpreter,omitempty" doc:"Speaks into that channel"`
	JoinedAt         time.Time `json:"joinedAt"`
	Heard            bool      `json:"heard" doc:"This participant's audio reaches the others, or talksTo"`
	Hearing          bool      `json:"hearing"`
	Talking          bool      `json:"talking" doc:"Speaking now. Always false for a past instant"`
	Level            float64   `json:"level,omitempty" doc:"Recent voice level in dBFS while talking; 0 is the maximum"`
	Hears            []string  `json:"hears,omitempty" nullable:"false" doc:"The participants whom this one hears. Absent if empty, and in conferences of more than 100"`
}

// ConferenceEvent is one entry of a conference's history.
type ConferenceEvent struct {
	Seq           int64           `json:"seq"`
	At            time.Time       `json:"at"`
	Kind          string          `json:"kind"`
	ParticipantID string          `json:"participantId,omitempty"`
	By            string          `json:"by,omitempty" doc:"A participant's id or api:NAME. Absent if the room's rules caused it"`
	Detail        json.RawMessage `json:"detail,omitempty"`
}

// Participant is one stay of one caller in one conference.
type Participant struct {
	ID           string    `json:"id"`
	ConferenceID string    `json:"conferenceId"`
	RoomID       string    `json:"roomId"`
	CustomerID   string    `json:"customerId"`
	AccountID    string    `json:"accountId" doc:"The account that pays"`
	CallID       string    `json:"callId"`
	Role         string    `json:"role" enum:"moderator,speaker,listen-only"`
	Owner        bool      `json:"owner"`
	Caller       string    `json:"caller"`
	Called       string    `json:"called"`
	Ingress      Place     `json:"ingress" doc:"The node that has the caller's SIP dialog"`
	Focus        Place     `json:"focus" doc:"The node that mixes the stay"`
	JoinedAt     time.Time `json:"joinedAt"`
	LeftAt       time.Time `json:"leftAt,omitzero"`
	Cause        string    `json:"cause,omitempty" doc:"Why the stay ended"`
	// Media is set while the participant is present. Afterwards the usage record has the data.
	Media *ParticipantMedia `json:"media,omitempty" doc:"Current media quality. Absent if the participant has left or the node does not respond"`
	Source
}

// ConferenceEdit changes only the fields that are set.
type ConferenceEdit struct {
	Locked   *bool `json:"locked,omitempty" doc:"Only moderators may join"`
	Lobby    *bool `json:"lobby,omitempty" doc:"true: new guests wait until they are admitted. false: also admits all who wait"`
	AllMuted *bool `json:"allMuted,omitempty" doc:"Applies to everyone but moderators, including those who join later"`

	SharingRestricted *bool `json:"sharingRestricted,omitempty" doc:"Only moderators may share a screen. Guests' running shares stop"`

	ExtendUntil *time.Time `json:"extendUntil,omitempty" doc:"It lasts at least until then: up to 24 hours after the end in its schedule"`
}

// ParticipantEdit changes only the fields that are set.
type ParticipantEdit struct {
	Admit *bool   `json:"admit,omitempty" doc:"For a guest in the lobby. true: let it in. false: turn it away, which ends its call"`
	Muted *bool   `json:"muted,omitempty" doc:"true: mute as a moderator. false: lift that mute; a self-muted participant is asked to unmute"`
	Role  *string `json:"role,omitempty" enum:"moderator,speaker,listen-only" doc:"A promoted listener is muted, and asked to unmute"`
	// TalksTo makes a coach of the participant or, with Private, has the two talk in private.
	TalksTo *string `json:"talksTo,omitempty" doc:"The only participant who is to hear this one (whisper). Empty: all"`
	Private bool    `json:"private,omitempty" doc:"With talksTo: the two hear nobody else"`

	BreakoutRoom *int    `json:"breakoutRoom,omitempty" minimum:"0" maximum:"50" doc:"Move it to this breakout room. 0: the main room"`
	Broadcasting *bool   `json:"broadcasting,omitempty" doc:"All rooms hear and see this moderator. It must be in the main room to start"`
	Language     *string `json:"language,omitempty" maxLength:"35" doc:"The language channel that it hears. Empty: the floor"`
	Interpreter  bool    `json:"interpreter,omitempty" doc:"With language: it interprets into that channel, once it has unmuted itself"`
}
