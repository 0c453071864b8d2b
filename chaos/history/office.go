package history

import "time"

// Office is what the phones of a scenario's office have seen.
type Office struct {
	Days []Day `json:"days"`
	// Until is when the lamps were last looked at, after the system had come to rest.
	Until time.Time `json:"until"`
	// Charges are the account's usage records that cost money, except those of conferences.
	Charges []Charge `json:"charges,omitempty"`
}

// Party is one of the four people of a day.
type Party string

const (
	Outsider     Party = "caller"
	Receptionist Party = "receptionist"
	Colleague    Party = "colleague"
	Owner        Party = "owner" // of the mailbox
)

// Parties are all of them.
var Parties = []Party{Outsider, Receptionist, Colleague, Owner}

// Action is a step of a day.
type Action string

const (
	Dial     Action = "dial"     // the caller dials, and the receptionist's phone rings
	Answer   Action = "answer"   // the two talk
	Hold     Action = "hold"     // the caller hears music
	Park     Action = "park"     // the receptionist transfers the caller to the slot
	Retrieve Action = "retrieve" // the colleague dials the slot, and talks to the caller
	Transfer Action = "transfer" // the owner's phone rings in vain; the caller hears the greeting, and speaks
	Leave    Action = "leave"    // the caller hangs up, which leaves the message
	Listen   Action = "listen"   // the owner hears the caller's message
	Finish   Action = "finish"   // the owner hangs up
)

// Actions are the steps of every day, in order.
var Actions = []Action{Dial, Answer, Hold, Park, Retrieve, Transfer, Leave, Listen, Finish}

// Day is the way of one outside call through the office. It has its own number, users and park slot.
type Day struct {
	Name   string           `json:"name"`
	Number string           `json:"number"`
	Sites  map[Party]string `json:"sites"` // of the phones
	// Steps end with the first one that has failed.
	Steps   []Step    `json:"steps"`
	Hearing []Hearing `json:"hearing,omitempty"`
	Lamps   []Lamp    `json:"lamps"`
	// Answered and Ended are those of the outside call, as its caller knows them.
	Answered time.Time `json:"answered,omitzero"`
	Ended    time.Time `json:"ended,omitzero"`
}

// Step is an action, from the first key until the phones have heard its result.
type Step struct {
	Action Action    `json:"action"`
	From   time.Time `json:"from"`
	To     time.Time `json:"to"`
	// Waits is the part of that time which is meant to pass, in ringing, prompts and speech.
	Waits   time.Duration `json:"waits,omitempty"`
	Failure string        `json:"failure,omitempty"`
}

// Hearing is a time between two steps, throughout which a party should hear another one, or the music.
type Hearing struct {
	Who   Party     `json:"who"`
	Whom  Party     `json:"whom,omitempty"` // empty: the music
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Heard []Span    `json:"heard"`
}

// Key is what a lamp shows: the calls of a Party, the day's park slot, or the owner's new messages.
type Key string

const (
	SlotKey    Key = "slot"
	MessageKey Key = "message"
)

// Light is the state of a lamp.
type Light string

const (
	Dark     Light = "dark"
	Blinking Light = "blinking"
	Lit      Light = "lit"
)

// Lamp is a subscription that a phone has made once, before the first fault.
type Lamp struct {
	Phone Party  `json:"phone"`
	Key   Key    `json:"key"`
	Shown []Show `json:"shown"`
	// Failure is set if the system no longer knew the subscription at the end.
	Failure string `json:"failure,omitempty"`
}

// Show is a NOTIFY that has set a lamp.
type Show struct {
	At    time.Time `json:"at"`
	Light Light     `json:"light"`
	Node  string    `json:"node"` // that has sent it
}

// Charge is a usage record of a call.
type Charge struct {
	Called string `json:"called"`
	Record
}
