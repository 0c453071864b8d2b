package history

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Event is what happened to a phone.
type Event string

// The events, as the API names them.
const (
	Registered   Event = "registered"
	Unregistered Event = "unregistered" // by a request of a phone
	Displaced    Event = "displaced"    // by the registration of another phone
	Disconnected Event = "disconnected" // the binding stays until it expires
	Expired      Event = "expired"
	Refused      Event = "refused"
)

// Reason says why a REGISTER was refused.
type Reason string

// The reasons, as the API and the metrics name them.
const (
	WrongPassword Reason = "wrong-password"
	UnknownUser   Reason = "unknown-user"
	NameMismatch  Reason = "name-mismatch"
	LockedOut     Reason = "locked-out"
	CallRule      Reason = "call-rule"
	TrustedSource Reason = "trusted-source"
	SessionEnded  Reason = "session-ended"
	DeviceRevoked Reason = "device-revoked"
	Malformed     Reason = "malformed"
	OutOfOrder    Reason = "out-of-order"
	Push          Reason = "push"
	Unavailable   Reason = "unavailable"
)

var reasonTexts = map[Reason]string{
	WrongPassword: "The password is wrong.",
	UnknownUser:   "No SIP user has this name.",
	NameMismatch:  "The phone's user name and its authentication name differ. Make them the same.",
	LockedOut:     "The phone is locked out after too many wrong passwords.",
	CallRule:      "No call rule admits this address and transport.",
	TrustedSource: "A call rule takes the PBX's address for a carrier's. The operator must put a digest rule for that address before it.",
	SessionEnded:  "The web phone's session has ended. Sign in again.",
	DeviceRevoked: "The device's credential is revoked or wrong. Give the phone a new URL.",
	Malformed:     "The phone's credentials are malformed.",
	OutOfOrder:    "A later request of this phone has arrived first.",
	Push:          "The app's push provider or its expiry time is not supported.",
	Unavailable:   "The database is unavailable, or the site has reached its limit of registrations.",
}

var eventTexts = map[Event]string{
	Unregistered: "A phone has asked to end this registration.",
	Displaced:    "A newer registration has taken its place.",
	Disconnected: "The connection was closed by the phone, the network or the server.",
	Expired:      "No refresh was seen in time. The phone may be switched off, or have lost its network.",
}

// Owner identifies a user. It has no name, because a name may pass to somebody else. The zero value owns the attempts of unknown users.
type Owner struct {
	Customer store.CustomerID `json:"customer"`
	Key      string           `json:"key"` // store.SIPUser.Key
}

// Entry is an event with its repetitions, such as a registration with its refreshes. Its JSON is the format between nodes.
type Entry struct {
	Event  Event       `json:"event"`
	Reason Reason      `json:"reason,omitempty"`
	First  time.Time   `json:"first"`
	Last   time.Time   `json:"last"`
	Count  int         `json:"count"`
	Node   store.Place `json:"node"`

	// The sender chooses User and Agent, so they must have passed call.Readable.
	User      string         `json:"user"`
	Agent     string         `json:"agent,omitempty"`
	Source    netip.AddrPort `json:"source"`
	Transport string         `json:"transport"`

	// Binding identifies one of the user's bindings at all nodes. It is 0 for a refusal.
	Binding uint32    `json:"binding,omitempty"`
	Until   time.Time `json:"until,omitzero"` // when a registration expires
}

// Explanation says in a sentence why a phone was refused or went away.
func (e *Entry) Explanation() string {
	if e.Event == Refused {
		return reasonTexts[e.Reason]
	}
	return eventTexts[e.Event]
}

// repeats ignores the port, because some phones open a connection for each request.
func (e *Entry) repeats(old *Entry) bool {
	return e.Source.Addr() == old.Source.Addr() && e.User == old.User && e.Event == old.Event && e.Reason == old.Reason &&
		e.Binding == old.Binding && e.Agent == old.Agent && e.Transport == old.Transport &&
		(e.Event != Registered || !e.Last.After(old.Until))
}
