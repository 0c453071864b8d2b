package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/revision"
)

// Reads has the queries of call setup. The store and its replica implement it.
type Reads interface {
	store.BrandReader
	store.PhoneBooks
	ListCallRules(ctx context.Context) ([]store.CallRule, error)
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error)
	SearchSIPUsers(ctx context.Context, s store.UserSearch) ([]store.SIPUser, error)
	SIPUsersOf(ctx context.Context, s store.Scope, p store.Page) ([]store.SIPUser, error)
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	Group(ctx context.Context, c store.CustomerID, key string) (store.Group, error)
	FindGroups(ctx context.Context, s store.Scope, key string) ([]store.Group, error)
	ListGroups(ctx context.Context, s store.Scope, p store.Page) ([]store.Group, error)
	CallLink(ctx context.Context, id store.CallLinkID) (store.CallLink, error)
	AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error)
	AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error)
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
	OldestApplication(ctx context.Context, account store.AccountID) (store.Program, error)
	PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error)
	AccountByName(ctx context.Context, s store.Scope, name string) (store.Account, error)
	RoomByCode(ctx context.Context, codeSpace, code string) (store.CodeMatch, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
	OwnerPhone(ctx context.Context, id store.RoomID) (store.OwnerPhone, error)
	ListRooms(ctx context.Context, s store.Scope, p store.Page) ([]store.Room, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	RateFor(ctx context.Context, a store.Account, s store.Service, number string, at time.Time) (store.Rate, error)
	CallSpending(ctx context.Context, id store.AccountID) (money.Amount, error)
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
	PromptsOf(ctx context.Context, c store.CustomerID) ([]store.Prompt, error)
	PromptSound(ctx context.Context, id store.PromptID) ([]byte, error)
	ListRoutes(ctx context.Context) ([]store.Route, error)
	ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error)
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	ListAccessNumbers(ctx context.Context, s store.Scope, p store.Page) ([]store.AccessNumber, error)
	CallbackPhone(ctx context.Context, s store.Scope, number string) (store.CallbackPhone, error)
}

// Guard asks the store within a short time, or says at once that it does not answer.
type Guard interface {
	Do(ctx context.Context, ask func(context.Context) error) error
}

// Reader reads from the replica or the store, as the package documentation describes. It is safe for concurrent use.
type Reader struct {
	store   Reads
	replica *Replica
	guard   Guard
	prefers func() bool // the replica; nil: never
	copied  atomic.Uint64
}

// NewReader reads from a store, and a replica of it.
func NewReader(s Reads, r *Replica, g Guard) *Reader { return &Reader{store: s, replica: r, guard: g} }

// Preferring makes r read the replica first while prefers reports true, and returns r. Call it before using r.
func (r *Reader) Preferring(prefers func() bool) *Reader {
	r.prefers = prefers
	return r
}

// Copied counts the reads that the replica served because the store was unavailable.
func (r *Reader) Copied() uint64 { return r.copied.Load() }

// source defines when the replica's result for a lookup is valid.
type source[T any] struct {
	tables []string
	// id returns the found row's id, so that only its edits matter; nil: edits of all rows do.
	id func(T) string
	// expected is set if the row usually exists, so a miss in the replica may be a new row and is worth a round trip. Other lookups find
	// nothing in ordinary calls.
	expected bool
}

func anyOf[T any](tables ...string) source[T] { return source[T]{tables: tables} }

var (
	users        = source[store.SIPUser]{[]string{"sip_user"}, func(u store.SIPUser) string { return u.Username }, false}
	numbers      = source[store.AccessNumber]{[]string{"access_number"}, func(n store.AccessNumber) string { return string(n.ID) }, false}
	applications = source[store.Program]{[]string{"application"}, func(p store.Program) string { return string(p.ID) }, true}
	accounts     = source[store.Account]{[]string{"account"}, func(a store.Account) string { return string(a.ID) }, true}
	rooms        = source[store.Room]{[]string{"room"}, func(r store.Room) string { return string(r.ID) }, true}
	codes        = source[store.CodeMatch]{[]string{"room"}, func(m store.CodeMatch) string { return string(m.Room.ID) }, true}
	tokens       = source[store.APIToken]{[]string{"api_token"}, func(t store.APIToken) string { return string(t.ID) }, true}
	callLinks    = source[store.CallLink]{[]string{"call_link"}, func(l store.CallLink) string { return string(l.ID) }, true}
	tariffs      = source[store.Tariff]{[]string{"tariff"}, nil, true}
	sounds       = source[[]byte]{expected: true}
)

// readCopy queries the replica, and reports whether the result is valid.
func readCopy[T any](ctx context.Context, r *Replica, from source[T], ask func(context.Context, Reads) (T, error)) (found T, ok bool, err error) {
	edits, current := r.current()
	if !current {
		return found, false, nil
	}
	id := ""
	switch found, err = ask(ctx, r.cache.Load()); {
	case err == nil && from.id != nil:
		id = from.id(found)
	case err != nil && (from.expected || !errors.Is(err, store.ErrNotFound)):
		return found, false, err
	}
	return found, !slices.ContainsFunc(from.tables, func(table string) bool { return r.source.EditedSince(edits, table, id) }), err
}

