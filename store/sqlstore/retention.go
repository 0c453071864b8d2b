package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// retention implements store.Retention. sweeps.go has the pruning.
type retention struct {
	s         *Store
	batchRows int // that one transaction prunes
}

// Retention has small batches on SQLite, where calls wait for the only writer, and large ones on a server, which may be distant.
func (s *Store) Retention() store.Retention {
	if s.dialect.pipelines {
		return retention{s, 8000}
	}
	return retention{s, 1000}
}

const (
	periodColumns = "customer_id, traces, histories, usage_records, voice_mail, unauthorized, max_unauthorized, protection"
	periodQuery   = "SELECT " + periodColumns + " FROM retention"
)

func scanPeriods(r scanner) (p store.Periods, err error) {
	err = r.Scan(&p.CustomerID, &p.Traces, &p.Histories, &p.UsageRecords, &p.VoiceMail, &p.Unauthorized, &p.MaxUnauthorized, &p.Protection)
	return p, err
}

func (r retention) Periods(ctx context.Context, c store.CustomerID) (store.Periods, error) {
	found, err := all(ctx, r.s, "read retention periods", scanPeriods, periodQuery+" WHERE customer_id = $1", c)
	return append(found, store.Periods{CustomerID: c})[0], err
}

func (r retention) ListPeriods(ctx context.Context, p store.Page) ([]store.Periods, error) {
	const what = "list retention periods"
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return all(ctx, r.s, what, scanPeriods, periodQuery+` WHERE customer_id > $1
		AND (traces <> 0 OR histories <> 0 OR usage_records <> 0 OR voice_mail <> 0) ORDER BY customer_id LIMIT $2`, p.After, limit)
}

const outdatePruning = "UPDATE pruning SET term = term + 1"

// edit changes periods or holds, and outdates the lease. The customer must exist unless it is empty.
func (r retention) edit(ctx context.Context, what string, c store.CustomerID, change func(tx) error) error {
	// The lease's row serializes edits. A serializable transaction from afar would keep losing to the batches, which write that row.
	return r.s.transactAt(ctx, readCommitted, what, func(q tx) error {
		if _, err := q.ExecContext(ctx, outdatePruning); err != nil {
			return err
		}
		if c != "" {
			if _, err := scanValue[string](queryRow(ctx, q, "SELECT id FROM customer WHERE id = $1", c)); err != nil {
				return err
			}
		}
		return change(q)
	})
}

func (r retention) EditPeriods(ctx context.Context, c store.CustomerID, edit func(*store.Periods)) (p store.Periods, err error) {
	err = r.edit(ctx, "set retention periods", c, func(q tx) error {
		q.watch(ctx, "retention", "customer_id", c)
		stored, err := rows(ctx, q, scanPeriods, periodQuery+" WHERE customer_id = $1", c)
		if err != nil {
			return err
		}
		old := append(stored, store.Periods{CustomerID: c})[0]
		p = old
		edit(&p)
		if err := p.Validate(); err != nil {
			return err
		}
		const upsert = `ON CONFLICT (customer_id) DO UPDATE SET traces = excluded.traces, histories = excluded.histories,
			usage_records = excluded.usage_records, voice_mail = excluded.voice_mail, unauthorized = excluded.unauthorized,
			max_unauthorized = excluded.max_unauthorized, protection = excluded.protection`
		row := []any{c, p.Traces, p.Histories, p.UsageRecords, p.VoiceMail, p.Unauthorized, p.MaxUnauthorized, p.Protection}
		if _, err := insert(ctx, q, "retention", periodColumns, upsert, row...); err != nil {
			return err
		}
		return auditChange(ctx, q, old, p)
	})
	return p, err
}

func (r retention) Lease(ctx context.Context) (store.PruningLease, error) {
	return find(ctx, r.s, "read the pruning lease", func(r scanner) (l store.PruningLease, err error) {
		err = r.Scan(&l.Holder, &l.Term, instant{&l.Since})
		return l, err
	}, "SELECT holder, term, since FROM pruning")
}

func (r retention) Claim(ctx context.Context, seen store.PruningLease, node string, started time.Time) (store.PruningLease, error) {
	l := store.PruningLease{Holder: node, Term: seen.Term + 1, Since: cmp.Or(seen.Since, kept(started))}
	return l, r.write(ctx, "claim the pruning lease", seen, func(p *pipeline) {
		p.exec("UPDATE pruning SET holder = $1, term = $2, since = $3", l.Holder, l.Term, micros(l.Since))
	})
}

// write runs a pipeline while it has the lease's row locked. It returns ErrVersion if the lease or another guarded row has changed.
func (r retention) write(ctx context.Context, what string, l store.PruningLease, build func(*pipeline)) error {
	return r.s.pipelined(ctx, what, func(run runner) error {
		p := r.s.newPipeline()
		p.lock("SELECT 1 FROM pruning")
		p.require("EXISTS (SELECT 1 FROM pruning WHERE holder = $1 AND term = $2)", l.Holder, l.Term)
		build(p)
		err := run.run(ctx, p)
		if errors.Is(err, errGuard) {
			return store.ErrVersion
		}
		return err
	})
}

func (r retention) Expiry(ctx context.Context, l store.PruningLease, now time.Time) (store.Expiry, error) {
	var list []store.Periods
	var holds []store.Hold
	server := now
	err := r.s.readAll(ctx, "read all retention periods", func(p *pipeline) {
		list, holds = nil, nil
		p.query(collect(&list, scanPeriods), periodQuery)
		p.query(collect(&holds, scanHold), holdQuery)
		if p.remote {
			p.query(func(r scanner) error { return r.Scan(instant{&server}) }, "SELECT CAST(EXTRACT(EPOCH FROM now()) AS BIGINT) * 1000000")
		}
	})
	e := store.Expiry{Now: now, Periods: periodsByCustomer(list), Holds: holds, Lease: l}
	if server.Before(now) {
		e.Now = server
	}
	return e, err
}

func periodsByCustomer(list []store.Periods) map[store.CustomerID]store.Periods {
	periods := map[store.CustomerID]store.Periods{}
	for _, p := range list {
		periods[p.CustomerID] = p
	}
	return periods
}
