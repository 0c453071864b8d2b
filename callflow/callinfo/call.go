package callinfo

import (
	"time"

	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/store"
)

// MaxListed calls fit the answer of a node.
const MaxListed = 1000

// Status is a call's progress.
type Status string

const (
	Ringing  Status = "ringing"
	Answered Status = "answered"
	Ended    Status = "ended"
)

// Call is a running call.
type Call struct {
	ID store.CallID `json:"ID"`
	// Known is the id that applications see. It differs from ID if one request rings several phones.
	Known       store.CallID        `json:"Known"`
	Parent      store.CallID        `json:"Parent,omitempty"`
	Customer    store.CustomerID    `json:"Customer"`
	Account     store.AccountID     `json:"Account"`
	Application store.ApplicationID `json:"Application,omitempty"`
	Direction   string              `json:"Direction"`
	From        string              `json:"From"`
	To          string              `json:"To"`
	Name        string              `json:"Name,omitempty"`    // of the caller
	Verstat     string              `json:"Verstat,omitempty"` // the STIR/SHAKEN verdict about the caller's number
	SIPCallID   string              `json:"SIPCallID"`
	Root        store.Root          `json:"Root,omitzero"` // as in store.Call
	Status      Status              `json:"Status"`
	SIPStatus   int                 `json:"SIPStatus"`
	Cause       store.ReleaseCause  `json:"Cause,omitempty"`
	StartedAt   time.Time           `json:"StartedAt"`
	AnsweredAt  time.Time           `json:"AnsweredAt,omitzero"`
	Node        store.Place         `json:"Node"`
	Tag         string              `json:"Tag,omitempty"`   // by which other calls in its conference address it
	Queue       string              `json:"Queue,omitempty"` // in which it waits
	Interests
	Membership
	Line
	Payload  intern.Value[Payload]  `json:"Payload,omitzero"`
	Response intern.Value[Response] `json:"Response,omitzero"` // of a call that an application has made
}

// Interests are those that others than Call.Account have in a call.
type Interests struct {
	// Payer pays for the call, if that is not Call.Account. It may see the call, and end it.
	Payer store.AccountID `json:"Payer,omitempty"`
	// Involved are the accounts of its phone and of its ad-hoc conference, if any.
	Involved [2]store.AccountID `json:"Involved,omitzero"`
	Stream   string             `json:"Stream,omitempty"` // the host that gets its audio
	// Emergency and EmergencyCallback mark the calls that outlast a block.
	Emergency         bool `json:"Emergency,omitempty"`
	EmergencyCallback bool `json:"EmergencyCallback,omitempty"`
	// Intercom marks both parties of a call that a phone was asked to answer by itself.
	Intercom bool `json:"Intercom,omitempty"`
}

// OutlastsBlocks reports whether no block ends a call.
func OutlastsBlocks(c *Call) bool { return c.Emergency || c.EmergencyCallback }

// Involves reports whether a call is one of some accounts'.
func Involves(c *Call, accounts map[store.AccountID]bool) bool {
	return accounts[c.Account] || accounts[c.Payer] || accounts[c.Involved[0]] || accounts[c.Involved[1]]
}

// Membership is a call's place in a conference. It is the zero value outside of one.
type Membership struct {
	Room        store.RoomID        `json:"Room,omitempty"`
	RoomName    string              `json:"RoomName,omitempty"`
	Pair        bool                `json:"Pair,omitempty"` // the conference is a two-party call
	Conference  store.ConferenceID  `json:"Conference,omitempty"`
	Participant store.ParticipantID `json:"Participant,omitempty"`
	Muted       bool                `json:"Muted,omitempty"`
	Held        bool                `json:"Held,omitempty"`
}

// Filter selects calls. An empty field matches all.
type Filter struct {
	Scope   store.Scope     `json:"Scope,omitzero"`
	Account store.AccountID `json:"Account,omitempty"`
	Call    store.CallID    `json:"Call,omitempty"`
	Room    store.RoomID    `json:"Room,omitempty"`
	Numbers []string        `json:"Numbers,omitempty"` // forms of one that calls or is called
	After   store.CallID    `json:"After,omitempty"`

	User    string                `json:"User,omitempty"`    // as in Line
	Invited store.RoomID          `json:"Invited,omitempty"` // as in Line
	Bridges map[store.RoomID]bool `json:"Bridges,omitempty"` // as BridgeOf returns them
}

// Covers reports whether the filter's scope and account include a call's owner or its payer.
func (f Filter) Covers(c *Call) bool {
	has := func(a store.AccountID) bool {
		return f.Scope.Covers(c.Customer, a) && (f.Account == "" || f.Account == a)
	}
	return has(c.Account) || c.Payer != "" && has(c.Payer)
}

// Line is a switchboard's view of a call.
type Line struct {
	User string `json:"User,omitempty"` // the SIP user whose phone has the call
	Slot int    `json:"Slot,omitempty"` // the park slot that the call stands for
	// Remote and RemoteName are the other party as the phone or the slot's lamp shows it.
	Remote     string `json:"Remote,omitempty"`
	RemoteName string `json:"RemoteName,omitempty"`
	Holds      bool   `json:"Holds,omitempty"` // the phone has put the call on hold
	// Received is set if the phone has answered somebody else's call.
	Received bool `json:"Received,omitempty"`
	// Answerable is set while a phone rings that can be answered remotely.
	Answerable bool      `json:"Answerable,omitempty"`
	Recording  Recording `json:"Recording,omitzero"`
	// Bridge is a two-party room that the call is not in: it rings for that room, or is a park slot whose Hairpin call is in it.
	Bridge  store.RoomID `json:"Bridge,omitempty"`
	Hairpin store.CallID `json:"Hairpin,omitempty"`
	// CallbackOf is as in conference.Spec. Only the events of the call's own node need it.
	CallbackOf store.CallID `json:"-"`
	// Invited is the ad-hoc conference's room for which an outbound call rings.
	Invited store.RoomID `json:"Invited,omitempty"`
	// ForRoom is set for the dial-out of a stored room, until its callee has joined.
	ForRoom bool `json:"ForRoom,omitempty"`
	// CalledBy is that room. Filter.Invited matches it too, at the call's own node.
	CalledBy store.RoomID `json:"-"`
}

// BridgeOf returns the two-party room that a call is in or belongs to, or "".
func BridgeOf(c Call) store.RoomID {
	if c.Pair {
		return c.Room
	}
	return c.Bridge
}

// Recording is the state of a phone's Record button. Its JSON also goes to the softphone.
type Recording struct {
	On       bool `json:"recording"`
	CanStart bool `json:"canStart"`
	CanStop  bool `json:"canStop"`
}
