package sqlstore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

const entryColumns = "id, account_id, at, kind, amount, balance, xdr_id, reason, author, book"

func scanEntry(r scanner) (e store.LedgerEntry, err error) {
	var book store.Book
	err = r.Scan(&e.ID, &e.AccountID, instant{&e.At}, &e.Kind, &e.Amount, &e.Balance, &e.XDR, &e.Reason, &e.Author, &book)
	e.Kind = kindOf(e.Kind, book)
	return e, err
}

// kindOf is the inverse of storedKind.
func kindOf(kept store.EntryKind, book store.Book) store.EntryKind {
	switch {
	case kept == store.EntryAdjustment && book == store.BookRevenue:
		return store.EntryCorrection
	case kept == store.EntryAdjustment && book == store.BookPayments:
		return store.EntryRefund
	}
	return kept
}

// storedKind maps a kind to one of the table's three. The book distinguishes the others.
func storedKind(k store.EntryKind) store.EntryKind {
	if k == store.EntryCorrection || k == store.EntryRefund {
		return store.EntryAdjustment
	}
	return k
}

// PostEntry never locks the account's row across a round trip, because nodes write to it constantly.
func (s *Store) PostEntry(ctx context.Context, e store.LedgerEntry) (posted store.LedgerEntry, err error) {
	if err := e.Validate(); err != nil {
		return e, fmt.Errorf("post ledger entry: %w", err)
	}
	e.At = kept(e.At)
	var audit *store.TrailEntry
	err = s.pipelined(ctx, "post ledger entry "+string(e.ID), func(r runner) (err error) {
		posted, audit, err = s.postOnce(ctx, r, e, false)
		return err
	})
	if err != nil {
		return store.LedgerEntry{}, err
	}
	s.noteEdits(edits{{accounts, string(e.AccountID)}})
	if audit != nil {
		s.amendTrail(ctx, *audit, posted)
	}
	return posted, nil
}

// RepostEntry posts an entry again that the database may have lost. It was valid once, so its account may count as removed.
func (s *Store) RepostEntry(ctx context.Context, e store.LedgerEntry) error {
	return s.pipelined(ctx, "post ledger entry "+string(e.ID)+" again", func(r runner) error {
		_, _, err := s.postOnce(ctx, r, e, true)
		return err
	})
}

// postOnce posts an entry unless it exists. It returns the audit entry if its balance differs from the account's actual one.
func (s *Store) postOnce(ctx context.Context, r runner, e store.LedgerEntry, evenIfRemoved bool,
) (posted store.LedgerEntry, stale *store.TrailEntry, err error) {
	readEntry := func(p *pipeline) {
		p.query(func(r scanner) (err error) { posted, err = scanEntry(r); return err }, "SELECT "+entryColumns+" FROM ledger_entry WHERE id = $1", e.ID)
	}
	read, write := s.newPipeline(), s.newPipeline()
	readEntry(read)
	money := readAccounts(read, []store.AccountID{e.AccountID})
	if err := r.run(ctx, read); err != nil {
		return e, nil, err
	}
	a := money.accounts[e.AccountID]
	switch {
	case posted.ID != "" && posted.AccountID != e.AccountID:
		return e, nil, fmt.Errorf("%w: the entry's id is taken; make a new one", store.ErrConflict)
	case posted.ID != "": // a repeated call
		_, err := queueAudit(ctx, write, posted, posted)
		return posted, nil, cmp.Or(err, r.run(ctx, write))
	case a == nil || !a.RemovedAt.IsZero() && !evenIfRemoved:
		return e, nil, fmt.Errorf("account %q: %w", e.AccountID, store.ErrNotFound)
	}
	e.Balance = a.Balance + e.Amount
	money.post(e)
	if err := money.warn(ctx, s, r, write); err != nil {
		return e, nil, err
	}
	if stale, err = queueAudit(ctx, write, nil, e); err != nil {
		return e, nil, err
	}
	write.insert("change", noteColumns, "", [][]any{noteRow(accounts, e.AccountID)})
	noteIfLate(write, e.At, e.At)
	money.write(write)
	if !evenIfRemoved {
		write.require("(SELECT removed_at FROM account WHERE id = $1) = 0", e.AccountID)
	}
	readEntry(write)
	err = r.run(ctx, write)
	if posted.Balance == e.Balance {
		stale = nil
	}
	return posted, stale, err
}

// amendTrail corrects the audit entry's balance, which a stay has changed concurrently.
func (s *Store) amendTrail(ctx context.Context, audit store.TrailEntry, posted store.LedgerEntry) {
	truth, _ := store.AuditorOf(ctx)(nil, posted)
	fields, err := json.Marshal(truth.Fields)
	if err == nil {
		err = s.pipelined(ctx, "amend the audit trail", func(r runner) error {
			p := s.newPipeline()
			p.exec("UPDATE trail_entry SET fields = $1 WHERE id = $2", string(fields), audit.ID)
			return r.run(ctx, p)
		})
	}
	if err != nil {
		s.logger.Warn("the audit trail shows an earlier balance than the ledger", "entry", posted.ID, "error", err)
	}
}

func entryRow(e store.LedgerEntry) []any {
	return []any{e.ID, e.AccountID, micros(e.At), storedKind(e.Kind), e.Amount, e.Balance, e.XDR, e.Reason, e.Author, e.Kind.Book()}
}