// read queries the store or the replica. If both are unavailable, the error covers both.
func read[T any](ctx context.Context, r *Reader, from source[T], ask func(context.Context, Reads) (T, error)) (T, error) {
	return readKept(ctx, r, from, query{}, ask)
}

// readKept is read for a row whose absence ends something. It keeps the store's answer to q for an outage, so callers must not change it.
func readKept[T any](ctx context.Context, r *Reader, from source[T], q query, ask func(context.Context, Reads) (T, error)) (T, error) {
	if r.prefers != nil && r.prefers() && store.ReadsReplica(ctx) {
		if found, ok, err := readCopy(ctx, r.replica, from, ask); ok {
			return found, err
		}
	}
	return readStoreFirst(ctx, r, q, ask)
}

// readStoreFirst uses the replica only if the store does not answer.
func readStoreFirst[T any](ctx context.Context, r *Reader, q query, ask func(context.Context, Reads) (T, error)) (found T, err error) {
	asked := r.replica.clock.Now()
	unavailable := r.guard.Do(ctx, func(ctx context.Context) (err error) {
		found, err = ask(ctx, r.store)
		return err
	})
	if store.Answered(unavailable) || ctx.Err() != nil {
		r.replica.newer.keep(q, answer{found, unavailable}, asked)
		return found, unavailable
	}
	if err := r.replica.Usable(); err != nil && !(errors.Is(err, ErrTooOld) && store.IsUrgent(ctx)) {
		return found, errors.Join(unavailable, err)
	}
	if a, kept := r.replica.newer.find(q); kept && !r.replica.revocations.hasObserved(a.value) {
		found, err = a.value.(T), a.err
	} else {
		found, err = ask(ctx, r.replica.cache.Load())
	}
	if store.Answered(err) {
		r.copied.Add(1)
		age, _ := r.replica.Age()
		store.NoteAge(ctx, age)
		return found, err
	}
	return found, errors.Join(unavailable, fmt.Errorf("local replica: %w", err))
}

func (r *Reader) ListCallRules(ctx context.Context) ([]store.CallRule, error) {
	return read(ctx, r, anyOf[[]store.CallRule]("call_rule"), func(ctx context.Context, s Reads) ([]store.CallRule, error) {
		return s.ListCallRules(ctx)
	})
}

func (r *Reader) SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error) {
	q := query{kind: "user", keys: [3]string{realm, username}}
	u, err := readKept(ctx, r, users, q, func(ctx context.Context, s Reads) (store.SIPUser, error) {
		return s.SIPUser(ctx, realm, username)
	})
	if err == nil && !r.replica.revocations.user(&u) {
		return store.SIPUser{}, errRevoked
	}
	return u, err
}

func (r *Reader) AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error) {
	return read(ctx, r, numbers, func(ctx context.Context, s Reads) (store.AccessNumber, error) {
		return s.AccessNumberByNumber(ctx, number)
	})
}

func (r *Reader) Application(ctx context.Context, sc store.Scope, idOrName string) (store.Program, error) {
	return read(ctx, r, applications, func(ctx context.Context, s Reads) (store.Program, error) {
		return s.Application(ctx, sc, idOrName)
	})
}

func (r *Reader) PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error) {
	return read(ctx, r, anyOf[store.Program]("application"), func(ctx context.Context, s Reads) (store.Program, error) {
		return s.PhonesApplication(ctx, account)
	})
}

func (r *Reader) OldestApplication(ctx context.Context, account store.AccountID) (store.Program, error) {
	return read(ctx, r, anyOf[store.Program]("application"), func(ctx context.Context, s Reads) (store.Program, error) {
		return s.OldestApplication(ctx, account)
	})
}

func (r *Reader) AccountByName(ctx context.Context, sc store.Scope, name string) (store.Account, error) {
	return r.account(ctx, func(ctx context.Context, s Reads) (store.Account, error) { return s.AccountByName(ctx, sc, name) })
}

// account reads one, with a block that the replica may lack.
func (r *Reader) account(ctx context.Context, ask func(context.Context, Reads) (store.Account, error)) (store.Account, error) {
	a, err := read(ctx, r, accounts, ask)
	a.Blocked = a.Blocked || r.replica.revocations.has(revision.Account, string(a.ID))
	return a, err
}

func (r *Reader) RoomByCode(ctx context.Context, codeSpace, code string) (store.CodeMatch, error) {
	return read(ctx, r, codes, func(ctx context.Context, s Reads) (store.CodeMatch, error) {
		return s.RoomByCode(ctx, codeSpace, code)
	})
}

func (r *Reader) Room(ctx context.Context, sc store.Scope, id store.RoomID) (store.Room, error) {
	return read(ctx, r, rooms, func(ctx context.Context, s Reads) (store.Room, error) { return s.Room(ctx, sc, id) })
}

