package rights

import (
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Role is a kind of actor. Its values are part of the format between nodes.
type Role string

// The roles of the parties of calls.
const (
	// Configuration is something that a customer or the operator has set up: an application, a group, a forwarded number or a callback.
	Configuration Role = ""
	// Outsider is a party without credentials.
	Outsider Role = "outsider"
	// Endpoint is a party that we have called as the account's own: a PBX, or the first number of a click to call.
	Endpoint Role = "endpoint"
	// User is a SIP user, at its phone or by its forwardings.
	User Role = "user"
	// Moderator dials out from a stored room. The room's own list of numbers counts as one.
	Moderator Role = "moderator"
)

// The roles of the senders of API requests.
const (
	Reader       Role = "reader"
	Member       Role = "member"
	Receptionist Role = "receptionist"
	AccountToken Role = "account"
	// Manager may do everything within a customer, as a reseller may.
	Manager  Role = "manager"
	Operator Role = "operator"
)

// RoleOf returns the role of an API token or a session.
func RoleOf(r store.TokenRole) Role {
	switch r {
	case store.TokenOperator:
		return Operator
	case store.TokenCustomer, store.TokenReseller:
		return Manager
	case store.TokenAccount:
		return AccountToken
	case store.TokenReceptionist:
		return Receptionist
	case store.TokenMember:
		return Member
	}
	return Reader
}

// Actor is the party that asks. Its JSON is the format between nodes.
type Actor struct {
	Role Role `json:"Role,omitempty"`
	// Account is set if the actor belongs to one account, and has no SIP user: a group, an application or an account token.
	Account store.AccountID `json:"Account,omitempty"`
	// UserKey is the store.SIPUser.Key of an employee's phone, if it has one.
	UserKey string `json:"UserKey,omitempty"`
	// User is the SIP user in whose name the actor asks, or nil. Each node reads it anew, so that a withdrawn right ends at once.
	User *store.SIPUser `json:"-"`
	// Received is set if the actor passes somebody else's call on, which its phone has received.
	Received bool `json:"Received,omitempty"`
	// RefersNumbers is the operator's permission for an application to refer calls to telephone numbers.
	RefersNumbers bool `json:"-"`
}

// OfUser returns the actor of a SIP user's phone.
func OfUser(u store.SIPUser) Actor { return Actor{Role: User, User: &u} }

// OwnAccount returns the actor's account. It is empty for an actor that uses the account of the call.
func (a Actor) OwnAccount() store.AccountID {
	if a.User != nil {
		return a.User.AccountID
	}
	return a.Account
}

// IsEmployee reports whether the actor is a person who has only the rights of its own SIP user.
func (a Actor) IsEmployee() bool { return a.Role == Member || a.Role == Receptionist }

// OfVerbs returns the actor of the verbs that an actor gives to a call. Unless they are an employee's, they run as the account's
// application.
func (a Actor) OfVerbs() Actor {
	if !a.IsEmployee() || fault.Planted(fault.ActorDropped) {
		return Actor{}
	}
	return Actor{Role: a.Role, UserKey: a.UserKey, Received: a.Received}
}

// Is reports whether the actor's SIP user has a name.
func (a Actor) Is(user string) bool { return a.User != nil && a.User.Username == user }

// configures reports whether the actor may read the access codes of the account's rooms, or was set up by somebody who may.
func (a Actor) configures() bool {
	return a.Role == Configuration || a.Role == AccountToken || a.Role == Manager || a.Role == Operator
}
