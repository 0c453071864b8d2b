package trunk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Store is the part of the store that a RouteTable reads.
type Store interface {
	ListRoutes(ctx context.Context) ([]store.Route, error)
	ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error)
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	RateFor(ctx context.Context, a store.Account, s store.Service, number string, at time.Time) (store.Rate, error)
	ListAccessNumbers(ctx context.Context, s store.Scope, p store.Page) ([]store.AccessNumber, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
}

// RouteTable selects the carriers and the caller ID of outbound calls. It is safe for concurrent use.
type RouteTable struct {
	store Store
	clock clockwork.Clock
	// emergency is outside the lock, which is held during queries.
	emergency atomic.Pointer[[]store.Route]

	mu    sync.Mutex
	known known
}

// known caches the last read for freshTime, because every outbound call needs it.
type known struct {
	at         time.Time
	routes     []store.Route
	carriers   []store.Carrier
	currencies map[store.TariffID]string
	numbers    []store.AccessNumber
}

const (
	freshTime = 2 * time.Second
	pageSize  = 1000 // rows per query
)

// NewRouteTable returns a RouteTable that reads from a store.
func NewRouteTable(s Store, clock clockwork.Clock) *RouteTable {
	return &RouteTable{store: s, clock: clock}
}

// Fresh invalidates the cache, for a caller that has just changed the data.
func (b *RouteTable) Fresh() *RouteTable {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known = known{}
	return b
}

func (b *RouteTable) read(ctx context.Context) (known, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.known.at.IsZero() && b.clock.Now().Sub(b.known.at) < freshTime {
		return b.known, nil
	}
	k := known{at: b.clock.Now(), currencies: map[store.TariffID]string{}}
	var err error
	if k.routes, err = b.store.ListRoutes(ctx); err != nil {
		return k, err
	}
	if k.carriers, err = pages(ctx, b.store.ListCarriers, func(c store.Carrier) string { return string(c.ID) }); err != nil {
		return k, err
	}
	if k.numbers, err = pages(ctx, func(ctx context.Context, p store.Page) ([]store.AccessNumber, error) {
		return b.store.ListAccessNumbers(ctx, store.Scope{}, p)
	}, func(n store.AccessNumber) string { return string(n.ID) }); err != nil {
		return k, err
	}
	for _, c := range k.carriers {
		if c.TariffID != "" {
			t, err := b.store.TariffNamed(ctx, string(c.TariffID))
			if err != nil {
				return k, err
			}
			k.currencies[c.TariffID] = t.Currency
		}
	}
	var emergency []store.Route
	for _, r := range k.routes {
		enabled := func(c store.Carrier) bool { return c.ID == r.CarrierID && !c.Off }
		if r.Kind == store.RouteEmergency && slices.ContainsFunc(k.carriers, enabled) {
			emergency = append(emergency, r)
		}
	}
	b.known = k
	b.emergency.Store(&emergency)
	return k, nil
}

// pages reads a list to its end.
func pages[T any](ctx context.Context, list func(context.Context, store.Page) ([]T, error), id func(T) string) (all []T, err error) {
	for page := (store.Page{Limit: pageSize}); ; page.After = id(all[len(all)-1]) {
		rows, err := list(ctx, page)
		all = append(all, rows...)
		if err != nil || len(rows) < pageSize {
			return all, err
		}
	}
}

// Routes returns the routes for a number, in the order in which to try them. It reloads before it returns none, because a route may just
// have been added at another node.
func (b *RouteTable) Routes(ctx context.Context, number string) (routes []routing.Route, err error) {
	if routes, err = b.ways(ctx, number); err != nil || len(routes) > 0 {
		return routes, err
	}
	store.Confirm(ctx, func(ctx context.Context) bool {
		routes, err = b.Fresh().ways(ctx, number)
		return err == nil && len(routes) == 0
	})
	return routes, err
}

func (b *RouteTable) ways(ctx context.Context, number string) ([]routing.Route, error) {
	t, err := b.candidates(ctx, store.ServiceOutgoing, number)
	return routing.Routes(number, b.clock.Now(), t, rand.IntN), err
}

// ShortRoutes is Routes for a short number. It does not reload, because most such numbers are mistyped extensions.
func (b *RouteTable) ShortRoutes(ctx context.Context, s routing.Short) ([]routing.Route, error) {
	t, err := b.candidates(ctx, store.ServiceShort, s.Digits)
	return s.Routes(b.clock.Now(), t, rand.IntN), err
}

// candidates returns all routes, with the carriers' prices for a number.
func (b *RouteTable) candidates(ctx context.Context, service store.Service, number string) (routing.Table, error) {
	k, err := b.read(ctx)
	if err != nil {
		return routing.Table{}, fmt.Errorf("read routes and carriers: %w", err)
	}
	now := b.clock.Now()
	t := routing.Table{Routes: k.routes, Carriers: k.carriers, Price: func(c store.Carrier) (store.Rate, string) {
		if c.TariffID == "" {
			return store.Rate{}, ""
		}
		rate, err := b.store.RateFor(ctx, store.Account{Name: c.Name, TariffID: c.TariffID}, service, number, now)
		if errors.Is(err, store.ErrBlockedPrefix) {
			return store.Rate{State: store.RateBlocked}, ""
		}
		if err != nil {
			return store.Rate{}, ""
		}
		return rate, k.currencies[c.TariffID]
	}}
	return t, nil
}

// Shown returns the caller ID for a room's calls: the account's own number, or an access number of the room. It may be empty, and is never
// another customer's.
func (b *RouteTable) Shown(ctx context.Context, r store.Room, a store.Account) (string, error) {
	k, err := b.read(ctx)
	if err != nil {
		return "", fmt.Errorf("read access numbers: %w", err)
	}
	own, access := a.Calls.From, ""
	for _, n := range k.numbers {
		if own != "" && n.Number == own { // it may have gone to another customer since it was set
			owner, err := b.ownerOf(ctx, n)
			if err != nil {
				return "", fmt.Errorf("read the room of access number %s: %w", n.Number, err)
			}
			if foreign(owner, r) {
				own = ""
			}
		}
		if access == "" && leadsTo(n, r) && !foreign(n.CustomerID, r) {
			access = n.Number
		}
	}
	return cmp.Or(own, access), nil
}

// ownerOf returns a number's customer, or "" if it is shared.
func (b *RouteTable) ownerOf(ctx context.Context, n store.AccessNumber) (store.CustomerID, error) {
	if n.CustomerID != "" || n.RoomID == "" {
		return n.CustomerID, nil
	}
	room, err := b.store.Room(ctx, store.Scope{}, n.RoomID)
	return room.CustomerID, err
}

func foreign(owner store.CustomerID, r store.Room) bool {
	return owner != "" && owner != r.CustomerID && !fault.Planted(fault.ForeignNumberShown)
}

// leadsTo reports whether callers of a number can get into a room.
func leadsTo(n store.AccessNumber, r store.Room) bool {
	return n.RoomID == r.ID || n.RoomID == "" && n.CodeSpace == r.CodeSpace && n.Application == store.ApplicationConference
}
