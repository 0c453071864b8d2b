package rights

import "github.com/conclave-voice/conclave/store"

// Request is one action of one actor.
type Request struct {
	Actor  Actor
	Action Action
	Call   Call
	Target Target
	// Payer is the account that a Place or an AddParty names.
	Payer store.AccountID
	// Wants are the marks that the actor asks for.
	Wants Marks
}

// Action is a thing that an actor can ask for. Its value completes the sentence "you may not".
type Action string

// The actions that reach a Target. The Call is the one that the target would join.
const (
	Dial  Action = "dial"
	Refer Action = "refer a call" // the peer makes the call to the target
	Watch Action = "watch a room" // subscribe to its roster from outside
)

// The actions that begin a Call by the API. The call to its target is a Dial of its own.
const (
	Place    Action = "place a call"
	AddParty Action = "add a party to a call"
)

// The actions on a live Call.
const (
	Answer   Action = "answer a call"
	PickUp   Action = "pick a call up"
	End      Action = "end a call"
	Hold     Action = "hold or mute a call"
	Play     Action = "send sounds or data to a call"
	Deflect  Action = "deflect a call"
	Transfer Action = "transfer or park a call" // the call's other party does a PassOn, or else the call is redirected
	PassOn   Action = "transfer the other party"
	Redirect Action = "redirect a call" // it leaves its other party, and dials a target itself
	Join     Action = "connect calls"
	Listen   Action = "listen to a call"
	Record   Action = "record a call"
	Script   Action = "run an application"
)

// The actions that record a phone call, which the operator must have allowed for the customer. Record, of programs, does not need that.
const (
	PressRecord Action = "start or stop a phone's recording"
	AutoRecord  Action = "record the calls of a user or a queue"
)

// Setting is the kind of conference that a call is for.
type Setting uint8

const (
	NewCall  Setting = iota // none yet: a phone dials
	TwoParty                // a bridge
	AdHoc                   // a conference without a stored room, or a call that only runs verbs
	InRoom                  // a stored room
)

// Call has the facts about the call that an action concerns.
type Call struct {
	// Account is that of the call, its bridge or its room.
	Account store.AccountID
	Setting Setting
	// Owner is that of a stored room.
	Owner Owner

	// Phone is the SIP user whose phone has the call, if any. PhoneAccount is that user's account.
	Phone        string
	PhoneAccount store.AccountID
	// RingsPhone is set until that phone answers.
	RingsPhone bool
	// Moved is the party that a PickUp, a Deflect, a Transfer or a Redirect would connect to somebody else.
	Moved Party

	// RecordingAllowed is the operator's permission for the customer. PhoneRecords is the setting of Phone.
	RecordingAllowed bool
	PhoneRecords     store.RecordCalls

	Emergency bool
	// Intercom is set for both parties of a call that a phone has answered by itself. HearsIntercom is set only for its caller.
	Intercom, HearsIntercom bool
}

// Owner is the person who owns a room. It is the zero value for a room of the account as a whole.
type Owner struct {
	Person store.PersonID
	// User is the person's SIP user. It is nil without one, and while the database is unavailable.
	User *store.SIPUser
}

// Party is one side of a conversation.
type Party struct {
	// User is the SIP user whose phone it is, if any. Account pays for its call.
	User    string
	Account store.AccountID
	// Private is set if the party is a conference. Whoever is connected to it would need no access code.
	Private bool
	// CalledOutside is set if the party is an outside number that we have called.
	CalledOutside bool
	// With is the SIP user who hears the party or is called for it, if any.
	With string
}

// Reach is a kind of target, as far as rights and payers differ.
type Reach uint8

const (
	Inside    Reach = iota // a feature, an application or a trusted SIP host
	Colleague              // a SIP user of the customer
	Group
	Room      // by its id, and so without an access code
	OwnNumber // a number of the customer or of a room, or a room to which the actor has been admitted
	Outside   // a number at a carrier, or of another customer's phones
	Short     // a public short number
	EmergencyService
)

// Target has the facts about a callee.
type Target struct {
	Reach Reach
	// Account is that of a colleague, a group or a room.
	Account store.AccountID
	// Owner is that of a room.
	Owner Owner
	// AllowsIntercom is the setting of a colleague's office.
	AllowsIntercom bool
}

func (t Target) isNumber() bool {
	return t.Reach == OwnNumber || t.Reach == Outside || t.Reach == Short
}

// Marks are the properties of a call that later checks read.
type Marks struct {
	// Emergency passes all limits. Withheld hides the caller. Intercom asks the callee's phones to answer by themselves.
	Emergency, Withheld, Intercom bool
}

// Grant allows an action.
type Grant struct {
	// Payer pays for the call that the action makes. It is empty if the action makes none, or if the called number names the payer.
	Payer store.AccountID
	Marks
}
