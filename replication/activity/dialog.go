package activity

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Party is a SIP user, a park slot or a queue.
type Party struct {
	Customer store.CustomerID `json:"Customer"`
	// Name is a user name, or the result of Slot or Queue.
	Name string `json:"Name"`
}

// Slot returns the Party.Name of a park slot. No user name has a colon.
func Slot(digit string) string { return "slot:" + digit }

const queuePrefix = "queue:"

// Queue returns the Party.Name of a queue, whose dialogs are its waiting callers.
func Queue(id store.GroupID) string { return queuePrefix + string(id) }

// Queue returns the id of a party that is a queue.
func (p Party) Queue() (_ store.GroupID, is bool) {
	id, is := strings.CutPrefix(p.Name, queuePrefix)
	return store.GroupID(id), is
}

// QueuesOf returns the party that has the places in the queues of an account's applications. It is in no customer's office.
func QueuesOf(account store.AccountID) Party { return Party{Name: "queues:" + string(account)} }

// IsUser reports whether the party is a SIP user.
func (p Party) IsUser() bool { return !strings.Contains(p.Name, ":") }

func (p Party) hasLamp() bool {
	return p.Name != "" && p.IsUser() || strings.HasPrefix(p.Name, Slot(""))
}

// Dialog is a call of a party. Its JSON is the format between nodes.
type Dialog struct {
	Party
	Call store.CallID `json:"Call"`
	Node store.Place  `json:"Node"` // that has the call; the Board sets it
	// Called is set if the party has received the call, and not made it.
	Called   bool `json:"Called,omitzero"`
	Answered bool `json:"Answered,omitzero"`
	// Holds is set while the party has the call on hold.
	Holds bool `json:"Holds,omitzero"`
	// Offered is set while agents ring for the caller of a queue.
	Offered bool `json:"Offered,omitzero"`
	// The SIP dialog as the party's phone sees it. A tag may be empty before the answer.
	SIPCallID string `json:"SIPCallID,omitempty"`
	LocalTag  string `json:"LocalTag,omitempty"`
	RemoteTag string `json:"RemoteTag,omitempty"`
	// Remote and RemoteName are the other party as this one is shown it.
	Remote     string    `json:"Remote,omitempty"`
	RemoteName string    `json:"RemoteName,omitempty"`
	Since      time.Time `json:"Since"`
	Queued     Queued    `json:"Queued,omitzero"`
	// Unconfirmed is set in a report of a node that has stalled, and does not know yet whether it still has the call.
	Unconfirmed bool `json:"Unconfirmed,omitzero"`
}

// Queued is the rest of a place in a queue; see queueing.Place. It is the zero value for a live caller of an office queue.
type Queued struct {
	Queue    string       `json:"Queue,omitempty"`
	Call     store.CallID `json:"Call,omitempty"`
	Part     string       `json:"Part"`
	Priority int          `json:"Priority,omitzero"`
}

// Ringing reports whether the party's phone rings.
func (d Dialog) Ringing() bool { return d.Called && !d.Answered }
