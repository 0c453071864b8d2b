package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// A ledger is listed in the order of posting. Nodes give an entry a UUIDv7 just before they write it, so these ids have that order. The
// time of a charge does not, because it may wait in a journal. A client may give its payment any other UUID, which is then placed by its time.

const (
	hasTimedID  = "(kind = 'usage' OR substr(id, 15, 1) = '7')"
	hasClientID = "kind <> 'usage' AND substr(id, 15, 1) <> '7'"

	// The subquery keeps the record's other columns from hiding the entry's.
	entriesWithRecords = `ledger_entry LEFT JOIN (SELECT id AS record_id, service, caller, called, room_name, concealed FROM xdr) AS charged
		ON record_id = xdr_id`
	entryAndRecordColumns = entryColumns + `,
		COALESCE(service, ''), COALESCE(caller, ''), COALESCE(called, ''), COALESCE(room_name, ''), COALESCE(concealed, 0)`
)

func isTimedID(id string) bool { return len(id) > 14 && id[14] == '7' }

// placeInLedger sorts like a UUIDv7. An entry with a client's id comes first within its millisecond.
func placeInLedger(e store.LedgerEntry) string {
	if e.Kind == store.EntryUsage || isTimedID(string(e.ID)) {
		return string(e.ID)
	}
	return fmt.Sprintf("%s %020d %s", idsFrom(e.At), micros(e.At), e.ID)
}

// endOfMillisecond returns the end of the millisecond in which a UUIDv7 was generated.
func endOfMillisecond(id string) time.Time {
	ms, _ := strconv.ParseInt(strings.Replace(id[:min(len(id), 13)], "-", "", 1), 16, 64) // any other id counts as the oldest
	return time.UnixMilli(ms + 1)
}

// ledgerCursor is the end of the page before.
type ledgerCursor struct {
	timedID  string
	at       time.Time // of entries with a client's id
	clientID string    // among those of that time
}

func (s *Store) ledgerCursor(ctx context.Context, account store.AccountID, after string) (ledgerCursor, error) {
	if after != "" && !isTimedID(after) {
		e, err := find(ctx, s, "ledger entry "+after, scanEntry,
			"SELECT "+entryColumns+" FROM ledger_entry WHERE id = $1 AND account_id = $2 AND "+hasClientID, after, account)
		if !errors.Is(err, store.ErrNotFound) {
			return ledgerCursor{idsFrom(e.At), e.At, after}, err
		}
	}
	return ledgerCursor{timedID: after, at: endOfMillisecond(after)}, nil
}

func (s *Store) ListEntries(ctx context.Context, sc store.Scope, id store.AccountID, p store.Page) ([]store.LedgerEntry, error) {
	if _, err := s.Account(ctx, sc, id); err != nil {
		return nil, err
	}
	what := "ledger of account " + string(id)
	size, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	cursor, err := s.ledgerCursor(ctx, id, p.After)
	if err != nil {
		return nil, err
	}
	scan := func(r scanner) (store.LedgerEntry, error) { return scanListedEntry(r, sc) }
	var timedOnes where
	timedOnes.and("account_id = ?", id).is(hasTimedID)
	p.After = cursor.timedID
	entries, err := list(ctx, s, what, scan, entryAndRecordColumns, entriesWithRecords, timedOnes, p)
	if err != nil {
		return nil, err
	}
	var pageEnd time.Time
	if len(entries) == size {
		pageEnd = endOfMillisecond(string(entries[size-1].ID))
	}
	query, args := cursor.clientEntries(id, p.Newest, pageEnd, size)
	others, err := all(ctx, s, what, scan, query, args...)
	if err != nil {
		return nil, err
	}
	entries = append(entries, others...)
	slices.SortFunc(entries, func(a, b store.LedgerEntry) int { return strings.Compare(placeInLedger(a), placeInLedger(b)) })
	if p.Newest {
		slices.Reverse(entries)
	}
	return entries[:min(len(entries), size)], nil
}

// clientEntries returns the query for the entries with a client's id after the cursor. A pageEnd keeps it from reading all the rest.
func (c ledgerCursor) clientEntries(account store.AccountID, newest bool, pageEnd time.Time, limit int) (query string, args []any) {
	var w where
	w.and("account_id = ?", account).is(hasClientID)
	beyond, order, from, to := ">", "at, id", time.Time{}, pageEnd
	if newest {
		beyond, order, from, to = "<", "at DESC, id DESC", pageEnd, time.Time{}
	}
	w.between("at", from, to)
	if c.timedID != "" {
		at := w.parameter(micros(c.at))
		w.is(fmt.Sprintf("at %[1]s= %[2]s AND (at <> %[2]s OR id %[1]s %[3]s)", beyond, at, w.parameter(c.clientID)))
	}
	last := w.parameter(limit)
	return "SELECT " + entryAndRecordColumns + " FROM " + entriesWithRecords + w.text() + " ORDER BY " + order + " LIMIT " + last, w.args
}

func scanListedEntry(r scanner, sc store.Scope) (store.LedgerEntry, error) {
	var x store.XDR
	e, err := scanEntry(beside{r, []any{&x.Service, &x.Caller, &x.Called, &x.RoomName, &x.Concealed}})
	if e.Reason == x.Service.Reason() { // that of an earlier release has the parties in it
		e.Parties = store.PartiesOf(sc.ShownRecord(x))
	}
	return e, err
}
