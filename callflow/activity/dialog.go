package activity

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Party is a SIP user or a park slot.
type Party struct {
	Customer store.CustomerID
	// Name is a user name, or the result of Slot.
	Name string
}

// Slot returns the Party.Name of a park slot. No user name has a colon.
func Slot(digit string) string { return "slot:" + digit }

// Dialog is a call of a party. Its field names are the format between nodes.
type Dialog struct {
	Party
	Call store.CallID
	Node store.Place // that has the call; the Board sets it
	// Called is set if the party has received the call, and not made it.
	Called   bool `json:",omitzero"`
	Answered bool `json:",omitzero"`
	// Holds is set while the party has the call on hold.
	Holds bool `json:",omitzero"`
	// The SIP dialog as the party's phone sees it. A tag may be empty before the answer.
	SIPCallID, LocalTag, RemoteTag string `json:",omitempty"`
	// Remote and RemoteName are the other party as this one is shown it.
	Remote, RemoteName string `json:",omitempty"`
	Since              time.Time
}

// Ringing reports whether the party's phone rings.
func (d Dialog) Ringing() bool { return d.Called && !d.Answered }
