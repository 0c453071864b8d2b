package sqlstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

const (
	personalPage = 1000
	// erasureTakeover is how long a step is left to the node that has taken the last one.
	erasureTakeover = time.Minute
	// erasuresAtOnce take turns at one node.
	erasuresAtOnce = 16
	dryRunLifetime = 7 * 24 * time.Hour
)

// PersonalData finds, exports and erases the rows of subjects. It is a personal.Store.
type PersonalData struct {
	s        *Store
	node     string
	pageSize int
}

// NewPersonalData returns a store's, for one node.
func NewPersonalData(s *Store, node string) PersonalData { return PersonalData{s, node, personalPage} }

func scanErasure(r scanner) (e personal.Erasure, err error) {
	err = r.Scan(asJSON{&e})
	for i, v := range e.Pass.After {
		if number, is := v.(float64); is { // exact, because times are below 2^53
			e.Pass.After[i] = int64(number)
		}
	}
	return e, err
}

// Add also deletes old dry runs.
func (d PersonalData) Add(ctx context.Context, e personal.Erasure) error {
	body, err := json.Marshal(e)
	if err != nil {
		return fmt.Errorf("add an erasure: %w", err)
	}
	return d.s.transactAt(ctx, readCommitted, "add erasure "+string(e.ID), func(q tx) error {
		q.later.exec("DELETE FROM erasure WHERE dry_run = 1 AND until_at < $1", micros(e.At.Add(-dryRunLifetime)))
		q.later.insert("erasure", "id, requester, dry_run, until_at, due_at, node, version, body", "ON CONFLICT (id) DO NOTHING",
			[][]any{{e.ID, e.Requester, flag(e.DryRun), micros(e.Until), micros(e.Due), d.node, e.Version, string(body)}})
		return nil
	})
}

// save returns store.ErrNotFound if the erasure has changed since it was read.
func (d PersonalData) save(ctx context.Context, q tx, e personal.Erasure) error {
	e.Version++
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	protection, review := e.NextReview()
	return one(q.ExecContext(ctx, `UPDATE erasure SET until_at = $1, due_at = $2, node = $3, body = $4, version = version + 1,
		complete_version = complete_version + 1, deferred_under = $5, review_at = $6 WHERE id = $7 AND version = $8`,
		micros(e.Until), micros(e.Due), d.node, string(body), protection, micros(review), e.ID, e.Version-1))
}

// requestedBy selects all erasures for the operator, and their own for others.
func requestedBy(sc store.Scope) *where {
	var w where
	named(&w, "requester", sc.CustomerID)
	return &w
}

// Erasure returns one that the scope has requested.
func (d PersonalData) Erasure(ctx context.Context, sc store.Scope, id personal.ErasureID) (personal.Erasure, error) {
	w := requestedBy(sc).and("id = ?", id)
	return find(ctx, d.s, "erasure "+string(id), scanErasure, "SELECT body FROM erasure"+w.text(), w.args...)
}

// ListErasures lists those that the scope has requested.
func (d PersonalData) ListErasures(ctx context.Context, sc store.Scope, p store.Page) ([]personal.Erasure, error) {
	return list(ctx, d.s, "list erasures", scanErasure, "body", "erasure", *requestedBy(sc), p)
}

func (d PersonalData) Census(ctx context.Context) (personal.Census, error) {
	return find(ctx, d.s, "count erasures", func(r scanner) (c personal.Census, err error) {
		err = r.Scan(&c.Count, &c.Sum)
		return c, err
	}, fmt.Sprintf("SELECT COUNT(*), CAST(COALESCE(SUM(until_at %% %d), 0) AS BIGINT) FROM erasure WHERE dry_run = 0", personal.CensusModulus))
}

func (d PersonalData) Tombstones(ctx context.Context) ([]personal.Tombstone, error) {
	return all(ctx, d.s, "read the tombstones of erasures", func(r scanner) (personal.Tombstone, error) {
		e, err := scanErasure(r)
		return e.Tombstone, err
	}, "SELECT body FROM erasure WHERE dry_run = 0")
}

func (d PersonalData) Due(ctx context.Context, now time.Time) ([]personal.Erasure, error) {
	if err := d.repeatIncomplete(ctx, now); err != nil {
		return nil, err
	}
	if err := d.reopen(ctx, now); err != nil {
		return nil, err
	}
	return all(ctx, d.s, "find due erasures", scanErasure, `SELECT body FROM erasure
		WHERE due_at > 0 AND due_at <= $1 AND (node = $2 OR due_at <= $3) ORDER BY due_at LIMIT $4`,
		micros(now), d.node, micros(now.Add(-erasureTakeover)), erasuresAtOnce)
}

