package sqlstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// A sweep walks an index that orders each owner's rows by age, and jumps to the next owner at the first row that is too young. So it
// reads neither pruned rows nor more than a page of those that an owner keeps. Each pass starts from the beginning, and so finds
// rows that have arrived late.
type sweep struct {
	retention
	kind  store.Expirable
	table sweptTable

	at       position
	pageRows int
	// surplus is the time before which unauthorized requests exceed the number countedTo.
	surplus   int64
	countedTo int
}

// position is that of the last row that a sweep has dealt with.
type position struct {
	owner, id string
	time      int64
	ownerDone bool
}

// candidate is a row of a sweptTable.
type candidate struct {
	position
	customer store.CustomerID
	ended    int64
	rows     int
	parties  string
}

// minPageRows are read at least. Pages grow while their rows are pruned or on hold.
const minPageRows = 16

func (r retention) Sweep(kind store.Expirable) store.Sweep {
	return (&sweep{retention: r, kind: kind, table: sweptTables[kind], pageRows: minPageRows}).next
}

func (w *sweep) what() string { return "prune " + strings.ReplaceAll(string(w.kind), "_", " ") }

func (w *sweep) next(ctx context.Context, e store.Expiry) (pruned int, done bool, err error) {
	if !e.Limits(w.kind) {
		return 0, true, nil
	}
	if w.kind == store.ExpireUnauthorized {
		if err := w.boundUnauthorized(ctx, e); err != nil {
			return 0, false, err
		}
	}
	holds := personal.NewHolds(e.Holds)
	page, err := w.read(ctx, holds)
	if err != nil {
		return 0, false, err
	}
	ids, held, at, rest := w.choose(page, e, holds)
	switch {
	case len(ids) > 0:
		err = w.write(ctx, w.what(), e.Lease, func(p *pipeline) { w.table.prune(p, ids) })
	case len(rest) > 0:
		err = w.write(ctx, w.what(), e.Lease, func(p *pipeline) { w.table.trim(p, rest[0].id, w.batchRows/2) })
	}
	if err != nil {
		return 0, false, err
	}
	done = len(rest) == 0 && len(page) < w.pageRows
	w.at, w.pageRows = at, minPageRows+len(ids)
	if len(rest) == 0 {
		w.pageRows += len(ids) + min(2*held, w.batchRows)
	}
	return len(ids), done, nil
}

// choose returns the expired rows that fit into a batch, the count of those with a number on hold, the position after them, and the rest
// of the page.
func (w *sweep) choose(page []candidate, e store.Expiry, holds personal.Holds) (ids []string, held int, at position, rest []candidate) {
	at, room := w.at, w.batchRows
	for i, c := range page {
		cutoff := max(micros(e.Cutoff(w.kind, c.customer)), w.surplus)
		switch {
		case holds.On(c.customer, "") != "":
			cutoff = 0
		case c.ended == 0 || c.ended >= cutoff:
		case c.ended >= w.surplus && holds.On("", c.parties) != "": // anybody can send requests with that number, so their bound stays
			held++
		case c.rows > room:
			return ids, held, at, page[i:]
		default:
			ids, room = append(ids, c.id), room-c.rows
		}
		at = c.position
		at.ownerDone = c.time >= cutoff
	}
	return ids, held, at, nil
}

// read has no condition on the owner or the age, for which a planner might choose an index with the rows of all owners.
func (w *sweep) read(ctx context.Context, holds personal.Holds) ([]candidate, error) {
	t := w.table
	if !holds.HasNumbers() {
		t.parties = "''"
	}
	order, args := t.owner+", "+t.time+", id", []any{w.at.owner, w.at.time, w.at.id}
	if t.byID {
		order, args = t.owner+", id", []any{w.at.owner, w.at.id}
	}
	after := "(" + order + ") > (" + placeholders(len(args)) + ")"
	if w.at.ownerDone {
		after, args = t.owner+" > $1", args[:1]
	}
	query := fmt.Sprintf("SELECT %s, %s, id, %s, %s, %s, %s FROM %s WHERE %s AND %s ORDER BY %s LIMIT $%d",
		t.owner, t.time, t.customer, t.ended, t.rows, t.parties, t.name, t.among, after, order, len(args)+1)
	return all(ctx, w.s, w.what(), func(r scanner) (c candidate, err error) {
		err = r.Scan(&c.owner, &c.time, &c.id, &c.customer, &c.ended, &c.rows, &c.parties)
		return c, err
	}, query, append(args, w.pageRows)...)
}

// boundUnauthorized skips the requests from before the upgrade unless the operator has set their period, and finds the surplus.
func (w *sweep) boundUnauthorized(ctx context.Context, e store.Expiry) error {
	if since := micros(e.Lease.Since); e.Periods[""].Unauthorized == 0 && w.at.time < since {
		w.at = position{owner: "in", time: since}
	}
	most := e.Of("").MaxUnauthorized
	if most == w.countedTo {
		return nil
	}
	oldestKept, err := all(ctx, w.s, "count unauthorized requests", scanValue[int64],
		"SELECT ended_at FROM call WHERE "+w.table.among+" ORDER BY direction DESC, ended_at DESC LIMIT 1 OFFSET $1", most-1)
	if err == nil {
		w.surplus, w.countedTo = append(oldestKept, 0)[0], most
	}
	return err
}
