package sqlstore

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// The rows of a removed recording go when its writers have deleted their files. A tombstone in recording_removal stays. It tells
// the holders of copies to delete them, and keeps a journal that delivers its records again from bringing the recording back.

// insertTombstones gives removed recordings a tombstone. Nodes of the previous release remove recordings without one.
const insertTombstones = "INSERT INTO recording_removal (id, removed_at) SELECT id, removed_at FROM recording WHERE removed_at <> 0"

const unlessTombstoned = " ON CONFLICT (id) DO NOTHING"

// idsPerQuery bounds the parameters of one statement.
const idsPerQuery = 500

// putUnlessRemoved inserts a row that belongs to a recording, unless that has a tombstone.
func (s *Store) putUnlessRemoved(ctx context.Context, what string, id store.RecordingID, insert func(*pipeline)) error {
	return s.transact(ctx, what, func(q tx) error {
		if n, err := count(ctx, q, "SELECT COUNT(*) FROM recording_removal WHERE id = $1", id); n > 0 || err != nil {
			return err
		}
		return s.finish(ctx, q, insert)
	})
}

// selectAmong returns those of ids that a query selects. The query ends before the condition on its column id.
func selectAmong[ID ~string](ctx context.Context, s *Store, what, query string, ids []ID) (found []ID, err error) {
	for part := range slices.Chunk(ids, idsPerQuery) {
		condition, args := among("id", part)
		list, err := all(ctx, s, what, scanValue[ID], query+" "+condition+" ORDER BY id", args...)
		if err != nil {
			return nil, err
		}
		found = append(found, list...)
	}
	return found, nil
}

func (s *Store) FinishedSegments(ctx context.Context, ids []store.SegmentID) ([]store.SegmentID, error) {
	return selectAmong(ctx, s, "finished segments", "SELECT id FROM recording_segment WHERE ended_at <> 0 AND octets > 0 AND", ids)
}

func (s *Store) RemovedRecordings(ctx context.Context, ids []store.RecordingID) ([]store.RecordingID, error) {
	return selectAmong(ctx, s, "removed recordings", "SELECT id FROM recording_removal WHERE", ids)
}

func (s *Store) RecordingsRemovedSince(ctx context.Context, since time.Time, limit int) ([]store.RecordingID, error) {
	return all(ctx, s, "recently removed recordings", scanValue[store.RecordingID],
		"SELECT id FROM recording_removal WHERE removed_at >= $1 ORDER BY removed_at, id LIMIT $2", micros(since), limit)
}

func (s *Store) RestoreRemovals(ctx context.Context, ids []store.RecordingID, at time.Time) error {
	for part := range slices.Chunk(ids, idsPerQuery) {
		var tombstones [][]any
		for _, id := range part {
			tombstones = append(tombstones, []any{id, micros(at)})
		}
		condition, args := among("id", part)
		err := s.transact(ctx, "remove recordings again", func(q tx) error {
			if err := insertAll(ctx, q, "recording_removal", "id, removed_at", unlessTombstoned, tombstones); err != nil {
				return err
			}
			_, err := q.ExecContext(ctx, `UPDATE recording SET removed_at = (SELECT t.removed_at FROM recording_removal t WHERE t.id = recording.id)
				WHERE removed_at = 0 AND `+condition, args...)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) UnpurgedRecordings(ctx context.Context, after store.RecordingID, limit int) ([]store.RecordingID, error) {
	return all(ctx, s, "recordings to delete from the bucket", scanValue[store.RecordingID],
		"SELECT id FROM recording_removal WHERE purged = 0 AND id > $1 ORDER BY id LIMIT $2", after, limit)
}

func (s *Store) MarkRecordingPurged(ctx context.Context, id store.RecordingID) error {
	return execute(ctx, s, "mark recording "+string(id)+" as deleted from the bucket",
		"UPDATE recording_removal SET purged = 1 WHERE id = $1", id)
}
