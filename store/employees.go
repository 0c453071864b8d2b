package store

import (
	"context"
	"strings"
)

// The roles of employees: people who work at a customer without administering it. No API token has them.
const (
	TokenMember       TokenRole = "member"       // its own rooms, with their conferences, recordings and transcripts
	TokenReceptionist TokenRole = "receptionist" // a member who also works the customer's switchboard
)

// IsEmployee reports whether the role is that of a member or a receptionist.
func (r TokenRole) IsEmployee() bool { return r == TokenMember || r == TokenReceptionist }

// Employment is what only a customer's person has.
type Employment struct {
	// AccountID pays for the rooms that a member or a receptionist creates.
	AccountID AccountID
	// UserKey is the SIPUser.Key of the person's phone, or empty. It counts only while the person's customer has that user.
	UserKey string
}

func (p Person) validateRole() error {
	if p.Role.IsEmployee() {
		return first(belongs("person", TokenCustomer, p.CustomerID), identified("account of a "+string(p.Role), p.AccountID))
	}
	if p.AccountID != "" || p.UserKey != "" && p.Role == TokenOperator {
		return invalid("role of a person", p.Role, "only a member or a receptionist has an account, and an operator has no SIP user")
	}
	return belongs("person", p.Role, p.CustomerID)
}

const ownerPrefix = "owner:"

// OwnerScope has the rooms that a person owns, with their conferences, participants, recordings and transcripts. Its AccountID is a value
// that no account has, so code that knows nothing of owners finds nothing, also at a node of an earlier release.
func OwnerScope(c CustomerID, p PersonID) Scope {
	return Scope{CustomerID: c, AccountID: AccountID(ownerPrefix + p)}
}

// Owner returns the person of an OwnerScope. It is empty for any other scope.
func (s Scope) Owner() PersonID {
	if id, is := strings.CutPrefix(string(s.AccountID), ownerPrefix); is {
		return PersonID(id)
	}
	return ""
}

// OwnerPhone is the owner of a room, with its SIP user. It is the zero value for a room without an owner.
type OwnerPhone struct {
	Person PersonID
	// UserKey is as in Employment. A replica has no people, so it leaves the key empty.
	UserKey string
}

// MaxOwnedRooms bounds the rooms of one person.
const MaxOwnedRooms = 200

// RoomOwners is the part of a Draft that assigns rooms to people. Pass it rooms that the same draft has read or created.
type RoomOwners interface {
	// RoomOwner returns the zero Person if the room has no owner.
	RoomOwner(ctx context.Context, r Room) Person
	// SetRoomOwner gives a room to a person of its customer, or with an empty id to nobody. ErrConflict: the person has MaxOwnedRooms.
	SetRoomOwner(ctx context.Context, r Room, id PersonID) error
	// ReleaseRooms takes all rooms from a person, also removed ones, and revokes the links to their recordings.
	// It returns the rooms that exist.
	ReleaseRooms(ctx context.Context, id PersonID) []Room
}

// Ownership is a room with its owner, as an Auditor gets it.
type Ownership struct {
	Room  Room
	Owner PersonID
}
