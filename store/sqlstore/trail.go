package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

const trailColumns = `id, at, customer_id, who, token_id, token_customer_id, address, site, node,
	operation, kind, object_id, object_name, fields, refused, omitted`

func scanTrailEntry(r scanner) (e store.TrailEntry, err error) {
	err = r.Scan(&e.ID, instant{&e.At}, &e.CustomerID, &e.By.Name, &e.By.TokenID, &e.By.CustomerID, &e.By.Address, &e.Node.Site, &e.Node.Node,
		&e.Operation, &e.Object.Kind, &e.Object.ID, &e.Object.Name, asJSON{&e.Fields}, &e.Refused, &e.Omitted)
	return e, err
}

func queueTrail(p *pipeline, entries ...store.TrailEntry) error {
	var all [][]any
	for _, e := range entries {
		row, err := trailRow(e)
		if err != nil {
			return err
		}
		all = append(all, row)
	}
	p.insert(trailTable, trailColumns, "ON CONFLICT (id) DO NOTHING", all)
	p.trail = append(p.trail, entries...)
	return nil
}

func trailRow(e store.TrailEntry) ([]any, error) {
	if err := e.Validate(); err != nil {
		return nil, err
	}
	fields, err := jsonOf(e.Fields, len(e.Fields) == 0)
	return []any{e.ID, micros(e.At), e.CustomerID, findable(e.By.Name), e.By.TokenID, e.By.CustomerID, e.By.Address, e.Node.Site, e.Node.Node,
		e.Operation, e.Object.Kind, e.Object.ID, findable(e.Object.Name), fields, e.Refused, e.Omitted}, err
}

// findable normalizes a name for searching, because older names may be stored in other spellings.
func findable(name string) string {
	if clean, err := store.CleanName(name); err == nil {
		return clean
	}
	return name
}

// auditChange adds a change to the audit trail in its transaction, if ctx has an auditor. before is nil for a creation, after for a
// removal.
func auditChange(ctx context.Context, q tx, before, after any) error {
	_, err := queueAudit(ctx, q.later, before, after)
	return err
}

// queueAudit is auditChange for a pipeline. It returns the entry, or nil if there is none.
func queueAudit(ctx context.Context, p *pipeline, before, after any) (*store.TrailEntry, error) {
	auditor := store.AuditorOf(ctx)
	if auditor == nil {
		return nil, nil
	}
	e, changed := auditor(before, after)
	if !changed {
		return nil, nil
	}
	return &e, queueTrail(p, e)
}

// was reads a row before it changes, for auditChange; nil if there is no row or no auditor.
func was[T any](ctx context.Context, q querier, scan func(scanner) (T, error), query string, args ...any) (any, error) {
	if store.AuditorOf(ctx) == nil {
		return nil, nil
	}
	v, err := scan(queryRow(ctx, q, query, args...))
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return v, err
}

func (s *Store) PutTrailEntry(ctx context.Context, e store.TrailEntry) error {
	return s.transact(ctx, "audit trail", func(q tx) error {
		noteIfLate(q.later, e.At, e.At)
		return queueTrail(q.later, e)
	})
}

func (s *Store) ListTrail(ctx context.Context, sc store.Scope, f store.TrailFilter, p store.Page) ([]store.TrailEntry, error) {
	const what = "list the audit trail"
	var w where
	w.scope(sc, "customer_id").between("at", f.From, f.To)
	byNameOrID(&w, "who", "token_id", f.Who)
	byNameOrID(&w, "object_name", "object_id", f.Object)
	named(&w, "operation", f.Operation)
	return listByTime(ctx, s, what, scanTrailEntry, trailColumns, trailTable, "at", w, p, func() (int64, string, error) {
		at, id, err := store.ParseTrailCursor(p.After)
		return micros(at), string(id), failed(err, what)
	})
}

// byNameOrID filters by name, or by id if asked is one.
func byNameOrID(w *where, name, id, asked string) {
	switch {
	case asked == "":
	case uuid.Validate(asked) == nil:
		w.and(id+" = ?", asked)
	default:
		w.and(name+" = ?", findable(asked))
	}
}

func (r retention) ForgetTrail(ctx context.Context, t time.Time) (forgotten int, err error) {
	return executeCounting(ctx, r.s, fmt.Sprint("prune the audit trail before ", t.UTC()),
		`DELETE FROM trail_entry WHERE id IN (SELECT id FROM trail_entry WHERE at < $1
			AND customer_id NOT IN (SELECT customer_id FROM legal_hold WHERE customer_id <> '') ORDER BY at LIMIT $2)`, micros(t), forgetAtOnce)
}
