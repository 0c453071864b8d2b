package journal

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/jackc/pgx/v5"
)

// Records that nobody waits for would gather for an hour here.
func TestFlush(t *testing.T) {
	w := newWorld(t)
	w.journal.config.Gather = time.Hour
	w.run()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	call := func() {
		p, x := w.stay(c)
		w.must(w.journal.RecordStay(ctx, p, 1, 1))
		_, err := w.journal.SettleStay(ctx, x)
		w.must(err)
	}
	// A role waits for its stay, which another node has.
	w.must(w.journal.SetParticipantRole(ctx, store.NewParticipantID(), store.RoleModerator, false))
	for calls := 1; calls <= 3; calls++ {
		call()
		w.journal.Flush(ctx)
		if w.xdrs() != calls || ctx.Err() != nil {
			t.Fatalf("%d records after %d calls; %v", w.xdrs(), calls, ctx.Err())
		}
	}
	w.gate.set(true)
	call()
	w.journal.Flush(ctx)
	if w.xdrs() != 3 || ctx.Err() != nil {
		t.Errorf("%d records were delivered despite the outage; %v", w.xdrs(), ctx.Err())
	}
	w.gate.set(false)
}

// The records of a locked account wait for it, and no others do.
func TestALockedAccountHoldsUpOnlyItsOwnRecords(t *testing.T) {
	dsn := postgres.Start(t)
	if err := sqltest.Migrate(dsn); err != nil {
		t.Fatal(err)
	}
	db := sqltest.Open(t, dsn)
	locked, w := newWorldAt(t, db), newWorldAt(t, db)
	ctx := t.Context()
	other, err := pgx.Connect(ctx, dsn)
	w.must(err)
	defer other.Close(ctx)
	_, err = other.Exec(ctx, "BEGIN; UPDATE account SET reserved = reserved WHERE id = '"+string(locked.account.ID)+"'")
	w.must(err)
	conferences := map[*world]store.Conference{w: w.conference(1), locked: locked.conference(1)}
	calls := func() {
		for of, c := range conferences {
			p, x := of.stay(c)
			c.Seat(&p)
			w.must(w.journal.RecordStay(ctx, p, 1, 1))
			_, err := w.journal.SettleStay(ctx, x)
			w.must(err)
		}
	}
	calls()
	w.run()
	w.until(func() bool { return w.journal.Stats().Waiting == 2 })
	calls()
	w.until(func() bool { return w.journal.Stats().Waiting == 4 })
	if w.xdrs() != 2 || locked.xdrs() != 0 {
		t.Errorf("%d records, and %d of the locked account", w.xdrs(), locked.xdrs())
	}
	_, err = other.Exec(ctx, "ROLLBACK")
	w.must(err)
	w.until(func() bool { return w.empty() })
	if stats := w.journal.Stats(); stats.Died != 0 || locked.xdrs() != 2 {
		t.Errorf("%+v", stats)
	}
}
