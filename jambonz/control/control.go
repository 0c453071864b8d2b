package control

import (
	"context"
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Node gives access to the calls of one node.
type Node interface {
	// Live returns up to MaxListed matching calls.
	Live(ctx context.Context, f callinfo.Filter) ([]callinfo.Call, error)
	// Places returns the entries of an account's named queue, or of all if name is empty.
	Places(ctx context.Context, account store.AccountID, name string) ([]queueing.Place, error)
	// Control runs a command. It returns ErrNoCall if the call is not at this node.
	Control(ctx context.Context, k Command) (Outcome, error)
	// Made returns the outcome of the call request with an idempotency key: ErrNoCall if there was none, and ErrUnsure while it runs.
	Made(ctx context.Context, key Key) (Outcome, error)
}

// Verb is the type of a Command. Its values must stay compatible between releases.
type Verb string

const (
	Answer   Verb = "answer"
	End      Verb = "end"
	Redirect Verb = "redirect" // Hook or Verbs; On: append to the current verbs
	Whisper  Verb = "whisper"  // Verbs
	Mute     Verb = "mute"     // On
	Hold     Verb = "hold"     // On; Hook: for verbs in place of the music
	Record   Verb = "record"   // On

	// RecordPhone presses the Record button of the call's phone: On.
	RecordPhone Verb = "record-phone"

	Keys     Verb = "keys"     // Text
	Tag      Verb = "tag"      // Data
	Member   Verb = "member"   // Text: its tag in its conference
	Coach    Verb = "coach"    // Text: the tag of its only listeners; empty: everybody
	Leave    Verb = "leave"    // its conference
	Stream   Verb = "stream"   // Verbs: a background listen; none: stop it
	Pause    Verb = "pause"    // On: the stream has no audio
	Open     Verb = "open"     // AdHoc: an ad-hoc conference; the outcome has its Room
	Enter    Verb = "enter"    // Room, Role
	Claim    Verb = "claim"    // a caller who waits in the queue Text: for an agent in Room, or for Hook or Verbs
	Ask      Verb = "ask"      // Hook, Text, Data: a child call queries this call's application; the outcome has Data
	Progress Verb = "progress" // Data: the Response to an outbound call, for the node that has asked for it
	Split    Verb = "split"    // Data: how the callee of its dial continues; Hook or Verbs, if any, as for Redirect
	Report   Verb = "report"   // Hook: where the call's status goes from now on
	Attend   Verb = "attend"   // for Conference or that of Room, not a call. Verbs: a listen; none: remove all listeners
	Reattend Verb = "reattend" // Data: a stream of a conference that has moved, for the conference that continues it
	Dub      Verb = "dub"      // Verbs: one dub
	Request  Verb = "request"  // Verbs: one sip:request
	Referred Verb = "referred" // Data: the callee of this call's dial has sent a REFER; the outcome's Data is the status to report
	AskHold  Verb = "ask-hold" // Data: that callee asks the onHoldHook; the outcome has Data
	Adopt    Verb = "adopt"    // Data: the state with which that callee leaves the dial, and runs verbs of its own

	Transcribed Verb = "transcribed" // Data: text of that callee's speech, for the dial's transcriptionHook
)

// Command is a request of an application or the API to a call. It names the desired state, not a change.
type Command struct {
	Verb  Verb         `json:"Verb"`
	Call  store.CallID `json:"Call,omitempty"`
	Scope store.Scope  `json:"Scope,omitzero"`
	// Actor is the sender of the API request that has caused the command. It is the zero value for an application.
	Actor rights.Actor `json:"Actor,omitzero"`
	// Account must own the call. If it is empty, any account in the scope may.
	Account store.AccountID `json:"Account,omitempty"`
	// By is the requesting user, for the trace. Without one, From is the call whose application makes the request.
	By   string       `json:"By,omitempty"`
	From store.CallID `json:"From,omitempty"`
	Key  Key          `json:"Key,omitempty"`
	// Token is the hash of that user's API token, if it has one. The audio streams that the command begins end with it.
	Token string `json:"Token,omitempty"`

	On         bool               `json:"On,omitempty"`
	Text       string             `json:"Text,omitempty"`
	Hook       verb.Hook          `json:"Hook,omitzero"`
	Verbs      []verb.Verb        `json:"Verbs,omitempty"`
	Data       json.RawMessage    `json:"Data,omitempty"`
	Room       *conference.Spec   `json:"Room,omitempty"`
	Role       store.Role         `json:"Role,omitempty"`
	Conference store.ConferenceID `json:"Conference,omitempty"`
	// To is the target of a Deflect or of a Redirect that is a transfer, or the first party to add after an Open.
	To    verb.Target `json:"To,omitzero"`
	Slot  int         `json:"Slot,omitempty"`
	AdHoc AdHoc       `json:"AdHoc,omitzero"`
}

// Outcome is the result of a command.
type Outcome struct {
	Call        store.CallID        `json:"Call,omitempty"`
	Room        *conference.Spec    `json:"Room,omitempty"`
	Participant store.ParticipantID `json:"Participant,omitempty"`
	Data        json.RawMessage     `json:"Data,omitempty"`
	Slot        int                 `json:"Slot,omitempty"`
	Status      int                 `json:"Status,omitempty"` // of a Refer: 200, or 486 if its target is busy
}

// CallRequest is a request to place a call.
type CallRequest struct {
	Actor   rights.Actor
	Account store.Account
	To      verb.Target
	From    string // caller ID; empty: the account's number
	By      string
	Key     Key
	Token   string        // as in Command
	Rings   time.Duration // ring timeout; 0: the default
	// CallbackOf is as in conference.Spec.
	CallbackOf store.CallID
	// Inviter is the SIP user who is shown as the caller, if any.
	Inviter string
	// Name and Headers are as in outbound.AppState.
	Name    string
	Headers []store.Header
	// TimeLimit ends the call so long after its answer, unless it is 0.
	TimeLimit time.Duration
	// Ignored names the properties of the request that have no effect, for the call's trace.
	Ignored []string
	// Jambonz marks a request to jambonz's REST path. Without an Application it has the dialect of the account's oldest one.
	Jambonz bool
	// The answered call joins Room. If that is nil, it runs Verbs, those of Hook, or else those of Application.
	Room        *conference.Spec
	Application store.ApplicationID
	Hook        verb.Hook
	StatusHook  verb.Hook
	ReferHook   verb.Hook
	Verbs       []verb.Verb
	Tag         json.RawMessage
	Voice       verb.Voice
}
