package billing

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// ErrOutage means that a stay gets no money because of a failure in the cluster, although its account may have it.
var ErrOutage = errors.New("the account's funds cannot be confirmed")

// ErrOfflineCredit means that the database is unavailable and this node's offline credit for the account is used up.
var ErrOfflineCredit = fmt.Errorf("%w: the database is unavailable, and the offline credit is used up", ErrOutage)

// AutoCredit, as the limit of NewCredit, gives each account a quarter of its funds at a site, and at least leastAutoCredit.
const AutoCredit money.Amount = -1

const leastAutoCredit = 20 * money.Unit

// Credit is the offline credit: it bounds the reservations (promises) that this node makes on its own while the database is
// unavailable. An account gets at most this node's part of its credit at the site, and no more than its funds at the last refresh
// of the local replica.
//
// A promise counts until its outcome has reached the database and the replica has been refreshed since, so that a second outage
// cannot grant the same money again. The parts of a site's nodes never exceed the whole ([Parts]), so the ledger passes the credit
// limit by at most the offline credit of each site. Credit is safe for concurrent use.
type Credit struct {
	limit  money.Amount // default offline credit at the site
	copied func() time.Time
	clock  clockwork.Clock
	spend  *recentSpend

	mu       sync.Mutex
	parts    int       // this node has 1/parts of the site's credit; 0: none
	swept    time.Time // the replica's time at the last sweep
	promises map[store.ParticipantID]*promise
	owed     map[store.AccountID]owed
}

// owed totals the promises to an account's stays.
type owed struct {
	sum    money.Amount
	credit money.Amount // the account's credit at the site; 0 if unknown
}

// promise is a stay's credit beyond its reservation in the store.
type promise struct {
	account     store.AccountID
	amount      money.Amount
	known       money.Amount // reserved in the store
	deliveredAt time.Time    // to the store; zero: not yet
}

// NewCredit returns the credit of a node that is alone at its site, until Divide is called. limit applies to accounts without an
// offline credit of their own; 0 gives them none. copied returns the time of the balances in the local replica.
func NewCredit(limit money.Amount, copied func() time.Time, clock clockwork.Clock) *Credit {
	return &Credit{limit: limit, copied: copied, clock: clock, parts: 1,
		promises: map[store.ParticipantID]*promise{}, owed: map[store.AccountID]owed{},
		spend: &recentSpend{copied: copied, accounts: map[store.AccountID][]spendEntry{}}}
}

// Divide sets the node's credit to one of the given number of equal parts; 0 means none. Existing promises beyond that remain.
func (c *Credit) Divide(parts int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.parts = parts
}

// Parts returns the number of equal parts of the site's credit, of which this node has one; 0 if it has none.
func (c *Credit) Parts() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.parts
}

// Within reports whether all promises fit this node's part.
func (c *Credit) Within() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep()
	for _, o := range c.owed {
		if o.sum > c.part(o.credit) {
			return false
		}
	}
	return true
}

// part returns this node's share of sum, rounded down. The lock is held.
func (c *Credit) part(sum money.Amount) money.Amount {
	if c.parts == 0 {
		return 0
	}
	return sum / money.Amount(c.parts)
}

// grant raises a stay's promise to total, of which the store has reserved known, if the account can cover it. account comes from the
// replica, or from an earlier query.
func (c *Credit) grant(account store.Account, id store.ParticipantID, total, known money.Amount) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep()
	had := money.Amount(0)
	if p := c.promises[id]; p != nil {
		had = p.amount
	}
	amount := max(total-known, 0)
	if amount > had && amount-had > c.left(account) {
		return false
	}
	c.set(id, promise{account: account.ID, amount: amount, known: known})
	if o, owes := c.owed[account.ID]; owes {
		c.owed[account.ID] = owed{o.sum, c.siteCredit(account)}
	}
	return true
}

