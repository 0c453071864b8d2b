package billing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// WithLeases makes reservations from k's leases where possible. It needs WithJournal, and the journal's deliveries must be reported
// to k (lease.Keeper.Reserved).
func WithLeases(k *lease.Keeper) Option { return func(s *Service) { s.leases = k } }

// reservation is money that a stay is to have.
type reservation struct {
	stay    store.Participant
	account store.Account
	total   money.Amount
	known   money.Amount // of total, what is reserved already
	spend   money.Amount // what it takes of the daily limit
	begins  bool         // the stay takes a seat, or a call, too
}

// need returns the allowance that the reservation uses.
func (r reservation) need() store.Allowance {
	need := store.Allowance{Money: r.total - r.known, Spend: r.spend}
	if r.begins && r.stay.Places > 0 {
		need.Seats = 1
	}
	if r.stay.CalledOut && r.begins {
		need.Calls = 1
	}
	return need
}

// fromLease makes a reservation without the store, and reports whether it could.
func (s *Service) fromLease(ctx context.Context, r reservation) bool {
	if r.stay.Rate.Service.Extra() && !r.need().IsZero() { // only the database knows its limit, and what the calls need
		return false
	}
	if s.leases == nil || !s.leases.Take(ctx, r.account, r.stay.ID, r.total, r.need()) {
		return false
	}
	// All of it is known: the lease covers it, also after a crash.
	err := s.journal.RecordStay(ctx, r.stay, r.total, r.total)
	if err != nil {
		s.leases.Withdraw(r.stay.ID, r.total)
		s.logger.Warn("lease not used: journal write failed", "participant", r.stay.ID, "error", err)
	}
	return err == nil
}

// atStore makes a reservation at the store, for which leases are recalled if need be.
func (s *Service) atStore(ctx context.Context, account store.AccountID, reserve func() error) error {
	if s.leases == nil {
		return reserve()
	}
	err := s.leases.ReserveWithRecall(ctx, account, reserve)
	if short, refused := errors.AsType[*store.Shortage](err); refused && errors.Is(err, lease.ErrHeld) {
		short.Reason = fmt.Errorf("%w: %w", ErrOutage, lease.ErrHeld)
		return short
	}
	return err
}

// answered is store.Answered for the results of atStore and reserveFirst.
func answered(err error) bool {
	return store.Answered(err) || errors.Is(err, ErrOutage) || errors.Is(err, ErrBlocked)
}

// beginning is the store's method that begins a stay.
type beginning func(context.Context, store.Participant, money.Amount) error

// reserveFirst begins a stay with the first of the shares that can be had. After an error, shares are those that the
// store has not refused.
func (s *Service) reserveFirst(ctx context.Context, p store.Participant, account store.Account, shares []money.Amount,
	begin beginning,
) (left []money.Amount, err error) {
	if s.fromLease(ctx, reservation{stay: p, account: account, total: shares[0], spend: spendOf(p, shares[0]), begins: true}) {
		return shares, nil
	}
	var ended <-chan struct{} // taken before the store is asked: they may arrive just after its refusal
	if s.journal != nil {
		ended = s.journal.Charges(account.ID)
	}
	left, err = s.firstAtStore(ctx, p, shares, begin)
	if _, refused := errors.AsType[*store.Shortage](err); !refused || ended == nil {
		return left, err
	}
	s.journal.Hurry()
	if !delivered(ctx, ended) {
		return left, errChargesLate
	}
	return s.firstAtStore(ctx, p, shares, begin)
}

// chargesTime is how long a refused caller waits for the stays that have just ended at this node to free their money
// and seats. It may be one of them, who dials again.
const chargesTime = 2 * time.Second

var errChargesLate = fmt.Errorf("%w: its ended stays have not reached the database", ErrOutage)

func delivered(ctx context.Context, charges <-chan struct{}) bool {
	ctx, cancel := context.WithTimeout(ctx, chargesTime)
	defer cancel()
	select {
	case <-charges:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s *Service) firstAtStore(ctx context.Context, p store.Participant, shares []money.Amount, begin beginning) (left []money.Amount, err error) {
	for len(shares) > 0 {
		err = s.atStore(ctx, p.AccountID, func() error { return begin(ctx, p, shares[0]) })
		if !noMoney(err) {
			break
		}
		for shares = shares[1:]; len(shares) > 0 && beyond(err, shares[0]); {
			shares = shares[1:]
		}
	}
	return shares, err
}

// beyond reports whether a refusal shows that total cannot be had either, which saves asking.
func beyond(refusal error, total money.Amount) bool {
	short, known := errors.AsType[*store.Shortage](refusal)
	return known && total > max(short.Available, 0)
}
