package outbound

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/store"
)

// The office implements these interfaces. Their methods read memory, and any goroutine may call them.

// Forwarding has the rules of SIP users for calls to them.
type Forwarding interface {
	// Destination returns "" if calls are not forwarded under the condition.
	Destination(store.CustomerID, store.SIPUser, dialplan.ForwardCondition) string
	DoNotDisturb(store.CustomerID, store.SIPUser) bool
}

// SpeedDials has the short codes of SIP users, and their last destinations. A missing one is "".
type SpeedDials interface {
	Get(_ store.CustomerID, _ store.SIPUser, digits string) string
	Last(store.CustomerID, store.SIPUser) string
	SetLast(_ store.CustomerID, _ store.SIPUser, to string, now time.Time) error
}

// Groups has the state of groups and their members.
type Groups interface {
	// Sort puts members into the order in which they ring.
	Sort(_ store.Group, members []store.SIPUser)
	// Describe returns a member's name and status.
	Describe(store.Group, store.SIPUser) string
	// Period returns the present one of opening hours.
	Period(store.Group) store.OpeningPeriod
}
