package replica

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// ofCustomer is the source of a table whose edits name the customer. An empty customer stands for all.
func ofCustomer[T any](table string, c store.CustomerID) source[T] {
	return source[T]{tables: []string{table}, id: func(T) string { return string(c) }}
}

func (r *Reader) ListContacts(ctx context.Context, sc store.Scope, p store.Page) ([]store.Contact, error) {
	return read(ctx, r, ofCustomer[[]store.Contact]("contact", sc.Customer()), func(ctx context.Context, s Reads) ([]store.Contact, error) {
		return s.ListContacts(ctx, sc, p)
	})
}

func (r *Reader) ListBlockedCallers(ctx context.Context, sc store.Scope, p store.Page) ([]store.BlockedCaller, error) {
	return read(ctx, r, anyOf[[]store.BlockedCaller]("blocked_caller"), func(ctx context.Context, s Reads) ([]store.BlockedCaller, error) {
		return s.ListBlockedCallers(ctx, sc, p)
	})
}

func (r *Reader) ContactNames(ctx context.Context, c store.CustomerID, numbers []string) (map[string]string, error) {
	return readLocal(ctx, r, ofCustomer[map[string]string]("contact", c), func(ctx context.Context, s Reads) (map[string]string, error) {
		return s.ContactNames(ctx, c, numbers)
	})
}

func (r *Reader) BlockedAmong(ctx context.Context, c store.CustomerID, patterns []string) ([]string, error) {
	return readLocal(ctx, r, ofCustomer[[]string]("blocked_caller", c), func(ctx context.Context, s Reads) ([]string, error) {
		return s.BlockedAmong(ctx, c, patterns)
	})
}

// readLocal prefers the replica even at a node that may miss an edit until the next refresh. That second is not worth a query of the
// database for each call.
func readLocal[T any](ctx context.Context, r *Reader, from source[T], ask func(context.Context, Reads) (T, error)) (T, error) {
	if found, ok, err := readCopy(ctx, r.replica, from, ask); ok {
		return found, err
	}
	return readStoreFirst(ctx, r, query{}, ask)
}

// ContactNames keeps only whether the customer has contacts: callers rarely repeat, and all phone books would not fit the cache.
func (c *cache) ContactNames(ctx context.Context, customer store.CustomerID, numbers []string) (map[string]string, error) {
	q := query{kind: "contacts", keys: [3]string{string(customer)}}
	if has, err := cached(c, q, func() (bool, error) { return c.HasContacts(ctx, customer) }); !has {
		return nil, err
	}
	return c.Store.ContactNames(ctx, customer, numbers)
}

// shortList is the number of blocked callers from which a customer's list is queried, and not kept.
const shortList = 16

func (c *cache) BlockedAmong(ctx context.Context, customer store.CustomerID, patterns []string) (found []string, _ error) {
	scope := store.Scope{CustomerID: customer}
	list, err := cached(c, query{kind: "blocked", scope: scope}, func() ([]store.BlockedCaller, error) {
		return c.ListBlockedCallers(ctx, scope, store.Page{Limit: shortList})
	})
	if len(list) == shortList {
		return c.Store.BlockedAmong(ctx, customer, patterns)
	}
	for _, b := range list {
		if slices.Contains(patterns, b.Number) {
			found = append(found, b.Number)
		}
	}
	return found, err
}