func (d PersonalData) Step(ctx context.Context, e personal.Erasure, p personal.Protection, now time.Time) error {
	e.BeginStep(p, now)
	index := slices.IndexFunc(recordTables, func(t personalTable) bool { return t.id() == e.Pass.Table })
	if index < 0 {
		index, e.Pass.After = 0, nil
	}
	t := recordTables[index]
	e.Subject.Clues = e.Clues
	found, next, err := personalScan{d.s, t, e.Subject, e.Until, t.floor(e), d.pageSize}.page(ctx, e.Pass.After)
	if err == nil && t.evidence == store.ExpireTraces && p.HoldsNumbers() {
		err = d.s.addUsersParties(ctx, found)
	}
	if err != nil {
		return err
	}
	found = t.admitted(&e, p, found)
	switch {
	case next != nil:
		e.Pass.Table, e.Pass.After = t.id(), next
	case index+1 < len(recordTables):
		e.Pass.Table, e.Pass.After = recordTables[index+1].id(), nil
	default:
		e.EndPass(now)
	}
	err = d.s.transactAt(ctx, readCommitted, "erase "+t.kind, func(q tx) error {
		if !e.DryRun && len(found) > 0 {
			// A row that has just arrived may be the only link to others that this pass has missed. Due sees to that first.
			late, err := count(ctx, q, "SELECT COUNT(*) FROM late_delivery WHERE began_at <= $1", micros(e.Until))
			if late > 0 || err != nil {
				return err
			}
			if t.evidence != "" {
				if current, err := lockProtection(ctx, q, p); !current || err != nil {
					return err
				}
			}
			if !t.packed {
				t.erase(q.later, found, now)
			} else if err := d.erasePacked(ctx, q, found); err != nil {
				return err
			}
		}
		return d.save(ctx, q, e)
	})
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// floor returns where the period of an erasure's pass begins in the table's order, or nil.
func (t personalTable) floor(e personal.Erasure) any {
	switch {
	case e.Pass.Since.IsZero() && t.packed: // with a floor it takes orphans too, which the erasures of an older release leave
		return int64(0)
	case e.Pass.Since.IsZero():
		return nil
	case t.byTime:
		return micros(e.Pass.Since)
	}
	// Ids have the system's time, which may not be the node's clock.
	ms := max(min(timeOfID(e.ID).Add(e.Pass.Since.Sub(e.At)).UnixMilli(), e.Pass.Since.UnixMilli()), 0)
	return fmt.Sprintf("%08x", ms>>16)
}

// admitted returns the rows that are to be changed in this pass, and counts them.
func (t personalTable) admitted(e *personal.Erasure, p personal.Protection, found []personalRow) (rows []personalRow) {
	for _, row := range found {
		if t.isCall && row.own {
			e.NoteCall(row.began, row.ended)
		}
		switch {
		case !e.Admits(row.began, row.ended) || len(row.changes) == 0 && t.remove == nil:
		case row.reserved != 0 && !e.Subject.ByOperator && !fault.Planted(fault.BooksErased):
			if !slices.Contains(e.Kept, t.kind) {
				e.Kept = append(e.Kept, t.kind)
			}
		case t.evidence != "" && e.Defers(p, personal.Evidence{Kind: t.evidence, Customer: row.customer, Parties: row.parties,
			Began: row.began, Ended: row.ended}):
		default:
			rows = append(rows, row)
		}
	}
	for _, row := range rows {
		switch {
		case t.shared:
		case t.remove != nil && !row.own: // it is not removed
			e.Counts["names-in-"+t.kind]++
		default:
			e.Counts[t.kind] += row.records
		}
	}
	return rows
}

func (t personalTable) erase(p *pipeline, rows []personalRow, now time.Time) {
	columns := t.columns()
	for _, row := range rows {
		if row.own && t.remove != nil {
			t.remove(p, row.key, now)
			continue
		}
		var w where
		var set []string
		for i, column := range columns {
			// If another erasure has changed the text meanwhile, this one's version would undo that. So all of it goes.
			if value, changes := row.changes[column.name]; changes {
				set = append(set, fmt.Sprintf("%s = CASE WHEN %[1]s = %s THEN %s ELSE '' END",
					column.name, w.parameter(row.values[i]), w.parameter(value)))
			}
		}
		for i, column := range t.keyColumns() {
			w.and(column+" = ?", row.key[i])
		}
		p.exec("UPDATE "+t.name+" SET "+strings.Join(set, ", ")+w.text(), w.args...)
	}
}
