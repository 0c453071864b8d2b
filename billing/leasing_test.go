package billing

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// leasing has the island's stays come from leases until stop.
func (i *island) leasing() (stop func()) {
	k := lease.NewKeeper(lease.Config{Self: store.LeaseHolder{Place: i.run.Place, Incarnation: i.run.Incarnation}, Store: i.db,
		Wanted: func() bool { return true }, Reachable: func() bool { return !i.flaky.unavailable.Load() },
		Timeout: time.Hour, Clock: i.clock, Logger: hclog.NewNullLogger()})
	i.service.leases = k
	i.leases.Store(k)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = k.Run(ctx) })
	return func() { cancel(); running.Wait() }
}

// Stays begin and are extended from the lease, also in a short outage, and none of that is offline credit.
func TestStaysFromALease(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 100*money.Unit, 0)
	stop := i.leasing()
	first, err := i.join()
	i.must(err)
	i.flaky.unavailable.Store(true)
	second, err := i.join()
	i.must(err)
	i.flaky.unavailable.Store(false)
	if i.last(6*time.Minute, first, second) {
		t.Fatal("a stay was to end")
	}
	for _, s := range []*Stay{first, second} {
		s.Settle(i.clock.Now(), store.CauseHangup, nil)
	}
	i.delivered()
	stop()
	if n := i.service.leases.Stats().Promised; n != 4 || i.service.Stats().Offline != 0 || i.state(i.account.ID).Leased != 0 {
		t.Errorf("%d reservations from the lease, %+v, %+v", n, i.service.Stats(), i.state(i.account.ID))
	}
	i.stop()
	i.balanced(2)
}

// The node's own lease does not keep the last of the money from its callers.
func TestTheLastMoneyIsSpent(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 1_530_000, 0) // ten shares and a minute
	defer i.stop()
	defer i.leasing()()
	var promised money.Amount
	for {
		s, err := i.join()
		if errors.Is(err, store.ErrInsufficientFunds) {
			break
		}
		i.must(err)
		promised += s.Reserved()
		i.delivered()
	}
	if stats := i.service.leases.Stats(); promised != 1_530_000 || stats.Promised == 0 {
		t.Errorf("%s were promised; %+v", promised, stats)
	}
}

func TestRecoveryDropsLeases(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 100*money.Unit, 0)
	defer i.stop()
	ctx := t.Context()
	dead := store.LeaseHolder{Place: i.run.Place, Incarnation: i.run.Incarnation}
	_, err := i.db.RenewLeases(ctx, []store.LeaseRequest{{Account: i.account.ID, Holder: dead, Revision: 1, More: store.Allowance{Money: money.Unit}}})
	i.must(err)
	before := i.state(i.account.ID).Leased
	i.recover(Recover(ctx, i.db, i.run.Node, i.run.Incarnation+1, i.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
	if after := i.state(i.account.ID).Leased; before != money.Unit || after != 0 {
		t.Errorf("%s were leased, and %s are", before, after)
	}
}

// refusing calls after when the store has refused a stay.
type refusing struct {
	Store
	after func()
}

func (r refusing) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	err := r.Store.BeginStay(ctx, p, amount)
	if errors.Is(err, store.ErrInsufficientFunds) {
		r.after()
	}
	return err
}

// A caller hangs up and dials again while the end of its stay is still in the journal.
func TestRedialAtTheLimit(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 150_000, 0) // one share
	defer i.stop()
	first, err := i.join()
	i.must(err)
	i.flaky.unavailable.Store(true)
	first.Settle(i.clock.Now(), store.CauseHangup, nil)
	i.service.store = refusing{i.db, func() { i.flaky.unavailable.Store(false); i.delivered() }}
	if second, err := i.join(); err != nil || second.Reserved() == 0 {
		t.Errorf("the second call: %v", err)
	}
}
