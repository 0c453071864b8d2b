package sqlstore

import (
	"database/sql"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// ended is a stay that has its usage record.
func (w *world) ended(t testing.TB) store.XDR {
	t.Helper()
	p := w.newStay()
	if err := w.s.BeginStay(t.Context(), p, 0); err != nil {
		t.Fatal(err)
	}
	x := settlement(p)
	if _, err := w.s.SettleStay(t.Context(), x); err != nil {
		t.Fatal(err)
	}
	return x
}

// checkFeed checks what is new behind a record.
func (w *world) checkFeed(t testing.TB, after, want store.ParticipantID) {
	t.Helper()
	page, err := w.s.NewXDRs(t.Context(), store.Scope{}, store.XDRFilter{}, store.Page{After: string(after)})
	if err != nil || len(page) != 1 || page[0].ID != want {
		t.Errorf("%+v, %v; want %s", page, err, want)
	}
}

// A record is found however wrong the clock is that says when it arrived. Nodes of earlier
// versions write no time at all.
func TestFeedWithWrongClocks(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		w := newWorld(t, openMigrated(t, dsn))
		last := w.ended(t).ID
		w.checkFeed(t, "", last)
		for _, at := range []int64{1, 0, 4_000_000_000_000_000, 2} {
			x := w.ended(t)
			if _, err := w.s.write.ExecContext(t.Context(), fmt.Sprintf("UPDATE xdr SET arrived_at = %d WHERE id = '%s'", at, x.ID)); err != nil {
				t.Fatal(err)
			}
			w.checkFeed(t, last, x.ID)
			last = x.ID
		}
	})
}

// A transaction that was long under way brings its record behind those that were fetched meanwhile.
func TestFeedWithALongTransaction(t *testing.T) {
	w := newWorld(t, openMigrated(t, onPostgreSQL.Copy(t)))
	p := w.newStay()
	if err := w.s.BeginStay(t.Context(), p, 0); err != nil {
		t.Fatal(err)
	}
	long, err := w.s.write.BeginTx(t.Context(), &sql.TxOptions{Isolation: sql.LevelSerializable})
	if err != nil {
		t.Fatal(err)
	}
	defer long.Rollback()
	if _, err := insert(t.Context(), texts{querier: long}, "xdr", xdrColumns, "", xdrRow(settlement(p))...); err != nil {
		t.Fatal(err)
	}
	quick := w.ended(t)
	w.checkFeed(t, "", quick.ID)
	if err := long.Commit(); err != nil {
		t.Fatal(err)
	}
	w.checkFeed(t, quick.ID, p.ID)
}
