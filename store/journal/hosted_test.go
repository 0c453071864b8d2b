package journal

import (
	"database/sql"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// The replica has the last watermark, but perhaps not the commits behind it. So that watermark must not advance there.
func TestAPromotionIsNoticedWithoutTheWALFunctions(t *testing.T) {
	t.Parallel()
	server, dsn := postgres.Own(t)
	db, err := sql.Open("pgx", dsn)
	if err == nil {
		_, err = db.ExecContext(t.Context(), "ALTER FUNCTION pg_current_wal_lsn() RENAME TO withheld")
		err = errors.Join(err, db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	r, ctx := newRetentiveAt(t, server, dsn), t.Context()
	r.business()
	if r.Store.Fence().Identifies() {
		t.Fatal("the server reports its timeline")
	}
	watermarks, other := r.Store.Watermarks(), store.JournalID{Node: "other", ID: "j"}
	at, err := watermarks.Resume(ctx, other, "", 0)
	r.must(err)
	r.must(watermarks.Verify(ctx, other, at.Position))

	replica := postgres.Replica(t, server)
	r.must(errors.Join(replica.CatchUp(), replica.Pause()))
	r.business()
	r.must(errors.Join(server.Kill(), replica.Promote(), r.name.Redirect(replica)))
	r.until(func() bool { return r.replayed.Load() == 1 })
	r.watermarked()
	r.whole(0)
	if err := watermarks.Verify(ctx, other, at.Position); !errors.Is(err, store.ErrWatermark) {
		t.Errorf("a watermark of the former server: %v", err)
	}
}
