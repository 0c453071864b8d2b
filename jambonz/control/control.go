package control

import (
	"context"
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Node is the calls of one node.
type Node interface {
	// Live are its calls that a filter lets through, MaxListed at most.
	Live(ctx context.Context, f callinfo.Filter) ([]callinfo.Call, error)
	// Places are those in queues of an account; name is that of one, or empty for all.
	Places(ctx context.Context, account store.AccountID, name string) ([]queueing.Place, error)
	// Control carries out a command. ErrNoCall: the call is not at this node.
	Control(ctx context.Context, k Command) (Outcome, error)
	// Made is what has come of a request for a call that had this key. ErrNoCall: none had. ErrUnsure: it is being made.
	Made(ctx context.Context, key Key) (Outcome, error)
}

// Verb says what a Command is about. Nodes of two versions know one another's.
type Verb string

const (
	Answer   Verb = "answer"
	End      Verb = "end"
	Redirect Verb = "redirect" // Hook or Verbs; On: after the verbs that there are
	Whisper  Verb = "whisper"  // Verbs
	Mute     Verb = "mute"     // On
	Hold     Verb = "hold"     // On; Hook: for verbs in place of the music
	Record   Verb = "record"   // On
	Keys     Verb = "keys"     // Text
	Tag      Verb = "tag"      // Data
	Member   Verb = "member"   // Text: its tag in its conference
	Coach    Verb = "coach"    // Text: the tag of who alone hears it; empty: all do
	Leave    Verb = "leave"    // its conference
	Stream   Verb = "stream"   // Verbs: a listen, which goes on beside other verbs; none: that ends
	Pause    Verb = "pause"    // On: the stream has no audio
	Open     Verb = "open"     // AdHoc: an ad-hoc conference; the outcome has its Room
	Enter    Verb = "enter"    // Room, Role
	Claim    Verb = "claim"    // a caller who waits in the queue Text: for an agent in Room, or for Hook or Verbs
	Ask      Verb = "ask"      // Hook, Text, Data: a call that this one has made asks its program; the outcome has Data
	Progress Verb = "progress" // Data: the Response to an outbound call, for the node that has asked for it
	Split    Verb = "split"    // Data: how the callee of its dial goes on; Hook or Verbs, if any, as for Redirect
	Report   Verb = "report"   // Hook: where the call's status goes from now on
	Attend   Verb = "attend"   // not a call, but Conference or that of Room. Verbs: a listen; none: all listeners go
	Reattend Verb = "reattend" // Data: a stream of a conference that has moved, for the conference that continues it
	Dub      Verb = "dub"      // Verbs: one dub
	Request  Verb = "request"  // Verbs: one sip:request
	Referred Verb = "referred" // Data: the callee of this call's dial has sent a REFER; the outcome's Data is the status to report
	AskHold  Verb = "ask-hold" // Data: that callee asks the onHoldHook; the outcome has Data
	Adopt    Verb = "adopt"    // Data: the state with which that callee leaves the dial, and runs verbs of its own

	Transcribed Verb = "transcribed" // Data: text of that callee's speech, for the dial's transcriptionHook
)

// Command is what a program or the API wants of a call. It names what is to be, and not a change.
type Command struct {
	Verb  Verb         `json:"Verb"`
	Call  store.CallID `json:"Call,omitempty"`
	Scope store.Scope  `json:"Scope,omitzero"`
	// Account is whose call it must be; empty: anybody's in the scope.
	Account store.AccountID `json:"Account,omitempty"`
	// By is the user who asks, for the trace. If none does, From is the call whose program does.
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

// Outcome is what has come of a command.
type Outcome struct {
	Call        store.CallID        `json:"Call,omitempty"`
	Room        *conference.Spec    `json:"Room,omitempty"`
	Participant store.ParticipantID `json:"Participant,omitempty"`
	Data        json.RawMessage     `json:"Data,omitempty"`
	Slot        int                 `json:"Slot,omitempty"`
	Status      int                 `json:"Status,omitempty"` // of a Refer: 200, or 486 if its target is busy
}

// Order asks for a call to be made.
type Order struct {
	Account store.Account
	To      verb.Target
	From    string // that is to be shown; empty: the account's number
	By      string
	Key     Key
	Token   string        // as in Command
	Rings   time.Duration // at most; 0: as long as telephones do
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
	// When it is answered it goes into Room or, if that is nil, does what a program says: Verbs, those of Hook, or else those of
	// Application.
	Room        *conference.Spec
	Application store.ApplicationID
	Hook        verb.Hook
	StatusHook  verb.Hook
	ReferHook   verb.Hook
	Verbs       []verb.Verb
	Tag         json.RawMessage
	Voice       verb.Voice
}
