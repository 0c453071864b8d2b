package journal

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/store/storetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	t0             = time.Date(2026, 1, 2, 15, 4, 5, 123456000, time.UTC)
	errUnavailable = errors.New("the store is away")
	_              = Guard((*breaker.Breaker)(nil))
)

// gate is a real store that can be unavailable: entirely, or at random before or after a write.
type gate struct {
	*sqlstore.Store
	mu          sync.Mutex
	unavailable bool
	chance      *rand.Rand
	never       func(store.ParticipantID) bool // SettleStay never succeeds
	why         error                          // the outage's error; nil: errUnavailable
	short       bool                           // queries time out early, perhaps spuriously
	opened      func()                         // when set: a conference was opened, and nobody hears of it

	batches atomic.Int64
}

func (g *gate) set(unavailable bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unavailable = unavailable
}

func (g *gate) Do(ctx context.Context, ask func(context.Context) error) error {
	g.mu.Lock()
	unavailable := g.unavailable
	g.mu.Unlock()
	if unavailable {
		return errUnavailable
	}
	timeout := time.Minute
	if g.short {
		timeout = 20 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return ask(ctx)
}

func (g *gate) Contend(ctx context.Context, _ store.AccountID, ask func(context.Context) error) error {
	return g.Do(ctx, ask)
}

// through carries out a write, or loses it, or its answer.
func (g *gate) through(do func() error) error {
	g.mu.Lock()
	unavailable, before, after := g.unavailable, false, false
	if g.chance != nil {
		before, after = g.chance.IntN(5) == 0, g.chance.IntN(5) == 0
	}
	g.mu.Unlock()
	if unavailable || before {
		return errUnavailable
	}
	if err := do(); err != nil {
		return err
	}
	if after {
		return errUnavailable
	}
	return nil
}

func (g *gate) OpenConference(ctx context.Context, c store.Conference) error {
	err := g.through(func() error { return g.Store.OpenConference(ctx, c) })
	if err == nil && g.opened != nil && ctx.Err() == nil {
		g.opened()
		return ctx.Err()
	}
	return err
}

func (g *gate) CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error {
	return g.through(func() error { return g.Store.CloseConference(ctx, id, at, reason) })
}

func (g *gate) AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error {
	return g.through(func() error { return g.Store.AppendConferenceEvents(ctx, events) })
}

func (g *gate) PutCall(ctx context.Context, c store.Call) error {
	return g.through(func() error { return g.Store.PutCall(ctx, c) })
}

func (g *gate) RecordStay(ctx context.Context, p store.Participant, total money.Amount) error {
	return g.through(func() error { return g.Store.RecordStay(ctx, p, total) })
}

func (g *gate) Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return g.through(func() error { return g.Store.Heartbeat(ctx, node, incarnation, at) })
}

func (g *gate) SettleStay(ctx context.Context, x store.XDR) (settled bool, err error) {
	if g.never != nil && g.never(x.ID) {
		return false, cmp.Or(g.why, errUnavailable)
	}
	err = g.through(func() error { settled, err = g.Store.SettleStay(ctx, x); return err })
	return settled, err
}

func (g *gate) PutTrailEntry(ctx context.Context, e store.TrailEntry) error {
	return g.through(func() error { return g.Store.PutTrailEntry(ctx, e) })
}

func (g *gate) Deliver(ctx context.Context, b store.Batch) error {
	if g.never != nil && slices.ContainsFunc(b.Ends, func(x store.XDR) bool { return g.never(x.ID) }) {
		return cmp.Or(g.why, errUnavailable)
	}
	return g.through(func() error { g.batches.Add(1); return g.Store.Deliver(ctx, b) })
}

// world is a journal over a real store with an account and a room.
type world struct {
	*testing.T
	*gate
	clock      *clockwork.FakeClock
	config     Config
	account    store.Account
	room       store.Room
	journal    *Journal
	stop       func()
	superseded []store.ConferenceID
}

func newWorld(t *testing.T) *world { return newWorldAt(t, sqltest.SQLite(t)) }

