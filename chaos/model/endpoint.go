package model

import (
	"fmt"
	"strconv"
	"strings"
)

// Endpoint is the phone of a customer's user, or an outside party behind a carrier's gateway. A user has an account of its own, which
// also pays for its number, its queue, its menu and its room.
type Endpoint struct {
	Name     string `json:"name"`
	Customer string `json:"customer,omitempty"` // empty: it is outside
	Node     string `json:"node"`               // at which it registers and dials
	Via      string `json:"via,omitempty"`      // the kind of its network; empty: open UDP
	// Mailbox sends a user's unanswered calls to voice mail.
	Mailbox bool `json:"mailbox,omitempty"`
	// Emergency makes an outside party an emergency service. Calls to it are free, and pass a block.
	Emergency bool `json:"emergency,omitempty"`
	// Mobile is the outside party that rings with a user's phone, if any.
	Mobile string `json:"mobile,omitempty"`

	LateOffer    bool  `json:"lateOffer,omitempty"`
	PCMA         bool  `json:"pcma,omitempty"`
	SessionTimer bool  `json:"sessionTimer,omitempty"`
	EventType    uint8 `json:"eventType,omitempty"` // of telephone events; 0: the node's

	// Sleeps makes a user's phone ring only after a push.
	Sleeps bool `json:"sleeps,omitempty"`

	// Bulk is a gateway for any number of silent calls at once, from the location From.
	Bulk bool   `json:"bulk,omitempty"`
	From string `json:"from,omitempty"`
}

// IsUser reports whether it registers.
func (e Endpoint) IsUser() bool { return e.Customer != "" }

// TakesCalls reports whether any node can call it.
func (e Endpoint) TakesCalls() bool { return e.IsUser() || e.Via == "" && !e.Bulk }

func (e Endpoint) isColleague(other Endpoint) bool { return e.IsUser() && e.Customer == other.Customer }

// EndpointExample has all that can be said of an endpoint.
const EndpointExample = "acme at a-1 via nat, mailbox, late offer, pcma, session timer, sleeps, mobile out1, events 96"

const outside = "outside"

// String is the endpoint without its name, as [ParseEndpoint] reads it.
func (e Endpoint) String() string {
	text := e.Customer + " at " + e.Node
	if !e.IsUser() {
		text = outside + text
	}
	if e.Via != "" {
		text += " via " + e.Via
	}
	for _, t := range e.traits() {
		if *t.is {
			text += ", " + t.name
		}
	}
	if e.Mobile != "" {
		text += ", mobile " + e.Mobile
	}
	if e.EventType != 0 {
		text += fmt.Sprint(", events ", e.EventType)
	}
	return text
}

type trait struct {
	name string
	is   *bool
}

func (e *Endpoint) traits() []trait {
	return []trait{{"emergency", &e.Emergency},
		{"mailbox", &e.Mailbox}, {"late offer", &e.LateOffer}, {"pcma", &e.PCMA}, {"session timer", &e.SessionTimer},
		{"sleeps", &e.Sleeps}}
}

// ParseEndpoint reads a text like [EndpointExample].
func ParseEndpoint(name, text string) (Endpoint, error) {
	e, phrases := Endpoint{Name: name}, strings.Split(text, ",")
	words := strings.Fields(phrases[0])
	if len(words) == 5 && words[3] == "via" {
		e.Via, words = words[4], words[:3]
	}
	if len(words) != 3 || words[1] != "at" {
		return e, fmt.Errorf("%q: write its customer or %q, and its node, as in: %s", phrases[0], outside, EndpointExample)
	}
	e.Node = words[2]
	if words[0] != outside {
		e.Customer = words[0]
	}
	if e.Via == "udp" {
		e.Via = ""
	}
	for _, phrase := range phrases[1:] {
		if phrase = strings.TrimSpace(phrase); !e.readTrait(phrase) {
			return e, fmt.Errorf("an endpoint has no %q: choose from those in: %s", phrase, EndpointExample)
		}
	}
	return e, nil
}

func (e *Endpoint) readTrait(phrase string) bool {
	for _, t := range e.traits() {
		if phrase == t.name {
			*t.is = true
			return true
		}
	}
	if name, is := strings.CutPrefix(phrase, "mobile "); is {
		e.Mobile = name
		return e.IsUser()
	}
	number, is := strings.CutPrefix(phrase, "events ")
	n, err := strconv.ParseUint(number, 10, 7)
	e.EventType = uint8(n)
	return is && err == nil && n >= 96
}
