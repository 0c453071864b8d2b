package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const entryColumns = "id, account_id, at, kind, amount, balance, xdr_id, reason, author, book"

func scanEntry(r scanner) (e store.LedgerEntry, err error) {
	var book store.Book
	err = r.Scan(&e.ID, &e.AccountID, instant{&e.At}, &e.Kind, &e.Amount, &e.Balance, &e.XDR, &e.Reason, &e.Author, &book)
	if e.Kind == store.EntryAdjustment {
		switch book {
		case store.BookRevenue:
			e.Kind = store.EntryCorrection
		case store.BookPayments:
			e.Kind = store.EntryRefund
		}
	}
	return e, err
}

// keptKind is the kind in the table, which knows three; the book tells the others.
func keptKind(k store.EntryKind) store.EntryKind {
	if k == store.EntryCorrection || k == store.EntryRefund {
		return store.EntryAdjustment
	}
	return k
}

func (s *Store) PostEntry(ctx context.Context, e store.LedgerEntry) (posted store.LedgerEntry, err error) {
	if err := e.Validate(); err != nil {
		return e, fmt.Errorf("post ledger entry: %w", err)
	}
	err = s.transact(ctx, "post ledger entry "+string(e.ID), func(q tx) error {
		first, err := scanEntry(q.QueryRowContext(ctx, "SELECT "+entryColumns+" FROM ledger_entry WHERE id = $1", e.ID))
		switch {
		case errors.Is(err, sql.ErrNoRows):
			if err := there(ctx, q, accounts, e.AccountID); err != nil {
				return err
			}
			if posted, err = post(ctx, q, e, 0); err == nil {
				err = enter(ctx, q, nil, posted)
			}
		case err == nil && first.AccountID != e.AccountID:
			return fmt.Errorf("%w: the entry's id is taken; make a new one", store.ErrConflict)
		case err == nil:
			posted = first // posted before: the call is a repetition
			err = enter(ctx, q, first, first)
		}
		return err
	})
	return posted, err
}

// post changes the balance, gives back what was reserved for the entry, and writes
// the entry with what the balance is then.
func post(ctx context.Context, q querier, e store.LedgerEntry, reserved money.Amount) (store.LedgerEntry, error) {
	e.At = kept(e.At)
	p, err := pay(ctx, q, e.AccountID, e.Amount, -reserved)
	if err != nil {
		return e, err
	}
	low := p.enter(&e)
	if _, err = insert(ctx, q, "ledger_entry", entryColumns, "", entryRow(e)...); err == nil && low {
		err = warn(ctx, q, e.AccountID, e.At)
	}
	return e, err
}

// purse is an account's balance before entries that are being written, and what its owner is
// warned at.
type purse struct {
	balance money.Amount
	low     *money.Amount
}

// pay changes what an account has, by the sum of some entries, and what it has reserved.
func pay(ctx context.Context, q querier, id store.AccountID, amount, reserved money.Amount) (p purse, err error) {
	if amount < 0 && fault.Planted(fault.ChargedTwice) {
		amount *= 2
	}
	if reserved < 0 && fault.Planted(fault.ReservationKept) {
		reserved = 0
	}
	err = q.QueryRowContext(ctx, "UPDATE account SET balance = balance + $1, reserved = reserved + $2 WHERE id = $3 RETURNING balance, low_balance",
		amount, reserved, id).Scan(&p.balance, &p.low)
	p.balance -= amount
	return p, err
}

// enter gives an entry its balance, and says whether that is the one that its owner is to be
// warned of: the first below.
func (p *purse) enter(e *store.LedgerEntry) (low bool) {
	before := p.balance
	p.balance += e.Amount
	e.Balance = p.balance
	return p.low != nil && before >= *p.low && p.balance < *p.low
}

func entryRow(e store.LedgerEntry) []any {
	return []any{e.ID, e.AccountID, micros(e.At), keptKind(e.Kind), e.Amount, e.Balance, e.XDR, e.Reason, e.Author, e.Kind.Book()}
}

func (s *Store) ListEntries(ctx context.Context, sc store.Scope, id store.AccountID, p store.Page) ([]store.LedgerEntry, error) {
	if _, err := s.Account(ctx, sc, id); err != nil {
		return nil, err
	}
	var w where
	w.and("account_id = ?", id)
	return list(ctx, s, "ledger of account "+string(id), scanEntry, entryColumns, "ledger_entry", w, p)
}
