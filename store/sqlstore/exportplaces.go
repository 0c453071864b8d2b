package sqlstore

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// A client that exports new records keeps only the id of its last one. So records that the database has lost must come back at
// their old places, or the client would get some twice and others never. The node that made a batch retains it, and a replay
// stores its places. They are applied when all nodes have brought their records back.

// BatchKeeper calls make, which makes a batch of exports, and retains the result.
type BatchKeeper func(ctx context.Context, make func() (store.ExportBatch, error)) error

// Exports lists new records as the Store does, and has its batches retained.
type Exports struct {
	s    *Store
	keep BatchKeeper
}

// Exports returns such a lister.
func (s *Store) Exports(keep BatchKeeper) Exports { return Exports{s, keep} }

func (e Exports) NewXDRs(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return e.s.news(ctx, newRecords.keptBy(e.keep), sc, f, p)
}

func (e Exports) NewCorrections(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return e.s.news(ctx, newCorrections.keptBy(e.keep), sc, f, p)
}

func (n feed) keptBy(keep BatchKeeper) feed {
	n.keep = keep
	return n
}

// RestoreExportBatch stores the places of a batch that the database may have lost.
func (s *Store) RestoreExportBatch(ctx context.Context, b store.ExportBatch) error {
	var rows [][]any
	for id, at := range b.Places {
		rows = append(rows, []any{flag(b.Corrections), id, b.Number, at})
	}
	return s.pipelined(ctx, "restore a batch of exports", func(r runner) error {
		p := s.newPipeline()
		p.insert("export_place", "corrections, id, batch, at", "ON CONFLICT (corrections, id) DO NOTHING", rows)
		return r.run(ctx, p)
	})
}

// ownPlace is the condition that a row of export_place is that of a row of xdr.
func (n feed) ownPlace() string {
	return fmt.Sprintf("export_place.corrections = %d AND export_place.id = xdr.id", flag(n.corrections))
}

// restorePlaces restores the feed positions of replayed records. It fails while some node's records are missing.
func (s *Store) restorePlaces(ctx context.Context, n feed) error {
	var missing, places int64
	err := s.query(ctx, "list "+n.what, func(q querier) error {
		return q.QueryRowContext(ctx, `SELECT
			(SELECT COUNT(*) FROM database_rewind, (SELECT MAX(at) AS at FROM journal_checkpoint GROUP BY node) AS latest
				WHERE acknowledged_at = 0 AND latest.at > lost_from - $1 AND latest.at < noticed_at),
			(SELECT COUNT(*) FROM (SELECT 1 FROM export_place LIMIT 1) AS one)`, store.WatermarkSlack.Microseconds()).Scan(&missing, &places)
	})
	if err == nil && missing > 0 {
		return fmt.Errorf("list %s: %w by the recovery from lost commits: some nodes have not replayed their records yet; try again "+
			"later, or give them up with conclave cluster alarms --acknowledge", n.what, store.ErrInUse)
	}
	for err == nil && places > 0 {
		err = s.transact(ctx, "restore the order of "+n.what, func(q tx) error {
			ids, err := rows(ctx, q, scanValue[string],
				"SELECT xdr.id FROM export_place JOIN xdr ON "+n.ownPlace()+" WHERE "+n.among+" LIMIT $1", batchSize)
			if places = int64(len(ids)); err != nil || places == 0 {
				return err
			}
			condition, args := among("id", ids)
			old := func(column string) string {
				return "(SELECT " + column + " FROM export_place WHERE " + n.ownPlace() + ")"
			}
			_, err = q.ExecContext(ctx, fmt.Sprintf("UPDATE xdr SET %[1]s = %s, %s = %s WHERE %[1]s = 0 AND %[5]s",
				n.batch, old("batch"), n.at, old("at"), condition), args...)
			if err == nil {
				_, err = q.ExecContext(ctx, fmt.Sprintf("DELETE FROM export_place WHERE corrections = %d AND %s", flag(n.corrections), condition), args...)
			}
			return err
		})
	}
	return err
}

// lostPlace is that of a record that has not come back, if somebody may have got it before.
func (s *Store) lostPlace(ctx context.Context, n feed, id string) ([]place, error) {
	return all(ctx, s, "xDR "+id, scanPlace, "SELECT batch, at, id FROM export_place WHERE corrections = $1 AND id = $2", flag(n.corrections), id)
}
