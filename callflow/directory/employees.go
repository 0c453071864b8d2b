package directory

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/store"
)

// WithUser returns an actor with the SIP user that its key names now, if the customer has that user.
func (d Directory) WithUser(ctx context.Context, c store.CustomerID, a rights.Actor) (_ rights.Actor, err error) {
	if a.User == nil {
		a.User, err = d.userByKey(ctx, c, a.UserKey)
	}
	return a, err
}

// OwnerOf returns the owner of a stored room.
func (d Directory) OwnerOf(ctx context.Context, room store.Room) (rights.Owner, error) {
	owner, err := d.OwnerPhone(ctx, room.ID)
	if err != nil {
		return rights.Owner{}, err
	}
	user, err := d.userByKey(ctx, room.CustomerID, owner.UserKey)
	return rights.Owner{Person: owner.Person, User: user}, err
}

// userByKey returns nil if the customer has no such user.
func (d Directory) userByKey(ctx context.Context, c store.CustomerID, key string) (*store.SIPUser, error) {
	if key == "" || c == "" {
		return nil, nil
	}
	found, err := d.SearchSIPUsers(ctx, store.UserSearch{Customer: c, Realm: d.Realm, Key: key, Limit: 1})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return &found[0], nil
}
