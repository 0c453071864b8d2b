package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const (
	recordingLinkTable   = "recording_link"
	recordingLinkColumns = "id, customer_id, recording_id, hash, created_at, expires_at"
)

type recordingLinks struct {
	s    *Store
	most int
}

// NewRecordingLinks returns the links in s, of which a recording may have at most so many.
func NewRecordingLinks(s *Store, most int) store.RecordingLinks { return recordingLinks{s, most} }

func scanRecordingLink(r scanner) (l store.RecordingLink, err error) {
	err = r.Scan(&l.ID, &l.CustomerID, &l.RecordingID, &l.Hash, instant{&l.CreatedAt}, instant{&l.ExpiresAt})
	return l, err
}

func recordingLinkRow(l store.RecordingLink) []any {
	return []any{l.ID, l.CustomerID, l.RecordingID, l.Hash, micros(l.CreatedAt), micros(l.ExpiresAt)}
}

func (r recordingLinks) Create(ctx context.Context, l store.RecordingLink) error {
	return r.s.transact(ctx, "create a link to the recording", func(q tx) error {
		q.watch(ctx, recordingLinkTable, "id", l.ID)
		others, err := count(ctx, q, "SELECT COUNT(*) FROM recording_link WHERE recording_id = $1 AND expires_at > $2 AND id <> $3",
			l.RecordingID, micros(l.CreatedAt), l.ID)
		if err != nil {
			return err
		}
		if int(others) >= r.most {
			return refusal.Mark(conflictError(fmt.Sprintf("it has %d links, which is the limit; revoke one first", r.most)),
				"", "limit", "max", r.most)
		}
		n, err := insert(ctx, q, recordingLinkTable, recordingLinkColumns, "ON CONFLICT (id) DO NOTHING", recordingLinkRow(l)...)
		if err != nil || n == 0 {
			return err
		}
		return auditChange(ctx, q, nil, l)
	})
}

func (r recordingLinks) ByHash(ctx context.Context, hash string, now time.Time) (store.RecordingLink, error) {
	return find(ctx, r.s, "link to a recording", scanRecordingLink, "SELECT "+recordingLinkColumns+` FROM recording_link l
		WHERE hash = $1 AND expires_at > $2 AND EXISTS (SELECT 1 FROM recording r JOIN customer c ON c.id = r.customer_id
			WHERE r.id = l.recording_id AND r.removed_at = 0 AND c.removed_at = 0)`, hash, micros(now))
}

func (r recordingLinks) List(ctx context.Context, id store.RecordingID, now time.Time, p store.Page) ([]store.RecordingLink, error) {
	var w where
	w.and("recording_id = ?", id).and("expires_at > ?", micros(now))
	return list(ctx, r.s, "list the links to a recording", scanRecordingLink, recordingLinkColumns, recordingLinkTable, w, p)
}

func (r recordingLinks) Revoke(ctx context.Context, recording store.RecordingID, id store.RecordingLinkID) error {
	return r.s.transact(ctx, "revoke a link to the recording", func(q tx) error {
		q.watch(ctx, recordingLinkTable, "id", id)
		old, err := scanRecordingLink(queryRow(ctx, q,
			"DELETE FROM recording_link WHERE id = $1 AND recording_id = $2 RETURNING "+recordingLinkColumns, id, recording))
		if err != nil {
			return q.gone(err)
		}
		return auditChange(ctx, q, old, nil)
	})
}

// pruneRecordingLinks must precede the deletion of removed recordings' rows.
func pruneRecordingLinks(p *pipeline, now time.Time) {
	p.exec("DELETE FROM recording_link WHERE id IN (SELECT id FROM recording_link WHERE expires_at <= $1 LIMIT 1000)", micros(now))
	p.exec("DELETE FROM recording_link WHERE recording_id IN (SELECT id FROM recording WHERE removed_at <> 0)")
}
