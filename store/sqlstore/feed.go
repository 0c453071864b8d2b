package sqlstore

import (
	"context"
	"fmt"
	"math"

	"github.com/conclave-voice/conclave/store"
)

// feed is a sequence of records that clients fetch incrementally. Timestamps cannot order it, because clocks differ and transactions may
// commit late. So a reader first assigns unbatched records to a numbered batch. Within a batch, the order is that of the previous release.
type feed struct {
	what  string
	batch string // column: the number of the batch; 0: none yet
	at    string // column
	among string // condition

	corrections bool
	keep        BatchKeeper // nil: batches are not retained
}

var (
	newRecords     = feed{what: "new xDRs", batch: "export_batch", at: "arrived_at", among: "TRUE"}
	newCorrections = feed{what: "new corrections", batch: "correction_batch", at: "corrected_at", among: "corrected_at <> 0", corrections: true}
)

// batchSize is how many records a batch has at most, so that its transaction is short.
const batchSize = 1000

func (s *Store) NewXDRs(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.news(ctx, newRecords, sc, f, p)
}

func (s *Store) NewCorrections(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.news(ctx, newCorrections, sc, f, p)
}

func (s *Store) news(ctx context.Context, n feed, sc store.Scope, f store.XDRFilter, p store.Page) (found []store.XDR, err error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", n.what, err)
	}
	if err := s.restorePlaces(ctx, n); err != nil {
		return nil, err
	}
	after := place{batch: 1}
	if p.After != "" {
		if after, err = s.placeOf(ctx, n, sc, p.After); err != nil {
			return nil, err
		}
	}
	for {
		made, err := s.makeBatch(ctx, n)
		if err != nil {
			return nil, err
		}
		until := made
		if made == 0 {
			until = math.MaxInt64
		}
		w := where{args: []any{after.batch, after.at, after.id, until}}
		w.conditions = []string{n.among, fmt.Sprintf("(%s, %s, id) > ($1, $2, $3) AND %[1]s <= $4", n.batch, n.at)}
		w.narrowest(sc, f).between("ended_at", f.From, f.To)
		args := append(w.args, limit-len(found))
		page, err := all(ctx, s, "list "+n.what, scanXDR, fmt.Sprintf("SELECT %s, %s FROM xdr%s ORDER BY %s, %s, id LIMIT $%d",
			xdrColumns, correctionColumns, w.text(), n.batch, n.at, len(args)), args...)
		found = append(found, within(page, sc, f)...)
		if err != nil || made == 0 || len(found) == limit {
			return found, err
		}
		after = place{batch: made + 1}
	}
}

// place is a record's position in the feed.
type place struct {
	batch, at int64
	id        string
}

func scanPlace(r scanner) (p place, err error) {
	err = r.Scan(&p.batch, &p.at, &p.id)
	return p, err
}

// placeOf returns the position of a record visible to the scope. It makes batches if needed, because a node of the previous release may
// have listed the record.
func (s *Store) placeOf(ctx context.Context, n feed, sc store.Scope, id string) (p place, err error) {
	var w where
	w.and("id = ?", id).is(n.among).accountScope(sc, ofAccount)
	for {
		found, err := all(ctx, s, "xDR "+id, scanPlace, fmt.Sprintf("SELECT %s, %s, id FROM xdr%s", n.batch, n.at, w.text()), w.args...)
		if err == nil && (len(found) == 0 || found[0].batch == 0) {
			var lost []place
			if lost, err = s.lostPlace(ctx, n, id); len(lost) > 0 {
				found = lost
			}
		}
		switch {
		case err != nil:
			return p, err
		case len(found) == 0:
			return p, fmt.Errorf("%w position %q: it is not among the %s; give the id of the last one that you have", store.ErrInvalid, id, n.what)
		case found[0].batch != 0:
			return found[0], nil
		}
		if _, err := s.makeBatch(ctx, n); err != nil {
			return p, err
		}
	}
}

// makeBatch makes the next batch, and returns its number; 0: nothing is new. Concurrent batches get different numbers, because
// transactions are serializable.
func (s *Store) makeBatch(ctx context.Context, n feed) (made int64, err error) {
	keep := n.keep
	if keep == nil {
		keep = func(_ context.Context, make func() (store.ExportBatch, error)) error { _, err := make(); return err }
	}
	err = keep(ctx, func() (b store.ExportBatch, err error) {
		err = s.transact(ctx, "make a batch of "+n.what, func(q tx) (err error) { b, err = n.nextBatch(ctx, q); return err })
		if len(b.Places) > 0 {
			made = b.Number
		}
		return b, err
	})
	return made, err
}

func (n feed) nextBatch(ctx context.Context, q querier) (store.ExportBatch, error) {
	last, err := count(ctx, q, fmt.Sprintf(`SELECT COALESCE(MAX(batch), 0) FROM (SELECT MAX(%s) AS batch FROM xdr WHERE %s
		UNION ALL SELECT MAX(batch) FROM export_place WHERE corrections = $1) AS batches`, n.batch, n.among), flag(n.corrections))
	if err != nil {
		return store.ExportBatch{}, err
	}
	b := store.ExportBatch{Corrections: n.corrections, Number: last + 1, Places: map[store.ParticipantID]int64{}}
	places, err := rows(ctx, q, scanPlace, fmt.Sprintf(`UPDATE xdr SET %[1]s = $1 WHERE id IN (SELECT id FROM xdr WHERE %[1]s = 0 AND %[3]s
		AND NOT EXISTS (SELECT 1 FROM export_place WHERE %[4]s) ORDER BY %[2]s, id LIMIT $2) RETURNING %[1]s, %[2]s, id`,
		n.batch, n.at, n.among, n.ownPlace()), b.Number, batchSize)
	for _, p := range places {
		b.Places[store.ParticipantID(p.id)] = p.at
	}
	return b, err
}
