package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// lookups finds the objects that a request names. The store and a draft implement it.
type lookups interface {
	accountFinder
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

// finder binds a lookup to a store.
func finder[T any](db lookups, lookUp func(context.Context, lookups, string) (T, error)) func(context.Context, string) (T, error) {
	return func(ctx context.Context, idOrName string) (T, error) {
		return lookUp(ctx, db, idOrName)
	}
}

// pathRequest is a request whose path names an object.
type pathRequest interface{ idOrName() string }

// withFound gives a handler the object that the request's path names.
func withFound[T any, I pathRequest, O any](find func(context.Context, string) (T, error),
	handle func(context.Context, T, I) (*O, error)) func(context.Context, I) (*O, error) {
	return func(ctx context.Context, in I) (*O, error) {
		object, err := find(ctx, in.idOrName())
		if err != nil {
			return nil, err
		}
		return handle(ctx, object, in)
	}
}

type accountFinder interface {
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	AccountByName(ctx context.Context, s store.Scope, name string) (store.Account, error)
}

// lookUpAccount finds an account by id or name, within the caller's scope.
func lookUpAccount(ctx context.Context, db accountFinder, idOrName string) (store.Account, error) {
	scope := auth.CallerOf(ctx).Scope
	if uuid.Validate(idOrName) == nil {
		a, err := db.Account(ctx, scope, store.AccountID(idOrName))
		if !errors.Is(err, store.ErrNotFound) {
			return a, err
		}
	}
	return db.AccountByName(ctx, scope, idOrName)
}

// accountIn is lookUpAccount for an account named in a body or a query. A missing one is an invalid request, not an unknown path.
func accountIn(ctx context.Context, db lookups, idOrName string) (store.Account, error) {
	a, err := lookUpAccount(ctx, db, idOrName)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return a, problem.New(http.StatusUnprocessableEntity, "account %q not found; list the accounts to check its id or name", idOrName)
	case err == nil && !a.RemovedAt.IsZero():
		return a, problem.New(http.StatusUnprocessableEntity, "account %q has been removed; restore it first", a.Name)
	}
	return a, err
}

// lookUpCustomer finds a customer, even a removed one, by id or name within the caller's scope.
func lookUpCustomer(ctx context.Context, db lookups, idOrName string) (c store.Customer, err error) {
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

// customerIn returns the id of an optional customer named in a body.
func customerIn(ctx context.Context, db lookups, idOrName string) (store.CustomerID, error) {
	if idOrName == "" {
		return "", nil
	}
	c, err := lookUpCustomer(ctx, db, idOrName)
	var p interface{ GetStatus() int }
	switch {
	case errors.As(err, &p) && p.GetStatus() == http.StatusNotFound:
		return "", problem.New(http.StatusUnprocessableEntity, "%s", err)
	case err == nil && !c.RemovedAt.IsZero():
		return "", problem.New(http.StatusUnprocessableEntity, "customer %q has been removed; restore it first", c.Name)
	}
	return c.ID, err
}

// lookUpNumber finds an access number by id or in any notation, within the caller's scope.
func lookUpNumber(ctx context.Context, db lookups, country telephone.Country, idOrNumber string) (store.AccessNumber, error) {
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

// productID returns the id of an optional product named in a body.
func productID(ctx context.Context, db lookups, idOrName string) (store.ProductID, error) {
	if idOrName == "" {
		return "", nil
	}
	p, err := db.ProductNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusUnprocessableEntity, "product %q not found; list the products to check its id or name", idOrName)
	}
	return p.ID, err
}

// roomIn returns the id of an optional room named in a body.
func roomIn(ctx context.Context, db lookups, idOrName string) (store.RoomID, error) {
	if idOrName == "" || uuid.Validate(idOrName) == nil {
		return store.RoomID(idOrName), nil
	}
	found, err := db.RoomsNamed(ctx, auth.CallerOf(ctx).Scope, idOrName, store.Page{Limit: 2})
	switch {
	case err != nil:
		return "", err
	case len(found) == 0:
		return "", problem.New(http.StatusUnprocessableEntity, "room %q not found; list the rooms to check its id or name", idOrName)
	case len(found) > 1:
		return "", problem.New(http.StatusUnprocessableEntity, "room %q: several have this name; give an id, such as %s or %s", idOrName,
			found[0].ID, found[1].ID)
	}
	return found[0].ID, nil
}

// lookUpTariff finds a tariff by id or name.
func lookUpTariff(ctx context.Context, db lookups, idOrName string) (store.Tariff, error) {
	t, err := db.TariffNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusNotFound, "tariff %q not found; list the tariffs to check its id or name", idOrName)
	}
	return t, err
}
