package sqlstore

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestRecordingLinks(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		rec := store.Recording{ID: store.NewRecordingID(), CustomerID: r.account.CustomerID, RoomID: store.NewRoomID(),
			ConferenceID: store.NewConferenceID(), Format: store.FormatWAV, StartedAt: t0, StoppedAt: t0}
		r.must(r.s.PutRecording(ctx, rec))
		links, later := NewRecordingLinks(r.s, 3), t0.Add(time.Minute)
		link := func(hash string, life time.Duration) store.RecordingLink {
			return store.RecordingLink{ID: store.NewRecordingLinkID(), CustomerID: rec.CustomerID, RecordingID: rec.ID, Hash: hash,
				CreatedAt: t0, ExpiresAt: t0.Add(life)}
		}
		expect := func(what string, got, want error) {
			if !errors.Is(got, want) {
				r.Errorf("%s: %v, want %v", what, got, want)
			}
		}
		open := func(hash string) error { _, err := links.ByHash(ctx, hash, later); return err }
		sweepLeaves := func(want int) {
			_, err := r.s.ExpireRecordings(ctx, later, 0)
			if rows := rowsOf(r.T, r.s, revised(recordingLinkTable)); err != nil || len(rows) != want {
				r.Errorf("%d rows are left, want %d: %v", len(rows), want, err)
			}
		}
		valid, revoked := link("valid", time.Hour), link("revoked", time.Hour)
		for _, l := range []store.RecordingLink{valid, revoked, link("expired", time.Minute), valid} {
			r.must(links.Create(ctx, l))
		}
		expect("one too many", links.Create(ctx, link("more", time.Hour)), store.ErrConflict)
		expect("revoke by another recording", links.Revoke(ctx, store.NewRecordingID(), valid.ID), store.ErrNotFound)
		r.must(links.Revoke(ctx, rec.ID, revoked.ID))
		expect("valid", open("valid"), nil)
		expect("revoked", open("revoked"), store.ErrNotFound)
		expect("expired", open("expired"), store.ErrNotFound)
		listed, err := links.List(ctx, rec.ID, later, store.Page{})
		if err != nil || len(listed) != 1 || listed[0].ID != valid.ID {
			r.Errorf("%+v, %v", listed, err)
		}
		r.must(r.replay("n", r.log.take()))
		sameConfiguration(r.T, r.s, r.twin)

		sweepLeaves(1)
		r.must(r.s.RemoveRecording(ctx, store.Scope{}, rec.ID, later, "test"))
		expect("removed recording", open("valid"), store.ErrNotFound)
		sweepLeaves(0)
	})
}
