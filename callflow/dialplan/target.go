package dialplan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/store"
)

// Kind is a kind of target. Its values appear in the API.
type Kind string

const (
	Service   Kind = "service"    // a service or feature code, or the application for an account's phones
	SIPUser   Kind = "user"       // the registered phones of a user
	Group     Kind = "group"      // a ring group or a queue
	OwnNumber Kind = "own-number" // an access number
	OwnRoom   Kind = "room"
	SIPHost   Kind = "sip-host"
	Carrier   Kind = "carrier" // an outside number
)

// Target is where a call goes. Only the fields of its kind are set.
type Target struct {
	Kind Kind
	// Name is the callee in records and traces: the digits of a number, a user name, a SIP URI, or "room NAME".
	Name string

	// Handler answers a call to a Service, an OwnNumber, an OwnRoom, a queue or a menu.
	Handler Handler
	Room    store.Room
	User    store.SIPUser
	Group   store.Group
	// URI is that of a SIPHost. For a referral it is also set if the URI names a number.
	URI    string
	Routes []routing.Route // of a Carrier
	// Foreign marks an OwnNumber that leads to the phones or the application of another customer. A call to it has two legs.
	Foreign bool
	// Dialled marks a call that a phone makes or transfers itself. The dial plan does not set it.
	Dialled bool
	Prefix  Prefix
	// Grant names the payer and the marks of the call.
	Grant rights.Grant
	owner rights.Owner // of a room that is dialled by its id

	// Shortcut and Notes add to the explanation: the speed dial or redial that was used, and the settings of a user.
	Shortcut string
	Notes    []string
	// Presented is the caller ID of an explained call that leaves the customer, or "anonymous".
	Presented string
}

// IsNumber reports whether the target is a telephone number, ours or not.
func (t Target) IsNumber() bool { return t.Kind == Carrier || t.Kind == OwnNumber }

// Account returns that of a SIP user, a group or a room. It is empty for any other target.
func (t Target) Account() store.AccountID {
	return cmp.Or(t.User.AccountID, t.Group.AccountID, t.Room.AccountID)
}

// IsBridged reports whether a phone's call to the target has a second leg.
func (t Target) IsBridged() bool {
	return t.Kind == SIPUser || t.Kind == Group || t.Kind == Carrier || t.Foreign
}

// AddressName returns the user part of the address of a SIP user or a group. A group's name may need escaping, so that is its id.
func (t Target) AddressName() string {
	if t.Kind == Group {
		return string(t.Group.ID)
	}
	return t.Name
}

// CallerID returns the target as others are shown it.
func (t Target) CallerID() string {
	if t.IsNumber() && t.RouteKind() == store.RouteOrdinary {
		return "+" + t.Name
	}
	return t.Label()
}

// Label is Name as records and colleagues write it: a SIP user has no domain there.
func (t Target) Label() string {
	if t.Kind == SIPUser {
		return store.LocalName(t.Name)
	}
	return t.Name
}

// String explains the target.
func (t Target) String() string {
	parts := append([]string{t.describe() + t.Prefix.describe()}, t.Notes...)
	if t.Shortcut != "" {
		parts = append([]string{t.Shortcut}, parts...)
	}
	return strings.Join(parts, "; ")
}

func (t Target) describe() string {
	switch t.Kind {
	case Service:
		if c, known := t.Handler.Feature.Feature.Describe(); known {
			return fmt.Sprintf("%s is the feature %s (%s)", t.Name, c.Feature, c.Label)
		}
		return fmt.Sprintf("%s goes to the application %q", t.Name, t.Handler.Application)
	case SIPUser:
		return "the phones of the SIP user " + t.Name + " ring"
	case Group:
		return "the call goes to the group " + t.Name
	case OwnNumber:
		if t.Foreign {
			return t.Name + " is a number of another customer, and no carrier is used"
		}
		return fmt.Sprintf("%s is one of our own numbers (%s), and no carrier is used", t.Name, t.Handler.Application)
	case OwnRoom:
		return "the call goes straight into the " + t.Name
	case SIPHost:
		return t.Name + " is at a trusted host"
	}
	if t.IsEmergency() {
		return t.Name + " is an emergency number"
	}
	return t.CallerID() + " is an outside number"
}

// DialInstead is the error of a referral that the node must carry out itself, by a call to the target.
type DialInstead struct{ Target Target }

func (DialInstead) Error() string { return "the peer must not be asked to make this call" }