// siteCredit returns the account's offline credit at the whole site.
func (c *Credit) siteCredit(account store.Account) money.Amount {
	if account.OfflineCredit != nil {
		return *account.OfflineCredit
	}
	if c.limit == AutoCredit {
		return max(account.Funds()/4, leastAutoCredit)
	}
	return c.limit
}

// lack returns why a stay of the account cannot be promised more.
func (c *Credit) lack(account store.Account, more money.Amount) error {
	if account.Funds()-c.Promised(account.ID) < more {
		return store.ErrInsufficientFunds
	}
	return ErrOfflineCredit
}

// available returns the amount that this node can still promise the account.
func (c *Credit) available(account store.Account) money.Amount {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep()
	return c.left(account)
}

// spare is available for an extra service, which must leave half of the credit to the calls.
func (c *Credit) spare(account store.Account) money.Amount {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep()
	return max((c.left(account)-c.owed[account.ID].sum)/2, 0)
}

// left is available with the lock held.
func (c *Credit) left(account store.Account) money.Amount {
	return min(c.part(c.siteCredit(account)), account.Funds()-account.Leased) - c.owed[account.ID].sum
}

// set replaces a stay's promise. The lock is held.
func (c *Credit) set(id store.ParticipantID, p promise) {
	if old := c.promises[id]; old != nil {
		delete(c.promises, id)
		c.add(old.account, -old.amount)
	}
	if p.amount > 0 {
		c.promises[id] = &p
		c.add(p.account, p.amount)
	}
}

// add adjusts the total promised to an account's stays. The lock is held.
func (c *Credit) add(account store.AccountID, amount money.Amount) {
	o := c.owed[account]
	o.sum += amount
	if o.sum == 0 {
		delete(c.owed, account)
		return
	}
	c.owed[account] = o
}

// sweep drops the promises that the replica reflects. The lock is held.
func (c *Credit) sweep() {
	copied := c.copied()
	if copied.Equal(c.swept) {
		return
	}
	c.swept = copied
	for id, p := range c.promises {
		if !p.deliveredAt.IsZero() && copied.After(p.deliveredAt) {
			c.set(id, promise{})
		}
	}
}

// reserved records that the store has made the stay's reservation, or never will.
func (c *Credit) reserved(id store.ParticipantID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.promises[id]; p != nil {
		c.spend.delivered(p.account, id, c.clock.Now())
	}
	c.set(id, promise{})
}

// ended records the stay's final cost.
func (c *Credit) ended(id store.ParticipantID, cost money.Amount) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.promises[id]; p != nil {
		end := *p
		end.amount = min(p.amount, max(cost-p.known, 0))
		if end.amount == 0 { // the promise is dropped, so Delivered will not find it
			c.spend.delivered(p.account, id, c.clock.Now())
		}
		c.set(id, end)
	}
}

// Delivered records that the stay's promise, or its final cost, has been delivered to the database.
func (c *Credit) Delivered(id store.ParticipantID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.promises[id]; p != nil {
		p.deliveredAt = c.clock.Now()
		c.spend.delivered(p.account, id, p.deliveredAt)
	}
}

// Hold counts a promise of an earlier run of the node that has not reached the database. Call it when the node starts.
func (c *Credit) Hold(account store.AccountID, id store.ParticipantID, amount money.Amount) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set(id, promise{account: account, amount: amount})
}

// HoldSpend counts the same promise toward the account's daily limit, if p is an outbound call.
func (c *Credit) HoldSpend(p store.Participant, amount money.Amount) {
	if p.CalledOut {
		c.spend.add(p, amount, time.Time{})
	}
}

// Stays returns the number of stays whose promises are not in the local replica yet.
func (c *Credit) Stays() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep()
	return len(c.promises)
}

// Promised returns the offline credit that this node has promised to the account's stays.
func (c *Credit) Promised(id store.AccountID) money.Amount {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.owed[id].sum
}
