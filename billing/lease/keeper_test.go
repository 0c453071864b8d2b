package lease

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// warm gives a node a lease for stays of one unit.
func (w *world) warm(n *node) {
	p, need := w.stay(money.Unit, false)
	w.fromLease(n, p, need)
	w.renew(n)
}

// takeAll begins stays of one unit until the lease is used up, and returns how many.
func (w *world) takeAll(n *node) (stays int) {
	for {
		if p, need := w.stay(money.Unit, false); !w.fromLease(n, p, need) {
			return stays
		}
		stays++
	}
}

// counted counts the round trips.
type counted struct {
	Store
	trips atomic.Int64
}

func (c *counted) RenewLeases(ctx context.Context, r []store.LeaseRequest) ([]store.Lease, error) {
	c.trips.Add(1)
	return c.Store.RenewLeases(ctx, r)
}

// Many callers of an account without a lease share a few renewals. The rest is returned when the node stops.
func TestACrowdSharesRenewals(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 100_000*money.Unit, 0, store.CallLimits{})
	n, db := w.nodes[0], &counted{Store: w.db}
	n.config.Store = db
	ctx, stop := context.WithCancel(t.Context())
	var running, callers sync.WaitGroup
	running.Go(func() { _ = n.Run(ctx) })
	for range 300 {
		callers.Go(func() {
			if p, need := w.stay(money.Unit, false); !n.Take(ctx, w.account, p.ID, money.Unit, need) {
				t.Error("a caller got nothing")
			}
		})
	}
	callers.Wait()
	stop()
	running.Wait()
	if trips, leased := db.trips.Load(), w.read().Leased; trips > 12 || leased != 300*money.Unit {
		t.Errorf("%d round trips; %s are leased for 300 promises of 1", trips, leased)
	}
}

func TestAnIdleLeaseGoesBack(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 0, store.CallLimits{})
	n := w.nodes[0]
	w.warm(n)
	p, need := w.stay(money.Unit, false)
	if !w.fromLease(n, p, need) {
		t.Fatal("there is no lease")
	}
	w.clock.Advance(idleTime)
	w.renew(n)
	if w.read().Leased != money.Unit {
		t.Errorf("%s are leased for one promise of 1", w.read().Leased)
	}
	w.deliver(n, 1)
	w.renew(n)
	n.scan()
	if w.read().Leased != 0 || len(n.accounts)+len(n.stays) != 0 {
		t.Errorf("%s are leased; %d accounts and %d stays are remembered", w.read().Leased, len(n.accounts), len(n.stays))
	}
}

func TestALeaseShrinksWithTheFunds(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 0, store.CallLimits{})
	n := w.nodes[0]
	w.warm(n)
	_, err := w.db.PostEntry(w.ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: w.account.ID, At: w.clock.Now(),
		Kind: store.EntryRefund, Amount: -960 * money.Unit, Author: "test"})
	w.must(err)
	w.clock.Advance(renewEvery)
	w.renew(n)
	if w.takeAll(n) != 10 {
		t.Errorf("the lease is not a quarter of 40: %+v", w.read())
	}
}

// A node that stalled for long may have been declared lost, and its leases dropped.
func TestAnOldLeaseIsNotUsed(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 0, store.CallLimits{})
	n := w.nodes[0]
	w.warm(n)
	for range 3 { // it is in use, and cannot be renewed
		if p, need := w.stay(money.Unit, false); !w.fromLease(n, p, need) {
			t.Fatal("the lease is not used during a short outage")
		}
		w.clock.Advance(validTime / 3)
	}
	if stays := w.takeAll(n); stays != 0 {
		t.Errorf("%d stays", stays)
	}
}

func TestNewLimitsEndALease(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 100, store.CallLimits{})
	n := w.nodes[0]
	w.warm(n)
	w.account.MaxParticipants = 8
	limits := store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.CreditLimit = 0
		a.MaxParticipants = 8
	}}
	_, err := w.db.EditAccount(w.ctx, store.Scope{}, w.account.ID, limits)
	w.must(err)
	if stays := w.takeAll(n); stays != 0 {
		t.Errorf("%d seats of the old limit", stays)
	}
	w.renew(n)
	if w.takeAll(n) != 2 {
		t.Error("the lease is not a quarter of 8 seats")
	}
}

func TestALateRequestUndoesNothing(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 100*money.Unit, 0, store.CallLimits{})
	n := w.nodes[0]
	late, err := n.Yield(t.Context(), n.config.Self, w.account.ID)
	w.must(err)
	w.clock.Advance(recallPause)
	w.warm(n)
	_, err = w.db.RenewLeases(w.ctx, []store.LeaseRequest{late})
	w.must(err)
	if stays, leased := w.takeAll(n), w.read().Leased; stays == 0 || leased < money.Amount(stays)*money.Unit {
		t.Errorf("%d stays of 1 from a lease of %s", stays, leased)
	}
}

// After a refund at one node, no other promises what is gone.
func TestRecallAfterARefund(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 0, store.CallLimits{})
	w.warm(w.nodes[0])
	w.warm(w.nodes[1])
	w.nodes[2].Recall(w.ctx, w.account.ID)
	if stays := w.takeAll(w.nodes[0]) + w.takeAll(w.nodes[1]); stays != 0 || w.read().Leased != 0 {
		t.Errorf("%d stays, and %s are leased", stays, w.read().Leased)
	}
}

// Leases are returned at once when a node of the previous release appears.
func TestUnwantedLeasesGoBack(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 1000*money.Unit, 0, store.CallLimits{})
	n := w.nodes[0]
	w.warm(n)
	n.config.Wanted = func() bool { return false }
	w.renew(n)
	if w.read().Leased != 0 {
		t.Errorf("%s are leased", w.read().Leased)
	}
}

// The last funds of an account are in the lease of a node that does not answer.
func TestFundsOfASilentHolderAreNotMissing(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 100, 0, store.CallLimits{})
	holder, other := w.nodes[0], w.nodes[1]
	first, need := w.stay(1, false)
	w.fromLease(holder, first, need)
	w.renew(holder)
	begin := func(amount money.Amount) error {
		p, _ := w.stay(amount, false)
		return other.ReserveWithRecall(w.ctx, w.account.ID, func() error { return w.db.BeginStay(w.ctx, p, amount) })
	}
	holder.silent = true
	if err := begin(100); !errors.Is(err, ErrHeld) {
		t.Errorf("while the holder is silent: %v", err)
	}
	holder.silent = false
	w.must(begin(100))
	if err := begin(1); !errors.Is(err, store.ErrInsufficientFunds) || errors.Is(err, ErrHeld) {
		t.Errorf("an empty account: %v", err)
	}
}

// A promise that reaches the database during a recall must not count twice.
func TestARecallWaitsForPromises(t *testing.T) {
	w := newWorld(t, sqltest.SQLite(t), 100, 0, store.CallLimits{})
	n := w.nodes[0]
	n.config.Flush = func(context.Context) { w.deliver(n, len(n.journal)) }
	p, need := w.stay(1, false)
	w.fromLease(n, p, need)
	w.renew(n)
	if !w.fromLease(n, p, need) {
		t.Fatal("no lease")
	}
	if r, err := n.Yield(w.ctx, n.config.Self, w.account.ID); err != nil || !r.Keep.IsZero() || len(n.journal) > 0 {
		t.Errorf("%+v, %v; %d records wait", r, err, len(n.journal))
	}
}
