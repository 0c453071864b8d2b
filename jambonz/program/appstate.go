package program

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// AppState is the call-control state of a call. It is part of the call's checkpoint, and travels with a call that another node is to
// make. Its JSON is the format between nodes.
type AppState struct {
	Known       store.CallID        `json:"Known,omitempty"` // see callinfo.Call
	Parent      store.CallID        `json:"Parent,omitempty"`
	Application store.ApplicationID `json:"Application,omitempty"`
	Program     *State              `json:"Program,omitempty"`    // nil if no verbs run
	Background  *State              `json:"Background,omitempty"` // of a call without verbs; see State.Background
	Keys        []control.Key       `json:"Keys,omitempty"`       // the idempotency keys of the last commands
	Meets       bool                `json:"Meets,omitempty"`      // the verbs continue when the call leaves its conference
	Muted       bool                `json:"Muted,omitempty"`
	Held        bool                `json:"Held,omitempty"`
	Records     bool                `json:"Records,omitempty"`
	Member      string              `json:"Member,omitempty"`    // the call's tag in its conference
	Absent      *queueing.Place     `json:"Absent,omitempty"`    // the queue place to keep after the call has ended
	TimeLimit   time.Duration       `json:"TimeLimit,omitempty"` // from the answer
	Ignored     []string            `json:"Ignored,omitempty"`   // as in control.CallRequest, until it is in the trace

	Payload  callinfo.Payload  `json:"Payload,omitzero"`
	Response callinfo.Response `json:"Response,omitzero"`
	Watched  bool              `json:"Watched,omitempty"` // another node that has asked for the call wants its responses
	Capture  *Capture          `json:"Capture,omitempty"`

	// The following fields are for a call that an application makes.

	Ordered bool      `json:"Ordered,omitempty"` // as in call.Party
	Hooks   DialHooks `json:"Hooks,omitzero"`
	Trunk   string    `json:"Trunk,omitempty"` // the carrier to use
	Auth    verb.Auth `json:"Auth,omitzero"`   // for a SIP host's challenge; after the answer the dialog has them
}

// TrunkNotAllowed is traced as an ignored property of a target.
const TrunkNotAllowed = "trunk (the operator has not allowed this carrier)"

// Choose takes the carrier or the credentials of a target.
func (s *AppState) Choose(to verb.Target) {
	switch to.Type {
	case "phone":
		s.Trunk = fmt.Sprintf("%.100s", to.Trunk)
	case "sip":
		s.Auth = to.Auth
	}
}
