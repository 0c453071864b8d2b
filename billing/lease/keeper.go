package lease

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/singleflight"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Store is the database that holds the leases.
type Store interface {
	RenewLeases(ctx context.Context, requests []store.LeaseRequest) ([]store.Lease, error)
	LeaseHolders(ctx context.Context, accounts []store.AccountID) (map[store.AccountID][]store.LeaseHolder, error)
}

// Config configures a Keeper.
type Config struct {
	Self  store.LeaseHolder
	Store Store
	// Wanted reports whether stays should use leases now. While it is false, leases are returned.
	Wanted func() bool
	// Reachable reports whether the database is believed to be available.
	Reachable func() bool
	// Flush waits until the database has the promises made so far. It may be nil.
	Flush func(context.Context)
	// RemoteYield calls Yield at another node by RPC. It is nil if there are no other nodes.
	RemoteYield func(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error)
	// Timeout bounds a caller's wait for a renewal, and for each step of a recall.
	Timeout time.Duration
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

const (
	// renewalsAtOnce is the number of concurrent requests, so that an account's first caller does not wait for another account.
	renewalsAtOnce = 4
	// maxAccounts bounds the accounts in one request.
	maxAccounts = 1000
	renewalTime = 10 * time.Second
	lookEvery   = 250 * time.Millisecond
	// lastTime bounds the return of the leases at shutdown.
	lastTime = 2 * time.Second
)

// Keeper manages the leases of a node. Create one with NewKeeper, and call Run. It is safe for concurrent use.
type Keeper struct {
	config    Config
	wake      chan struct{}
	recalling singleflight.Group // by account

	mu       sync.Mutex
	accounts map[store.AccountID]*entry
	stays    map[store.ParticipantID]*entry // with promises
	urgent   map[store.AccountID]bool       // to be looked at before the next round
	revision int64
	stats    Stats
}

type entry struct {
	holding
	renewing bool
	renewed  chan struct{} // closed on the next response; nil: no waiters
}

// Stats holds counters since the node started.
type Stats struct {
	Accounts int    // accounts of which the node holds a lease now
	Promised uint64 // reservations made from a lease
	Recalls  uint64 // leases recalled from this node
}

// NewKeeper returns a Keeper without leases.
func NewKeeper(c Config) *Keeper {
	return &Keeper{config: c, wake: make(chan struct{}, 1),
		accounts: map[store.AccountID]*entry{}, stays: map[store.ParticipantID]*entry{}, urgent: map[store.AccountID]bool{}}
}

// Wanted reports whether stays use leases now.
func (k *Keeper) Wanted() bool { return k.config.Wanted() }

// Take reserves need from the account's lease, which brings the stay's reservation to total. It waits for the lease if there is
// none yet. If it returns true, Reserved or Withdraw must follow; if false, the database must decide.
func (k *Keeper) Take(ctx context.Context, a store.Account, stay store.ParticipantID, total money.Amount, need store.Allowance) bool {
	// According to the local replica, no lease could be that large.
	most := store.Allowance{Money: a.Funds(), Seats: int64(a.MaxParticipants), Calls: int64(a.Calls.AtOnce), Spend: a.Calls.ADay}
	if !k.Wanted() || a.Funds() < total || !most.Covers(need.Times(4)) {
		return false
	}
	if need.IsZero() {
		return true
	}
	var timeout clockwork.Timer
	for first := true; ; first = false {
		taken, renewed := k.try(a, stay, total, need, first)
		if taken || renewed == nil || !k.config.Reachable() {
			return taken
		}
		if first {
			timeout = k.config.Clock.NewTimer(k.config.Timeout)
			defer timeout.Stop()
		}
		select {
		case <-renewed:
		case <-timeout.Chan():
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// try takes from the lease. If too little is free, it returns the renewal to wait for, unless that is unlikely to help.
func (k *Keeper) try(a store.Account, stay store.ParticipantID, total money.Amount, need store.Allowance, first bool) (bool, <-chan struct{}) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now, e := k.config.Clock.Now(), k.entry(a.ID)
	if first {
		e.want(now, a, need)
	}
	taken := e.take(now, stay, total, need)
	if e.due(now) {
		k.hurry(a.ID)
	}
	switch {
	case taken:
		k.stays[stay] = e
		k.stats.Promised++
		return true, nil
	case e.short || !e.active(now):
		return false, nil
	case e.renewed == nil:
		e.renewed = make(chan struct{})
	}
	return false, e.renewed
}

// entry finds or creates an account's entry. The lock is held.
func (k *Keeper) entry(id store.AccountID) *entry {
	if k.accounts[id] == nil {
		k.accounts[id] = &entry{}
	}
	return k.accounts[id]
}

// hurry makes Run check an account now. The lock is held.
func (k *Keeper) hurry(id store.AccountID) {
	k.urgent[id] = true
	pacing.Wake(k.wake)
}

// Reserved records that the database has reserved total for a stay. It may be called for any stay.
func (k *Keeper) Reserved(stay store.ParticipantID, total money.Amount) {
	k.end(stay, func(promised money.Amount) bool { return promised <= total })
}

// Withdraw cancels the promise of total, after it failed to reach the journal.
func (k *Keeper) Withdraw(stay store.ParticipantID, total money.Amount) {
	k.end(stay, func(promised money.Amount) bool { return promised == total })
}

func (k *Keeper) end(stay store.ParticipantID, over func(money.Amount) bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if e := k.stays[stay]; e != nil {
		e.end(stay, over)
		if e.promises[stay] == nil {
			delete(k.stays, stay)
		}
	}
}

// Stats returns the current counters.
func (k *Keeper) Stats() Stats {
	k.mu.Lock()
	defer k.mu.Unlock()
	stats := k.stats
	for _, e := range k.accounts {
		if !e.held.IsZero() {
			stats.Accounts++
		}
	}
	return stats
}

// Run renews the leases until ctx is done, and then returns their unpromised parts. Stop it after the journal.
func (k *Keeper) Run(ctx context.Context) error {
	tick := pacing.Aligned(k.config.Clock).NewTicker(lookEvery)
	defer tick.Stop()
	ended := make(chan struct{}, renewalsAtOnce)
	for underWay := 0; ; {
		select {
		case <-k.wake:
		case <-tick.Chan():
			k.scan()
		case <-ended:
			underWay--
		case <-ctx.Done():
			for range underWay {
				<-ended
			}
			k.giveBack(context.WithoutCancel(ctx))
			return nil
		}
		if underWay == renewalsAtOnce || !k.config.Reachable() {
			continue
		}
		if requests := k.requests(); len(requests) > 0 {
			underWay++
			go func() { k.renew(ctx, requests); ended <- struct{}{} }()
		}
	}
}

// scan finds the leases that are due, and forgets those that have ended.
func (k *Keeper) scan() {
	wanted := k.Wanted()
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.config.Clock.Now()
	for id, e := range k.accounts {
		if !wanted {
			e.used = time.Time{}
		}
		switch {
		case e.renewing:
		case e.over(now):
			delete(k.accounts, id)
		case e.due(now):
			k.urgent[id] = true
		}
	}
}

// requests builds the requests that are due.
func (k *Keeper) requests() (requests []store.LeaseRequest) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.config.Clock.Now()
	for id := range k.urgent {
		if len(requests) == maxAccounts {
			break
		}
		delete(k.urgent, id)
		if e := k.accounts[id]; e != nil && !e.renewing && e.due(now) {
			k.revision++
			e.renewing, requests = true, append(requests, k.signed(id, e.request(now, k.revision)))
		}
	}
	return requests
}

func (k *Keeper) signed(id store.AccountID, r store.LeaseRequest) store.LeaseRequest {
	r.Account, r.Holder = id, k.config.Self
	return r
}

func (k *Keeper) renew(ctx context.Context, requests []store.LeaseRequest) {
	within, cancel := context.WithTimeout(ctx, renewalTime)
	defer cancel()
	var leases []store.Lease
	err := store.Try(k.config.Logger, func() (err error) { leases, err = k.config.Store.RenewLeases(within, requests); return err })
	if err != nil {
		leases = nil
	}
	if err != nil && ctx.Err() == nil {
		k.config.Logger.Warn("lease renewal failed", "accounts", len(requests), "error", err)
	}
	k.answered(requests, leases)
}

// answered applies the store's responses and wakes the waiters. A request without a response has failed.
func (k *Keeper) answered(requests []store.LeaseRequest, leases []store.Lease) {
	answers := map[store.AccountID]*store.Lease{}
	for i, l := range leases {
		answers[l.Account] = &leases[i]
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, r := range requests {
		e := k.accounts[r.Account]
		e.answered(r, answers[r.Account])
		e.renewing = false
		if e.renewed != nil {
			close(e.renewed)
			e.renewed = nil
		}
	}
}

// giveBack yields all leases. The node's next run drops those for which this fails.
func (k *Keeper) giveBack(ctx context.Context) {
	var requests []store.LeaseRequest
	k.mu.Lock()
	for id, e := range k.accounts {
		if !e.held.IsZero() {
			requests = append(requests, k.yield(id))
		}
	}
	k.mu.Unlock()
	if len(requests) > 0 && k.config.Reachable() {
		ctx, cancel := context.WithTimeout(ctx, lastTime)
		defer cancel()
		k.renew(ctx, requests)
	}
}