func newWorldAt(t *testing.T, db *sqlstore.Store) *world {
	w := &world{T: t, gate: &gate{Store: db}, clock: clockwork.NewFakeClockAt(t0)}
	w.config = Config{Config: wal.Config{Dir: storetest.Folder(t), SegmentBytes: 16 << 10}, Superseded: func(c store.Conference) { w.superseded = append(w.superseded, c.ID) }}
	ctx := t.Context()
	name := string(store.NewCustomerID()) // worlds may share a store
	customer := store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: t0}
	w.must(db.CreateCustomer(ctx, customer))
	tariff := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: "EUR"}
	w.must(db.CreateTariff(ctx, tariff))
	w.account = store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: name, Currency: "EUR",
		TariffID: tariff.ID, Balance: 1000 * money.Unit}
	w.must(db.CreateAccount(ctx, w.account, "test"))
	var err error
	w.room, err = db.CreateRoom(ctx, store.Room{ID: store.NewRoomID(), CustomerID: customer.ID, AccountID: w.account.ID, Name: "r", CodeSpace: "s",
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone}, 6)
	w.must(err)
	w.open()
	t.Cleanup(func() { w.stop() })
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// open opens the journal, as the start of a node does, and does not run it.
func (w *world) open() {
	w.Helper()
	var err error
	w.journal, err = Open(w.config, w.gate, w.gate, w.clock, hclog.NewNullLogger())
	w.must(err)
	w.stop = func() {
		w.stop = func() {}
		w.must(w.journal.Close())
	}
}

// run delivers until stop.
func (w *world) run() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- w.journal.Run(ctx) }()
	w.stop = func() {
		w.stop = func() {}
		cancel()
		w.until(func() bool {
			select {
			case err := <-done:
				w.must(err)
				return true
			default:
				return false
			}
		})
		w.must(w.journal.Close())
	}
}

// until advances the time until ok returns true.
func (w *world) until(ok func() bool) {
	w.Helper()
	timeout := time.After(time.Minute)
	for !ok() {
		select {
		case <-timeout:
			w.Fatalf("not within a minute: %+v", w.journal.Stats())
		case <-time.After(time.Millisecond):
			w.clock.Advance(time.Second)
		}
	}
}

func (w *world) empty() bool { return w.journal.Stats().Waiting == 0 }

func (w *world) conference(epoch uint64) store.Conference {
	return store.Conference{ID: store.NewConferenceID(), RoomID: w.room.ID, CustomerID: w.account.CustomerID, AccountID: w.account.ID,
		RoomName: "r", Kind: store.KindMain, Epoch: epoch, StartedAt: t0}
}

func (w *world) stay(c store.Conference) (store.Participant, store.XDR) {
	p := store.Participant{ID: store.NewParticipantID(), ConferenceID: c.ID, RoomID: c.RoomID, CustomerID: c.CustomerID, AccountID: c.AccountID,
		Role: store.RoleSpeaker, JoinedAt: t0, Currency: "EUR"}
	return p, store.XDR{ID: p.ID, ConferenceID: c.ID, RoomID: c.RoomID, CustomerID: c.CustomerID, AccountID: c.AccountID, Service: store.ServiceConferencing,
		StartedAt: t0, EndedAt: t0.Add(time.Minute), Amount: money.Unit, Currency: "EUR", RecordedAt: t0}
}

// xdrs counts the records in the store, and checks the account's money.
func (w *world) xdrs() int {
	w.Helper()
	all, err := w.Store.ListXDRs(w.Context(), store.Scope{}, store.XDRFilter{AccountID: w.account.ID}, store.Page{Limit: 1000})
	w.must(err)
	a, err := w.Store.Account(w.Context(), store.Scope{}, w.account.ID)
	w.must(err)
	entries, err := w.Store.ListEntries(w.Context(), store.Scope{}, a.ID, store.Page{Limit: 1000})
	w.must(err)
	var sum money.Amount
	for _, e := range entries {
		sum += e.Amount
	}
	if sum != a.Balance || a.Reserved != 0 || a.Balance != 1000*money.Unit-money.Amount(len(all))*money.Unit {
		w.Errorf("balance %s, entries %s, reserved %s, %d records of 1", a.Balance, sum, a.Reserved, len(all))
	}
	return len(all)
}

// loseAccount replaces the account by one that the store gets only when create is called.
func (w *world) loseAccount() (create func()) {
	w.account.ID, w.account.Name = store.NewAccountID(), "lost"
	return func() { w.must(w.Store.CreateAccount(w.Context(), w.account, "test")) }
}
