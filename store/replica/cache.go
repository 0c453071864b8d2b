package replica

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// maxCached answers take some 20 MB. More are read from the file again.
const maxCached = 20_000

// cache is the replica's file, with the answers that every call needs kept in memory. A refresh that changes anything replaces it.
// The answers are shared, so their slices and pointers must not be written to.
type cache struct {
	*sqlstore.Store

	mu      sync.Mutex
	answers map[query]answer
}

type query struct {
	kind  string
	scope store.Scope
	keys  [3]string
}

type answer struct {
	value any
	err   error
}

func newCache(file *sqlstore.Store) *cache { return &cache{Store: file, answers: map[query]answer{}} }

func cached[T any](c *cache, q query, read func() (T, error)) (T, error) {
	c.mu.Lock()
	a, found := c.answers[q]
	c.mu.Unlock()
	if found {
		return a.value.(T), a.err
	}
	value, err := read()
	if err == nil || errors.Is(err, store.ErrNotFound) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if len(c.answers) == maxCached {
			clear(c.answers)
		}
		c.answers[q] = answer{value, err}
	}
	return value, err
}

func (c *cache) ListCallRules(ctx context.Context) ([]store.CallRule, error) {
	return cached(c, query{kind: "rules"}, func() ([]store.CallRule, error) { return c.Store.ListCallRules(ctx) })
}

func (c *cache) SIPUser(ctx context.Context, realm, name string) (store.SIPUser, error) {
	return cached(c, query{kind: "user", keys: [3]string{realm, name}}, func() (store.SIPUser, error) {
		return c.Store.SIPUser(ctx, realm, name)
	})
}

func (c *cache) SIPUserByExtension(ctx context.Context, customer store.CustomerID, extension string) (store.SIPUser, error) {
	return cached(c, query{kind: "extension", keys: [3]string{string(customer), extension}}, func() (store.SIPUser, error) {
		return c.Store.SIPUserByExtension(ctx, customer, extension)
	})
}

func (c *cache) Office(ctx context.Context, customer store.CustomerID) (store.Office, error) {
	return cached(c, query{kind: "office", keys: [3]string{string(customer)}}, func() (store.Office, error) {
		return c.Store.Office(ctx, customer)
	})
}

func (c *cache) AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error) {
	return cached(c, query{kind: "number", keys: [3]string{number}}, func() (store.AccessNumber, error) {
		return c.Store.AccessNumberByNumber(ctx, number)
	})
}

func (c *cache) RoomByCode(ctx context.Context, codeSpace, code string) (store.CodeMatch, error) {
	return cached(c, query{kind: "code", keys: [3]string{codeSpace, code}}, func() (store.CodeMatch, error) {
		return c.Store.RoomByCode(ctx, codeSpace, code)
	})
}

func (c *cache) Room(ctx context.Context, sc store.Scope, id store.RoomID) (store.Room, error) {
	return cached(c, query{"room", sc, [3]string{string(id)}}, func() (store.Room, error) { return c.Store.Room(ctx, sc, id) })
}

func (c *cache) Account(ctx context.Context, sc store.Scope, id store.AccountID) (store.Account, error) {
	return cached(c, query{"account", sc, [3]string{string(id)}}, func() (store.Account, error) { return c.Store.Account(ctx, sc, id) })
}

func (c *cache) AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error) {
	return cached(c, query{kind: "ending"}, func() ([]store.AccountID, error) { return c.Store.AccountsEndingCalls(ctx) })
}

// rateSpan is an answer of RateFor, with the time for which it holds.
type rateSpan struct {
	rate        store.Rate
	from, until time.Time // a zero until: no later rate is known
}

// RateFor keeps only the rates of inbound services: outbound calls rarely dial the same number.
func (c *cache) RateFor(ctx context.Context, a store.Account, service store.Service, number string, at time.Time) (store.Rate, error) {
	if service == store.ServiceOutgoing {
		return c.Store.RateFor(ctx, a, service, number, at)
	}
	q := query{kind: string(service), keys: [3]string{string(a.TariffID), string(a.ProductID), number}}
	span, err := cached(c, q, func() (s rateSpan, err error) {
		if s.from, s.until, err = c.RateSpan(ctx, a, service, number, at); err == nil {
			s.rate, err = c.Store.RateFor(ctx, a, service, number, at)
		}
		return s, err
	})
	if at.Before(span.from) || !span.until.IsZero() && !at.Before(span.until) {
		return c.Store.RateFor(ctx, a, service, number, at)
	}
	return span.rate, err
}
