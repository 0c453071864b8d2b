package billing

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// The daily limit counts what an account's calls to the outside cost, and not the conferencing that the same
// reservation pays for. Each reservation is checked against it: by the store, by a lease or, in an outage, here.

// reserving returns p as it is recorded with a reservation of total.
func reserving(p store.Participant, total money.Amount) store.Participant {
	p.ReservedConferencing = 0
	if !p.CalledOut || p.Leg.IsZero() {
		return p
	}
	t := tabOf(p)
	if lasts, ok, err := t.covered(total); ok && err == nil {
		conferencing, _ := rating.Sum(t.legs[:1], t.ratedEnd(lasts)) // 0 after an error: then all of total counts
		p.ReservedConferencing = min(conferencing, total)
	}
	return p
}

// spendOf is the part of a reservation that counts toward the daily limit.
func spendOf(p store.Participant, total money.Amount) money.Amount {
	if !p.CalledOut {
		return 0
	}
	return total - reserving(p, total).ReservedConferencing
}

// noMoney reports whether a reservation was refused for its size, so that a smaller one may succeed.
func noMoney(err error) bool {
	return errors.Is(err, store.ErrInsufficientFunds) || errors.Is(err, store.ErrCallsADay) || errors.Is(err, ErrOutage)
}

// dailyLeft returns the rest of the daily limit, from the store or else the replica.
func (s *Service) dailyLeft(ctx context.Context, a store.Account) (money.Amount, error) {
	spent, err := s.store.CallSpending(ctx, a.ID)
	return a.Calls.ADay - spent, err
}

// noteSpend remembers spend that was reserved, for an outage that begins before the replica shows it.
func (s *Service) noteSpend(p store.Participant, amount money.Amount) {
	if s.credit != nil {
		s.credit.spend.add(p, amount, s.clock.Now())
	}
}

// releaseSpend returns the unused part of an ended call's reservation to the daily limit. Otherwise unanswered calls would use up
// the limit in a long outage.
func (s *Stay) releaseSpend(x store.XDR) {
	if s.service.credit == nil || !s.Participant.CalledOut {
		return
	}
	unused := spendOf(s.Participant, s.meter.Reserved())
	for _, r := range store.RecordsOf(x) {
		if r.Service == store.ServiceOutgoing {
			unused -= r.Amount
		}
	}
	s.service.credit.spend.reduce(s.Participant, unused)
}

// recentSpend tracks this node's reservations against daily limits since the replica's balances were copied. It is safe for concurrent
// use.
type recentSpend struct {
	copied func() time.Time

	mu       sync.Mutex
	swept    time.Time // the replica's time at the last sweep
	accounts map[store.AccountID][]spendEntry
}

type spendEntry struct {
	stay   store.ParticipantID
	amount money.Amount
	stored time.Time // since when the store counts it; zero: it waits in the journal
}

// add notes spend that has been allowed already. stored is zero while it waits in the journal.
func (r *recentSpend) add(p store.Participant, amount money.Amount, stored time.Time) {
	if amount <= 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sweep()
	r.accounts[p.AccountID] = append(r.accounts[p.AccountID], spendEntry{p.ID, amount, stored})
}

// take notes spend on offline credit, if the account's recent spend stays within left, and reports whether it does.
func (r *recentSpend) take(p store.Participant, amount, left money.Amount) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if amount > left-r.sum(p.AccountID) {
		return false
	}
	r.accounts[p.AccountID] = append(r.accounts[p.AccountID], spendEntry{stay: p.ID, amount: amount})
	return true
}

// of returns the account's recent spend.
func (r *recentSpend) of(account store.AccountID) money.Amount {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sum(account)
}

// sum is of with the lock held.
func (r *recentSpend) sum(account store.AccountID) (sum money.Amount) {
	r.sweep()
	for _, e := range r.accounts[account] {
		sum += e.amount
	}
	return sum
}

// reduce takes up to amount off a stay's entries, the newest first.
func (r *recentSpend) reduce(p store.Participant, amount money.Amount) {
	r.mu.Lock()
	defer r.mu.Unlock()
	entries := r.accounts[p.AccountID]
	for i := len(entries) - 1; i >= 0 && amount > 0; i-- {
		if e := &entries[i]; e.stay == p.ID {
			less := min(e.amount, amount)
			e.amount, amount = e.amount-less, amount-less
		}
	}
	if len(entries) > 0 {
		r.accounts[p.AccountID] = slices.DeleteFunc(entries, func(e spendEntry) bool { return e.amount == 0 })
	}
}

// giveBack undoes a take that was not used.
func (r *recentSpend) giveBack(p store.Participant, amount money.Amount) {
	r.mu.Lock()
	defer r.mu.Unlock()
	entries := r.accounts[p.AccountID]
	if i := slices.Index(entries, spendEntry{stay: p.ID, amount: amount}); i >= 0 {
		r.accounts[p.AccountID] = slices.Delete(entries, i, i+1)
	}
}

// delivered notes that the journal has delivered a stay's promise or record.
func (r *recentSpend) delivered(account store.AccountID, stay store.ParticipantID, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, e := range r.accounts[account] {
		if e.stay == stay && e.stored.IsZero() {
			r.accounts[account][i].stored = now
		}
	}
}

// sweep drops the entries that the replica shows by now. The lock is held.
func (r *recentSpend) sweep() {
	copied := r.copied()
	if copied.Equal(r.swept) {
		return
	}
	r.swept = copied
	for id, entries := range r.accounts {
		r.accounts[id] = slices.DeleteFunc(entries, func(e spendEntry) bool { return !e.stored.IsZero() && copied.After(e.stored) })
		if len(r.accounts[id]) == 0 {
			delete(r.accounts, id)
		}
	}
}
