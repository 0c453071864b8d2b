package lookup

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Store finds the objects that a request names. The store and a draft implement it.
type Store interface {
	backend.AccountFinder
	store.NameLister
	Names(ctx context.Context, ids []string) (map[string]string, error)
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	CustomersNamed(ctx context.Context, s store.Scope, name string) ([]store.Customer, error)
	RoomsNamed(ctx context.Context, s store.Scope, name string, p store.Page) ([]store.Room, error)
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	ProductNamed(ctx context.Context, idOrName string) (store.Product, error)
	AccessNumber(ctx context.Context, s store.Scope, id store.AccessNumberID) (store.AccessNumber, error)
	AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
}

// Finder binds a lookup to a store.
func Finder[T any](db Store, lookUp func(context.Context, Store, string) (T, error)) func(context.Context, string) (T, error) {
	return func(ctx context.Context, idOrName string) (T, error) {
		return lookUp(ctx, db, idOrName)
	}
}

// pathRequest is a request whose path names an object.
type pathRequest interface{ IDOrName() string }

// WithFound gives a handler the object that the request's path names.
func WithFound[T any, I pathRequest, O any](find func(context.Context, string) (T, error),
	handle func(context.Context, T, I) (*O, error)) func(context.Context, I) (*O, error) {
	return func(ctx context.Context, in I) (*O, error) {
		object, err := find(ctx, in.IDOrName())
		if err != nil {
			return nil, err
		}
		return handle(ctx, object, in)
	}
}

// Account finds an account by id or name, within the caller's scope.
func Account(ctx context.Context, db backend.AccountFinder, idOrName string) (store.Account, error) {
	scope := auth.CallerOf(ctx).Scope
	if uuid.Validate(idOrName) == nil {
		a, err := db.Account(ctx, scope, store.AccountID(idOrName))
		if !errors.Is(err, store.ErrNotFound) {
			return a, err
		}
	}
	return db.AccountByName(ctx, scope, idOrName)
}

// AccountIn is Account for an account named in a body or a query. A missing one is an invalid request, not an unknown path.
func AccountIn(ctx context.Context, db Store, idOrName string) (store.Account, error) {
	a, err := Account(ctx, db, idOrName)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return a, Missing(ctx, db, http.StatusUnprocessableEntity, store.NamedAccount, idOrName)
	case err == nil && !a.RemovedAt.IsZero():
		return a, problem.New(http.StatusUnprocessableEntity, "account %q has been removed; restore it first", a.Name)
	}
	return a, err
}

// Customer finds a customer, even a removed one, by id or name within the caller's scope.
func Customer(ctx context.Context, db Store, idOrName string) (c store.Customer, err error) {
	scope := auth.CallerOf(ctx).Scope
	if uuid.Validate(idOrName) == nil {
		if c, err = db.Customer(ctx, scope, store.CustomerID(idOrName)); !errors.Is(err, store.ErrNotFound) {
			return c, err
		}
	}
	found, err := db.CustomersNamed(ctx, scope, idOrName)
	switch {
	case err != nil:
		return c, err
	case len(found) == 0:
		return c, problem.New(http.StatusNotFound, "customer %q not found; list the customers to check its id or name", idOrName)
	case len(found) > 1 && found[0].RemovedAt.IsZero():
		return c, problem.New(http.StatusConflict, "customer %q: %d have a similar name; give an id, such as %s or %s", idOrName, len(found),
			found[0].ID, found[1].ID)
	}
	return found[0], nil
}

// CustomerIn returns the id of an optional customer named in a body.
func CustomerIn(ctx context.Context, db Store, idOrName string) (store.CustomerID, error) {
	if idOrName == "" {
		return "", nil
	}
	c, err := Customer(ctx, db, idOrName)
	var p interface{ GetStatus() int }
	switch {
	case errors.As(err, &p) && p.GetStatus() == http.StatusNotFound:
		return "", Missing(ctx, db, http.StatusUnprocessableEntity, store.NamedCustomer, idOrName)
	case err == nil && !c.RemovedAt.IsZero():
		return "", problem.New(http.StatusUnprocessableEntity, "customer %q has been removed; restore it first", c.Name)
	}
	return c.ID, err
}

// Number finds an access number by id or in any notation, within the caller's scope.
func Number(ctx context.Context, db Store, country telephone.Country, idOrNumber string) (store.AccessNumber, error) {
	id := store.AccessNumberID(idOrNumber)
	if uuid.Validate(idOrNumber) != nil {
		text := idOrNumber
		if typed, err := country.Typed(text); err == nil {
			text = typed
		}
		for form := range country.Read(text).Forms() {
			n, err := db.AccessNumberByNumber(ctx, form)
			if errors.Is(err, store.ErrNotFound) {
				continue
			}
			if err != nil {
				return n, err
			}
			id = n.ID
			break
		}
	}
	n, err := db.AccessNumber(ctx, auth.CallerOf(ctx).Scope, id)
	if errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusNotFound, "access number %q not found; list the numbers to check it", idOrNumber)
	}
	return n, err
}

// ProductID returns the id of an optional product named in a body.
func ProductID(ctx context.Context, db Store, idOrName string) (store.ProductID, error) {
	if idOrName == "" {
		return "", nil
	}
	p, err := db.ProductNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = Missing(ctx, db, http.StatusUnprocessableEntity, store.NamedProduct, idOrName)
	}
	return p.ID, err
}

// RoomIn returns the id of an optional room named in a body.
func RoomIn(ctx context.Context, db Store, idOrName string) (store.RoomID, error) {
	if idOrName == "" || uuid.Validate(idOrName) == nil {
		return store.RoomID(idOrName), nil
	}
	found, err := db.RoomsNamed(ctx, auth.CallerOf(ctx).Scope, idOrName, store.Page{Limit: 2})
	switch {
	case err != nil:
		return "", err
	case len(found) == 0:
		return "", Missing(ctx, db, http.StatusUnprocessableEntity, store.NamedRoom, idOrName)
	case len(found) > 1:
		return "", problem.New(http.StatusUnprocessableEntity, "room %q: several have this name; give an id, such as %s or %s", idOrName,
			found[0].ID, found[1].ID)
	}
	return found[0].ID, nil
}

// Tariff finds a tariff by id or name.
func Tariff(ctx context.Context, db Store, idOrName string) (store.Tariff, error) {
	t, err := db.TariffNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = Missing(ctx, db, http.StatusNotFound, store.NamedTariff, idOrName)
	}
	return t, err
}

// ReplicatedUser finds a user of the caller's scope, and its customer, without waiting for a distant or unavailable database. Another
// customer's user gives the same error as a missing one.
func ReplicatedUser(ctx context.Context, replica backend.Copy, realm, username string) (store.SIPUser, store.CustomerID, error) {
	var account store.Account
	u, err := UserFor(ctx, replica, realm, auth.CallerOf(ctx).Scope.CustomerID, username)
	if err == nil {
		account, err = replica.Account(ctx, auth.CallerOf(ctx).Scope, u.AccountID)
	}
	if errors.Is(err, store.ErrNotFound) {
		return store.SIPUser{}, "", fmt.Errorf("SIP user %q: %w", username, store.ErrNotFound)
	}
	return u, account.CustomerID, err
}
