package directory

import (
	"context"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

// Catalogue is the stored data that call setup reads.
type Catalogue interface {
	Offices
	store.PhoneBooks
	ListCallRules(ctx context.Context) ([]store.CallRule, error)
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error)
	CallLink(ctx context.Context, id store.CallLinkID) (store.CallLink, error)
	RoomByCode(ctx context.Context, codeSpace, code string) (store.CodeMatch, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
	OwnerPhone(ctx context.Context, id store.RoomID) (store.OwnerPhone, error)
	SearchSIPUsers(ctx context.Context, s store.UserSearch) ([]store.SIPUser, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
}

// Directory looks names up in one SIP realm.
type Directory struct {
	Catalogue
	Realm string
	// Logins may be nil.
	Logins Logins
}

// User returns a SIP user and its customer. The customer is empty if there is no such user.
func (d Directory) User(ctx context.Context, name string) (store.SIPUser, store.CustomerID) {
	if d.isLocal(ctx) {
		if user, customer := d.Logins.User(d.Realm, name); customer != "" { // else another node may have added it just now
			return user, customer
		}
	}
	user, err := d.SIPUser(ctx, d.Realm, name)
	if err != nil {
		return user, ""
	}
	account, _ := d.Account(ctx, store.Scope{}, user.AccountID)
	return user, account.CustomerID
}

// AddressOf returns a SIP user's address within its customer. A number that is forwarded to it rings the user's phones.
func (d Directory) AddressOf(user string) string {
	return "sip:" + store.LocalName(user) + "@" + d.Realm
}

// RoomAt returns the room of a conference URI (RFC 4579), whose user part is the room's id.
func (d Directory) RoomAt(ctx context.Context, id string) (room store.Room, found bool) {
	if uuid.Validate(id) != nil {
		return room, false
	}
	room, err := d.Room(ctx, store.Scope{}, store.RoomID(id))
	return room, err == nil
}
