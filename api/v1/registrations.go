package v1

import (
	"time"
)

// RegistrationHistory says when phones have registered, were refused, and went away.
type RegistrationHistory struct {
	Items  []RegistrationEvent `json:"items" nullable:"false" doc:"The latest first"`
	Silent []SilentNode        `json:"silent,omitempty" nullable:"false" doc:"Nodes whose entries are missing"`

	CompleteSince time.Time `json:"completeSince,omitzero" doc:"A node is new or has crashed, and has no earlier entries"`
}

// RegistrationEvent is an event with its repetitions, such as a registration with its refreshes.
type RegistrationEvent struct {
	At        time.Time `json:"at" doc:"When it last happened"`
	Since     time.Time `json:"since" doc:"When it first happened"`
	Count     int       `json:"count"`
	Event     string    `json:"event" enum:"registered,unregistered,displaced,disconnected,expired,refused"`
	Reason    string    `json:"reason,omitempty" doc:"The code for the cause of a refusal" example:"wrong-password"`
	Detail    string    `json:"detail,omitempty" doc:"Why the phone was refused or went away, in a sentence"`
	Username  string    `json:"username" doc:"The name that the phone has sent"`
	Agent     string    `json:"agent,omitempty" doc:"The User-Agent that the phone has sent"`
	Source    string    `json:"source" doc:"Its source address"`
	Transport string    `json:"transport"`
	Node      Place     `json:"node"`
}
