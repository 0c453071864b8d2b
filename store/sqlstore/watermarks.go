package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
)

// Watermarks keeps how far the database has each node's journal.
//
// A replica or a backup has a prefix of the commits. So if it has a watermark, it has all that was committed before, on
// the same server. A watermark therefore advances only during one run of one server. After that the journal has to
// resume from it, and deliver again what follows.
type Watermarks struct{ s *Store }

// Watermarks returns those of the store.
func (s *Store) Watermarks() Watermarks { return Watermarks{s} }

// serverRun is an SQL expression that changes when the server is restarted or replaced. SQLite and CockroachDB lose no
// commit by that.
func (c Watermarks) serverRun() string {
	const started = " || '/' || EXTRACT(EPOCH FROM pg_postmaster_start_time()) FROM database_identity)"
	switch fence := c.s.fence; {
	case fence.Identifies():
		return "(SELECT generation" + started
	case fence != nil && fence.postgres.Load(): // a hosted one without the WAL functions; a restored dump has another table OID
		return "(SELECT CAST(tableoid AS TEXT)" + started
	}
	return "''"
}

// Resume returns the watermark of a journal, which can then be advanced. If there is none, it is made at position 0 in the
// database of the given origin, and at the position end in another one: that is not to get this one's records.
// Its time is then that of the node's last heartbeat. A renamed node starts from the journal's watermark under the former name,
// because position 0 would look like lost commits. A new journal has no origin.
func (c Watermarks) Resume(ctx context.Context, j store.JournalID, origin string, end uint64) (found store.Watermark, err error) {
	if err := c.s.CheckSchema(ctx); err != nil {
		return found, err
	}
	if err := c.s.checkServer(ctx); err != nil {
		return found, err
	}
	err = c.s.pipelined(ctx, "resume the journal's watermark", func(r runner) error {
		p := c.s.newPipeline()
		c.markGap(p, j, origin, fault.Clock().Now())
		p.exec(`INSERT INTO journal_checkpoint (node, journal, reached, at, server_run)
			SELECT $1, $2, COALESCE(former.reached, CASE WHEN origin = $3 THEN 0 ELSE CAST($4 AS BIGINT) END),
			COALESCE(former.at, (SELECT MAX(heartbeat_at) FROM node_run WHERE node = $1), 0), `+c.serverRun()+`
			FROM database_identity, (SELECT MAX(reached) AS reached, MAX(at) AS at FROM journal_checkpoint WHERE journal = $2) AS former
			WHERE TRUE
			ON CONFLICT (node, journal) DO UPDATE SET server_run = excluded.server_run`, j.Node, j.ID, origin, int64(end))
		p.query(func(r scanner) error { return r.Scan(&found.Position, instant{&found.At}, &found.Origin) },
			"SELECT reached, at, origin FROM journal_checkpoint, database_identity WHERE node = $1 AND journal = $2", j.Node, j.ID)
		return r.run(ctx, p)
	})
	if err == nil && found.Origin == "" {
		err = fmt.Errorf("resume the journal's watermark: %w", errNoIdentity)
	}
	return found, err
}

// Advance moves a watermark from one position to another, or returns store.ErrWatermark. It may be repeated.
func (c Watermarks) Advance(ctx context.Context, j store.JournalID, from, to uint64, at time.Time) error {
	return c.s.pipelined(ctx, "advance the journal's watermark", func(r runner) error {
		advanced := false
		p := c.s.newPipeline()
		p.query(func(scanner) error { advanced = true; return nil }, `UPDATE journal_checkpoint SET reached = $4, at = $5
			WHERE node = $1 AND journal = $2 AND reached BETWEEN $3 AND $4 AND server_run = `+c.serverRun()+" RETURNING 1",
			j.Node, j.ID, int64(from), int64(to), micros(at))
		if err := r.run(ctx, p); err != nil || advanced {
			return err
		}
		return store.ErrWatermark
	})
}

// Verify returns store.ErrWatermark unless a watermark could be advanced from a position.
func (c Watermarks) Verify(ctx context.Context, j store.JournalID, position uint64) error {
	const what = "verify the journal's watermark"
	_, err := find(ctx, c.s, what, scanValue[string],
		"SELECT node FROM journal_checkpoint WHERE node = $1 AND journal = $2 AND reached >= $3 AND server_run = "+
			c.serverRun(), j.Node, j.ID, int64(position))
	if errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%s: %w", what, store.ErrWatermark)
	}
	return err
}

// RecordRewind records lost commits for the operator. A span with the same beginning extends the one before.
func (c Watermarks) RecordRewind(ctx context.Context, w store.Rewind) error {
	return c.s.pipelined(ctx, "record that the database went back in time", func(r runner) error {
		p := c.s.newPipeline()
		p.insert("database_rewind", "node, journal, lost_from, lost_to, noticed_at, incomplete, acknowledged_at",
			`ON CONFLICT (node, journal, lost_from) DO UPDATE SET lost_to = excluded.lost_to, acknowledged_at = 0
			WHERE database_rewind.lost_to < excluded.lost_to`,
			[][]any{{w.Journal.Node, w.Journal.ID, micros(w.From), micros(w.To), micros(w.NoticedAt), flag(w.Incomplete), 0}})
		return r.run(ctx, p)
	})
}