// OwnerPhone queries the store only for a room that has an owner, because the replica lacks that person's SIP user.
func (r *Reader) OwnerPhone(ctx context.Context, id store.RoomID) (store.OwnerPhone, error) {
	ask := func(ctx context.Context, s Reads) (store.OwnerPhone, error) { return s.OwnerPhone(ctx, id) }
	owner, err := read(ctx, r, source[store.OwnerPhone]{tables: []string{"room"}, id: func(store.OwnerPhone) string { return string(id) }}, ask)
	if err != nil || owner.Person == "" || owner.UserKey != "" {
		return owner, err
	}
	return readStoreFirst(ctx, r, query{}, ask)
}

func (r *Reader) ListRooms(ctx context.Context, sc store.Scope, p store.Page) ([]store.Room, error) {
	return read(ctx, r, anyOf[[]store.Room]("room"), func(ctx context.Context, s Reads) ([]store.Room, error) {
		return s.ListRooms(ctx, sc, p)
	})
}

func (r *Reader) Account(ctx context.Context, sc store.Scope, id store.AccountID) (store.Account, error) {
	return r.account(ctx, func(ctx context.Context, s Reads) (store.Account, error) { return s.Account(ctx, sc, id) })
}

func (r *Reader) AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error) {
	return read(ctx, r, anyOf[[]store.AccountID]("account"), func(ctx context.Context, s Reads) ([]store.AccountID, error) {
		return s.AccountsEndingCalls(ctx)
	})
}

func (r *Reader) RateFor(ctx context.Context, a store.Account, sv store.Service, number string, at time.Time) (store.Rate, error) {
	return read(ctx, r, anyOf[store.Rate]("tariff", "rate", "product"), func(ctx context.Context, s Reads) (store.Rate, error) {
		return s.RateFor(ctx, a, sv, number, at)
	})
}

func (r *Reader) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	if r.replica.revocations.has(revision.Token, hash) {
		return store.APIToken{}, errRevoked
	}
	q := query{kind: "token", keys: [3]string{hash}}
	t, err := readKept(ctx, r, tokens, q, func(ctx context.Context, s Reads) (store.APIToken, error) {
		return s.TokenByHash(ctx, hash)
	})
	if errors.Is(err, store.ErrNotFound) { // the database may know of a revocation whose node this one cannot reach
		if copied, err := r.replica.cache.Load().TokenByHash(ctx, hash); err == nil {
			r.replica.revocations.missed(copied, r.replica.clock.Now())
		}
	}
	return t, err
}

var errRevoked = fmt.Errorf("%w: it has just been removed", store.ErrNotFound)

func (r *Reader) PromptsOf(ctx context.Context, c store.CustomerID) ([]store.Prompt, error) {
	return read(ctx, r, anyOf[[]store.Prompt]("customer_prompt"), func(ctx context.Context, s Reads) ([]store.Prompt, error) {
		return s.PromptsOf(ctx, c)
	})
}

func (r *Reader) PromptSound(ctx context.Context, id store.PromptID) ([]byte, error) {
	return read(ctx, r, sounds, func(ctx context.Context, s Reads) ([]byte, error) { return s.PromptSound(ctx, id) })
}

func (r *Reader) ListRoutes(ctx context.Context) ([]store.Route, error) {
	return read(ctx, r, anyOf[[]store.Route]("carrier"), func(ctx context.Context, s Reads) ([]store.Route, error) {
		return s.ListRoutes(ctx)
	})
}

func (r *Reader) ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error) {
	return read(ctx, r, anyOf[[]store.Carrier]("carrier"), func(ctx context.Context, s Reads) ([]store.Carrier, error) {
		return s.ListCarriers(ctx, p)
	})
}

func (r *Reader) TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error) {
	return read(ctx, r, tariffs, func(ctx context.Context, s Reads) (store.Tariff, error) {
		return s.TariffNamed(ctx, idOrName)
	})
}

func (r *Reader) ListAccessNumbers(ctx context.Context, sc store.Scope, p store.Page) ([]store.AccessNumber, error) {
	return read(ctx, r, anyOf[[]store.AccessNumber]("access_number"), func(ctx context.Context, s Reads) ([]store.AccessNumber, error) {
		return s.ListAccessNumbers(ctx, sc, p)
	})
}

// CallbackPhone queries even a distant store: nodes of the previous release do not log their changes to callback phones, and no
// caller is connected while it waits.
func (r *Reader) CallbackPhone(ctx context.Context, sc store.Scope, number string) (store.CallbackPhone, error) {
	return readStoreFirst(ctx, r, query{}, func(ctx context.Context, s Reads) (store.CallbackPhone, error) {
		return s.CallbackPhone(ctx, sc, number)
	})
}

// CallSpending from the replica is as old as its balances.
func (r *Reader) CallSpending(ctx context.Context, id store.AccountID) (money.Amount, error) {
	return read(ctx, r, source[money.Amount]{expected: true}, func(ctx context.Context, s Reads) (money.Amount, error) {
		return s.CallSpending(ctx, id)
	})
}
