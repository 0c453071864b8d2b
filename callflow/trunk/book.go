package trunk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Store is what a Book reads.
type Store interface {
	ListRoutes(ctx context.Context) ([]store.Route, error)
	ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error)
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	RateFor(ctx context.Context, a store.Account, s store.Service, number string, at time.Time) (store.Rate, error)
	ListAccessNumbers(ctx context.Context, s store.Scope, p store.Page) ([]store.AccessNumber, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
}

// Book knows by which carriers numbers are called, and which number a call shows. It is safe for
// concurrent use.
type Book struct {
	store Store
	clock clockwork.Clock

	mu    sync.Mutex
	known known
}

// known is what was read last. It holds for freshTime: a node that calls many people asks for it each time.
type known struct {
	at         time.Time
	routes     []store.Route
	carriers   []store.Carrier
	currencies map[store.TariffID]string
	numbers    []store.AccessNumber
}

const (
	freshTime = 2 * time.Second
	atOnce    = 1000 // rows that are read
)

// NewBook makes one over a store.
func NewBook(s Store, clock clockwork.Clock) *Book { return &Book{store: s, clock: clock} }

// Fresh has the next question read everything anew, for who has just changed it.
func (b *Book) Fresh() *Book {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known = known{}
	return b
}

func (b *Book) read(ctx context.Context) (known, error) {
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
	b.known = k
	return k, nil
}

// pages reads a list to its end.
func pages[T any](ctx context.Context, list func(context.Context, store.Page) ([]T, error), id func(T) string) (all []T, err error) {
	for page := (store.Page{Limit: atOnce}); ; page.After = id(all[len(all)-1]) {
		rows, err := list(ctx, page)
		if all = append(all, rows...); err != nil || len(rows) < atOnce {
			return all, err
		}
	}
}

// Ways are the carriers for a number, in the order in which to try them. Before it says that there are none, it
// reads everything anew: somebody may have added a route at another node just now.
func (b *Book) Ways(ctx context.Context, number string) (ways []routing.Way, err error) {
	if ways, err = b.ways(ctx, number); err != nil || len(ways) > 0 {
		return ways, err
	}
	store.Confirm(ctx, func(ctx context.Context) bool {
		ways, err = b.Fresh().ways(ctx, number)
		return err == nil && len(ways) == 0
	})
	return ways, err
}

func (b *Book) ways(ctx context.Context, number string) ([]routing.Way, error) {
	k, err := b.read(ctx)
	if err != nil {
		return nil, fmt.Errorf("read routes and carriers: %w", err)
	}
	now := b.clock.Now()
	t := routing.Table{Routes: k.routes, Carriers: k.carriers, Price: func(c store.Carrier) (store.Rate, string) {
		if c.TariffID == "" {
			return store.Rate{}, ""
		}
		rate, err := b.store.RateFor(ctx, store.Account{Name: c.Name, TariffID: c.TariffID}, store.ServiceOutgoing, number, now)
		if errors.Is(err, store.ErrBlockedPrefix) {
			return store.Rate{State: store.RateBlocked}, ""
		}
		if err != nil {
			return store.Rate{}, ""
		}
		return rate, k.currencies[c.TariffID]
	}}
	return routing.Ways(number, now, t, rand.IntN), nil
}

// Shown is the number that calls of a room show: the account's own, or one by which the room is called. It
// is empty if there is none, and never one of another customer.
func (b *Book) Shown(ctx context.Context, r store.Room, a store.Account) (string, error) {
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

// ownerOf is the customer whose number it is; empty: it is shared.
func (b *Book) ownerOf(ctx context.Context, n store.AccessNumber) (store.CustomerID, error) {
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