// Time returns that of a journal's watermark; zero if it has none.
func (c Watermarks) Time(ctx context.Context, j store.JournalID) (at time.Time, err error) {
	err = c.s.readAll(ctx, "read the watermark of node "+j.Node, func(p *pipeline) {
		p.query(func(r scanner) error { return r.Scan(instant{&at}) }, "SELECT at FROM journal_checkpoint WHERE node = $1 AND journal = $2", j.Node, j.ID)
	})
	return at, err
}

// Abandoned reports whether a journal that fell silent at a time will not be delivered: since then its node has run on another disk,
// or an operator has declared the node lost.
func (c Watermarks) Abandoned(ctx context.Context, j store.JournalID, silent time.Time) (abandoned bool, err error) {
	err = c.s.readAll(ctx, "look for a successor to the journal of node "+j.Node, func(p *pipeline) {
		p.query(func(scanner) error { abandoned = true; return nil }, `
			SELECT node FROM journal_checkpoint WHERE node = $1 AND journal <> $2 AND at > $3
			UNION ALL SELECT node FROM node_run WHERE node = $1 AND lost_at > $3`, j.Node, j.ID, micros(silent))
	})
	return abandoned, err
}

// RecordCopy records that the database has a node's charges of a period. The row stays, because [Store.Audit] needs it.
func (c Watermarks) RecordCopy(ctx context.Context, delivered losses.Copy) error {
	return c.s.pipelined(ctx, "record the copied charges of node "+delivered.Node, func(r runner) error {
		p := c.s.newPipeline()
		p.insert("journal_copy", "node, holder, copied_from, copied_until",
			"ON CONFLICT (node, holder, copied_from) DO UPDATE SET copied_until = excluded.copied_until",
			[][]any{{delivered.Node, delivered.Holder, micros(delivered.From), micros(delivered.Until)}})
		return r.run(ctx, p)
	})
}

// Losses returns the evidence of lost commits that no operator has acknowledged.
func (c Watermarks) Losses(ctx context.Context) (e losses.Evidence, err error) {
	const since = " > (SELECT MIN(lost_from) FROM database_rewind WHERE acknowledged_at = 0) - $1"
	slack := store.WatermarkSlack.Microseconds()
	err = c.s.readAll(ctx, "list the database's lost commits", func(p *pipeline) {
		e = losses.Evidence{Watermarks: map[string][]time.Time{}, Removed: map[string]time.Time{}}
		readGaps(p, &e.Gaps)
		p.query(collect(&e.Rewinds, func(r scanner) (w store.Rewind, err error) {
			err = r.Scan(&w.Journal.Node, &w.Journal.ID, instant{&w.From}, instant{&w.To}, instant{&w.NoticedAt}, &w.Incomplete)
			return w, err
		}), "SELECT node, journal, lost_from, lost_to, noticed_at, incomplete FROM database_rewind WHERE acknowledged_at = 0 ORDER BY lost_from")
		p.query(func(r scanner) error {
			var node string
			var at time.Time
			err := r.Scan(&node, instant{&at})
			e.Watermarks[node] = append(e.Watermarks[node], at)
			return err
		}, "SELECT node, at FROM journal_checkpoint ORDER BY at")
		p.query(func(r scanner) error {
			var node string
			var at time.Time
			err := r.Scan(&node, instant{&at})
			e.Removed[node] = at
			return err
		}, "SELECT node, lost_at FROM node_run WHERE lost_at <> 0 ORDER BY lost_at")
		p.query(collect(&e.Copies, func(r scanner) (v losses.Copy, err error) {
			err = r.Scan(&v.Node, &v.Holder, instant{&v.From}, instant{&v.Until})
			return v, err
		}), "SELECT node, holder, copied_from, copied_until FROM journal_copy WHERE copied_until"+since+" ORDER BY copied_from", slack)
		p.query(collect(&e.Conflicts, func(r scanner) (v losses.Conflict, err error) {
			err = r.Scan(instant{&v.At}, &v.Node, &v.Reason)
			return v, err
		}), `SELECT at, node, reason FROM revision WHERE reason <> '' AND NOT EXISTS (SELECT 1 FROM ledger_entry WHERE id = revision.id)
			AND at`+since+" ORDER BY number, at", slack)
	})
	return e, err
}

// Acknowledge takes all rewinds and gaps off the list, and returns how many.
func (c Watermarks) Acknowledge(ctx context.Context, at time.Time) (n int64, err error) {
	err = c.s.transact(ctx, "acknowledge the database's lost commits", func(q tx) error {
		gaps, err := count(ctx, q, "SELECT COUNT(*) FROM ("+openGaps+") AS gaps")
		if err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, "UPDATE journal_checkpoint SET gap_until = 0 WHERE gap_until <> 0"); err != nil {
			return err
		}
		rewinds, err := affected(q.ExecContext(ctx, "UPDATE database_rewind SET acknowledged_at = $1 WHERE acknowledged_at = 0", micros(at)))
		n = gaps + rewinds
		return err
	})
	return n, err
}
