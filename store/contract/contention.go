package contract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Load has several nodes take calls of one account at once, while an operator imports SIP users for it, tops it up and reads reports.
type Load struct {
	Nodes   []store.Store // of one empty database
	Callers int           // at each node; each makes one call after the other
	Calls   int           // minimum per caller; they continue until the operator is done
	Users   int           // that the operator imports
}

// Timings are the durations of a load's operations, by their names.
type Timings map[string][]time.Duration

// The operations of a load. A caller waits for the first two.
const (
	Admission = "admission"
	Extension = "extension"
	Renewal   = "lease renewal"
	Charge    = "charge"
	TopUp     = "top-up"
	Import    = "import"
)

// contention is a load under way.
type contention struct {
	*fixture
	calls atomic.Int64 // that were charged

	mu      sync.Mutex
	timings Timings
}

const (
	loadTopUps  = 5
	loadTopUp   = 1000 * money.Unit
	loadBalance = 1_000_000 * money.Unit
)

// Run fails t unless each operation succeeds, and takes effect once.
func (l Load) Run(t T) Timings {
	c := &contention{fixture: &fixture{T: t, s: l.Nodes[0]}, timings: Timings{}}
	c.customer, c.tariff, c.account = c.tenant("busy", loadBalance)
	var all sync.WaitGroup
	var operated atomic.Bool
	for n, node := range l.Nodes {
		conference := c.open(name("room", n))
		for caller := range l.Callers {
			all.Go(func() {
				for i := 0; i < l.Calls || !operated.Load(); i++ {
					if !c.call(node, conference) || caller == 0 && !c.renewLease(node, name("node", n), int64(i+1)) {
						return
					}
				}
			})
		}
	}
	c.operate(l.Users)
	operated.Store(true)
	all.Wait()
	want := loadBalance + loadTopUps*loadTopUp - money.Amount(c.calls.Load())*money.MustParse("0.03")
	if a := c.read(c.account.ID); a.Balance != want || a.Reserved != 0 {
		t.Errorf("after %d calls the balance is %s with %s reserved; want %s with 0", c.calls.Load(), a.Balance, a.Reserved, want)
	}
	c.consistent(c.account.ID)
	return c.timings
}

// timed reports whether an operation has succeeded.
func (c *contention) timed(operation string, do func(context.Context) error) bool {
	began := time.Now()
	err := do(c.Context())
	if err != nil {
		c.Errorf("%s: %v", operation, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timings[operation] = append(c.timings[operation], time.Since(began))
	return err == nil
}

func (c *contention) call(node store.Store, conference store.Conference) bool {
	p := c.participant(conference)
	ok := c.timed(Admission, func(ctx context.Context) error { return node.BeginStay(ctx, p, money.Unit) }) &&
		c.timed(Extension, func(ctx context.Context) error { return node.ExtendReservation(ctx, p.ID, 2*money.Unit) }) &&
		c.timed(Charge, func(ctx context.Context) error {
			batch := store.Batch{Ends: []store.XDR{record(p, 1)}}
			err := node.Deliver(ctx, batch)
			for errors.As(err, new(store.LockedAccounts)) { // a journal tries again too
				err = node.Deliver(ctx, batch)
			}
			return err
		})
	if ok {
		c.calls.Add(1)
	}
	return ok
}

func (c *contention) renewLease(node store.Store, name string, revision int64) bool {
	request := store.LeaseRequest{Account: c.account.ID, Holder: holder(name, 1), Revision: revision, More: units(money.Amount(1 + revision%5))}
	return c.timed(Renewal, func(ctx context.Context) error {
		_, err := node.RenewLeases(ctx, []store.LeaseRequest{request})
		return err
	})
}

func (c *contention) operate(users int) {
	c.timed(Import, func(ctx context.Context) error { return c.s.Draft(ctx, c.importUsers(users)) })
	for range loadTopUps {
		c.timed(TopUp, c.topUp)
	}
	_, err := c.s.Revenue(c.Context(), everything, t0, t0.Add(time.Hour), true)
	if err != nil {
		c.Error(err)
	}
}

func (c *contention) importUsers(n int) func(context.Context, store.Draft) error {
	return func(ctx context.Context, d store.Draft) error {
		var errs []error
		for i := range n {
			errs = append(errs, d.PutSIPUser(ctx, store.SIPUser{Username: fmt.Sprint("user", i), Realm: "load", AccountID: c.account.ID,
				HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}))
		}
		return cmp.Or(errs...)
	}
}

func (c *contention) topUp(ctx context.Context) error {
	_, err := c.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: c.account.ID, At: t0, Kind: store.EntryTopUp,
		Amount: loadTopUp, Author: "load"})
	return err
}
