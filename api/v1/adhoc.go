package v1

import "time"

// NewAdHocConference has the options of an ad-hoc conference. They cannot be changed later.
type NewAdHocConference struct {
	Name    string       `json:"name,omitempty" maxLength:"100" doc:"Shown in lists and usage records. Default: named after the caller"`
	Owner   string       `json:"owner,omitempty" maxLength:"255" doc:"The account that pays: id or name. Default: that of the call's SIP user, or the call's"`
	Prompts AdHocPrompts `json:"prompts,omitzero"`
}

// AdHocPrompts are the names of prompts that the customer has uploaded.
type AdHocPrompts struct {
	Welcome string `json:"welcome,omitempty" maxLength:"64" doc:"Played to each participant who joins" example:"custom-hello"`
	Join    string `json:"join,omitempty" maxLength:"64" doc:"Played to all when somebody joins"`
	Leave   string `json:"leave,omitempty" maxLength:"64" doc:"Played to all when somebody leaves"`
	Music   string `json:"music,omitempty" maxLength:"64" doc:"Played to a participant who is alone or on hold" example:"music-jazz"`
}

// AdHocConference is an active conference that was made from live calls. Its account is the owner, and its room name is its name.
type AdHocConference struct {
	Conference
	Present []Member     `json:"present" nullable:"false" doc:"By join time"`
	Gone    []GoneMember `json:"gone,omitempty" nullable:"false" doc:"By join time. Absent while the database is unavailable"`
}

// GoneMember is a participant who has left.
type GoneMember struct {
	ParticipantID string    `json:"participantId"`
	Caller        string    `json:"caller"`
	JoinedAt      time.Time `json:"joinedAt"`
	LeftAt        time.Time `json:"leftAt,omitzero" doc:"Absent until the database knows it"`
	Cause         string    `json:"cause,omitempty"`
}
