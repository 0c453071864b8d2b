package lookup

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
)

// UserFinder is the store, a draft or the replica.
type UserFinder interface {
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
}

// UserFor returns the user that a name means to a customer, which may be empty: the one in its SIP domain, or else the one with just that
// name. That may be another customer's, so the caller must check its account.
func UserFor(ctx context.Context, db UserFinder, realm string, customer store.CustomerID, name string) (store.SIPUser, error) {
	if customer != "" && store.DomainOf(name) == "" {
		c, err := db.Customer(ctx, store.Scope{}, customer)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return store.SIPUser{}, err
		}
		if c.Domain != "" {
			if u, err := db.SIPUser(ctx, realm, store.QualifiedName(name, c.Domain)); !errors.Is(err, store.ErrNotFound) {
				return u, err
			}
		}
	}
	return db.SIPUser(ctx, realm, store.QualifiedName(name, ""))
}

// UsernameFor is UserFor for a name that need not exist, which it returns as it is.
func UsernameFor(ctx context.Context, db UserFinder, realm string, customer store.CustomerID, name string) (string, error) {
	if name == "" {
		return "", nil
	}
	u, err := UserFor(ctx, db, realm, customer, name)
	if errors.Is(err, store.ErrNotFound) {
		return name, nil
	}
	return u.Username, err
}
