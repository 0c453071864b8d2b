package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// ErrStale means that a stage's changes do not fit the database any more. None of them is saved.
var ErrStale = fmt.Errorf("%w: somebody else has changed the same objects meanwhile, or calls use an object that is to be removed",
	store.ErrConflict)

// Commit writes the stage's changes and their audit entries to its origin. They are one revision, which is replayed after a failover.
func (s *Stage) Commit(ctx context.Context, now time.Time) error {
	c, err := s.changes(ctx)
	if err != nil || len(c.tables) == 0 {
		return err
	}
	if err := c.postponeRates(now); err != nil {
		return err
	}
	level := readCommitted
	if len(c.sessions) > 0 { // a sign-in only reads its person, so no lock would stop it
		level = serializable
	}
	return s.origin.transactAt(ctx, level, "save the configuration", func(q tx) error {
		if done, err := c.committed(ctx, q); done || err != nil {
			return err
		}
		if err := c.merge(ctx, q); err != nil {
			return err
		}
		return c.write(ctx, q)
	})
}

// stagedChanges are the differences between a stage and the rows that it has copied.
type stagedChanges struct {
	*Stage
	tables []*redoTable // those with changes
	trail  []store.TrailEntry
	// sessions is the number that each changed person keeps. A later sign-in must not outlive a new role or password.
	sessions map[string]int64
}

func (s *Stage) changes(ctx context.Context) (c stagedChanges, err error) {
	c = stagedChanges{Stage: s, sessions: map[string]int64{}}
	for _, t := range stagedTables() {
		rows := newImages(t)
		rows.before = s.copied[t.name]
		err := s.readAll(ctx, "compare the table "+t.name, func(p *pipeline) {
			rows.where(p, everyRow, nil, func(address string, row revision.Row) { rows.after[address] = row })
		})
		if err != nil {
			return c, err
		}
		changes := rows.changes()
		if len(changes) > 0 {
			c.tables = append(c.tables, &redoTable{shape: rows.shape, changes: changes})
		}
		for _, change := range changes {
			if t.name == "person" && change.Before != nil {
				c.sessions[rows.text(change.Before, "id")] = 0
			}
		}
	}
	for person := range c.sessions {
		if c.sessions[person], err = find(ctx, s.Store, "count sessions", scanValue[int64], countSessions, person); err != nil {
			return c, err
		}
	}
	c.trail, err = all(ctx, s.Store, "read the audit entries", scanTrailEntry, "SELECT "+trailColumns+" FROM trail_entry ORDER BY at, id")
	return c, err
}

const countSessions = "SELECT COUNT(*) FROM api_token WHERE person_id = $1"

// postponeRates has the new rates begin now, because calls have paid the old prices while the stage was worked on.
func (c stagedChanges) postponeRates(now time.Time) error {
	i := slices.IndexFunc(c.tables, func(t *redoTable) bool { return t.entity == rates })
	if i < 0 {
		return nil
	}
	t := c.tables[i]
	begins := slices.Index(t.Columns, "begins_at")
	for _, scheduled := range c.copied[t.name] {
		if scheduled[begins].(int64) <= micros(now) { // it must not change any more, nor be overtaken
			return ErrStale
		}
	}
	for _, change := range t.changes {
		if change.After != nil {
			change.After[begins] = max(change.After[begins].(int64), micros(now))
		}
	}
	return nil
}

// committed reports whether an attempt whose answer was lost has succeeded. An insertion waits for its outcome, which a query would not.
func (c stagedChanges) committed(ctx context.Context, q tx) (bool, error) {
	if !q.unsure || len(c.trail) == 0 {
		return false, nil
	}
	row, err := trailRow(c.trail[0])
	if err != nil {
		return false, err
	}
	n, err := insert(ctx, q, trailTable, trailColumns, "ON CONFLICT (id) DO NOTHING", row...)
	return n == 0 && err == nil, err
}

// merge locks the rows that change, and plans their writes. They must be as they were copied, except for the columns that calls write.
func (c stagedChanges) merge(ctx context.Context, q tx) error {
	p := c.origin.newPipeline()
	stopPruning(p, c.tables)
	for _, t := range c.tables {
		t.lock(p, slices.DeleteFunc(slices.Clone(t.changes), func(change revision.Change) bool { return change.Before == nil }))
	}
	if err := q.run(ctx, p); err != nil {
		return err
	}
	for _, t := range c.tables {
		t.writes = nil
		for _, change := range t.changes {
			current := t.current[t.addressOf(change.Row())]
			if t.Changed(revision.Change{Before: change.Before, After: current}) != nil {
				return ErrStale
			}
			next, _ := t.Merge(change, current, revision.Later{})
			write := revision.Change{Before: current, After: next}
			t.writes = append(t.writes, write)
			if q.capture != nil {
				q.capture.add(entity(t.name), write)
			}
		}
	}
	return nil
}

// write runs the writes before COMMIT, because the transaction must not be retried when one of their guards fails.
func (c stagedChanges) write(ctx context.Context, q tx) error {
	if err := queueTrail(q.later, c.trail...); err != nil {
		return err
	}
	c.excludeOtherStages(q.later)
	writeTables(q, c.tables, fault.Clock().Now())
	c.guard(q.later)
	err := q.run(ctx, q.later)
	q.later.statements = nil
	if class := c.origin.dialect.classify(err); errors.Is(err, errGuard) || class == uniqueViolation || class == referenceViolation {
		c.origin.logger.Debug("staged changes do not fit the database", "error", err)
		return ErrStale
	}
	return err
}
