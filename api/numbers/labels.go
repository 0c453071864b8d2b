package numbers

import (
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// labeller names the destinations of the numbers of one response. It takes the replica, which does not wait for a distant database, and
// reads each customer and account once, so that a user's number costs one query.
type labeller struct {
	backend.Copy
	realm     string
	customers map[store.CustomerID]store.Customer
	accounts  map[scopedAccount]store.Account
}

type scopedAccount struct {
	customer store.CustomerID
	id       store.AccountID
}

func (h NumberResource) newLabeller() labeller {
	return labeller{h.replica, h.realm, map[store.CustomerID]store.Customer{}, map[scopedAccount]store.Account{}}
}

func (l labeller) Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error) {
	return readOnce(l.customers, id, func() (store.Customer, error) { return l.Copy.Customer(ctx, s, id) })
}

func (l labeller) Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error) {
	return readOnce(l.accounts, scopedAccount{s.CustomerID, id}, func() (store.Account, error) { return l.Copy.Account(ctx, s, id) })
}

func readOnce[K comparable, V any](known map[K]V, key K, read func() (V, error)) (V, error) {
	if v, found := known[key]; found {
		return v, nil
	}
	v, err := read()
	if err == nil {
		known[key] = v
	}
	return v, err
}

func (l labeller) label(ctx context.Context, n *v1.AccessNumber) error {
	if n.RoomID != "" {
		n.Destination = &v1.NumberDestination{Kind: kindRoom, ID: n.RoomID}
	}
	if n.Forwarding == nil || n.CustomerID == "" {
		return nil
	}
	contact, err := signaling.ReadContact(n.Forwarding.Contact)
	if err != nil || !strings.EqualFold(contact.Host, l.realm) {
		return nil // a telephone number, or another host
	}
	scope := store.Scope{CustomerID: store.CustomerID(n.CustomerID), AccountID: auth.CallerOf(ctx).Scope.AccountID}
	escaped, _, _ := strings.Cut(contact.User, ";")
	name, _ := url.PathUnescape(escaped) // nobody has the empty name
	if name == store.NoDestination {
		n.Destination = &v1.NumberDestination{Kind: kindNone}
		return nil
	}
	if user, err := findUser(ctx, l, l.realm, scope, name); !errors.Is(err, store.ErrNotFound) {
		n.Destination = new(userDestination(user))
		return err
	}
	switch found, err := l.FindGroups(ctx, scope, name); {
	case err == nil:
		n.GroupID, n.GroupName, n.Destination = string(found[0].ID), found[0].Name, new(groupDestination(found[0]))
	case !errors.Is(err, store.ErrNotFound):
		return err
	case scope.AccountID == "": // otherwise it may be another account's
		n.Destination = &v1.NumberDestination{Kind: kindNone}
	}
	return nil
}
