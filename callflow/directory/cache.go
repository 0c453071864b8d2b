package directory

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

const (
	// cacheTime is about as long as a replica lags.
	cacheTime = time.Second
	maxCached = 10_000
)

type cachingKey struct{}

// AllowCache lets a Cache answer the lookups of a context. It is for requests that come in bursts, such as the SUBSCRIBEs of an office
// whose phones start. The second run of store.Confirm reads past the cache.
func AllowCache(ctx context.Context) context.Context {
	return context.WithValue(ctx, cachingKey{}, true)
}

// Cache is a Catalogue that remembers rules, users, accounts and office settings for a second. Callers must not change them.
type Cache struct {
	Catalogue
	clock clockwork.Clock

	mu      sync.Mutex
	since   time.Time
	answers map[query]answer
}

type query struct{ kind, scope, name string }

type answer struct {
	value any
	err   error
}

// NewCache returns a cache that only the contexts of AllowCache use.
func NewCache(c Catalogue, clock clockwork.Clock) *Cache { return &Cache{Catalogue: c, clock: clock} }

func cached[T any](ctx context.Context, c *Cache, q query, read func() (T, error)) (T, error) {
	if ctx.Value(cachingKey{}) == nil || !store.ReadsReplica(ctx) {
		return read()
	}
	c.mu.Lock()
	if now := c.clock.Now(); now.Sub(c.since) >= cacheTime || len(c.answers) >= maxCached {
		c.since, c.answers = now, map[query]answer{}
	}
	answers := c.answers // a slow read must not go into a later map
	a, found := answers[q]
	c.mu.Unlock()
	if found {
		return a.value.(T), a.err
	}
	value, err := read()
	if err == nil || errors.Is(err, store.ErrNotFound) {
		c.mu.Lock()
		answers[q] = answer{value, err}
		c.mu.Unlock()
	}
	return value, err
}

func (c *Cache) ListCallRules(ctx context.Context) ([]store.CallRule, error) {
	return cached(ctx, c, query{kind: "rules"}, func() ([]store.CallRule, error) { return c.Catalogue.ListCallRules(ctx) })
}

func (c *Cache) SIPUser(ctx context.Context, realm, name string) (store.SIPUser, error) {
	return cached(ctx, c, query{"user", realm, name}, func() (store.SIPUser, error) { return c.Catalogue.SIPUser(ctx, realm, name) })
}

func (c *Cache) SIPUserByExtension(ctx context.Context, customer store.CustomerID, extension string) (store.SIPUser, error) {
	return cached(ctx, c, query{"extension", string(customer), extension}, func() (store.SIPUser, error) {
		return c.Catalogue.SIPUserByExtension(ctx, customer, extension)
	})
}

func (c *Cache) Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error) {
	if s != (store.Scope{}) {
		return c.Catalogue.Account(ctx, s, id)
	}
	return cached(ctx, c, query{kind: "account", name: string(id)}, func() (store.Account, error) { return c.Catalogue.Account(ctx, s, id) })
}

func (c *Cache) Office(ctx context.Context, customer store.CustomerID) (store.Office, error) {
	return cached(ctx, c, query{kind: "office", scope: string(customer)}, func() (store.Office, error) {
		return c.Catalogue.Office(ctx, customer)
	})
}
