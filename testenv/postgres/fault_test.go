package postgres

import (
	"context"
	"database/sql"
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/conclave-voice/conclave/testenv/postgres/server"
)

// broken is a table that is reached through a proxy, and directly.
type broken struct {
	*testing.T
	*Proxy
	through, direct *sql.DB
}

func newBroken(t *testing.T) broken {
	dsn := Start(t)
	b := broken{T: t, Proxy: NewProxy(t, dsn)}
	for _, way := range []struct {
		db  **sql.DB
		dsn string
	}{{&b.through, b.DSN()}, {&b.direct, dsn}} {
		db, err := sql.Open("pgx", way.dsn)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { db.Close() })
		*way.db = db
	}
	if _, err := b.direct.ExecContext(t.Context(), "CREATE TABLE kept (id TEXT)"); err != nil {
		t.Fatal(err)
	}
	return b
}

// wrong injects a fault until mend is called or the test ends.
func (b broken) wrong(f server.Fault) (mend func()) {
	b.Helper()
	mend, err := b.Break(f)
	if err != nil {
		b.Fatal(err)
	}
	return mend
}

// put writes a row in a transaction, and calls before ahead of the commit.
func (b broken) put(id string, before func()) error {
	tx, err := b.through.BeginTx(b.Context(), nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(b.Context(), "INSERT INTO kept VALUES ($1)", id); err != nil {
		return err
	}
	before()
	return tx.Commit()
}

func (b broken) has(id string) (found bool) {
	b.Helper()
	if err := b.direct.QueryRowContext(b.Context(), "SELECT EXISTS (SELECT 1 FROM kept WHERE id = $1)", id).Scan(&found); err != nil {
		b.Fatal(err)
	}
	return found
}

func lostRace(err error) bool {
	var refused *pgconn.PgError
	return errors.As(err, &refused) && refused.Code == "40001"
}

// Statements and commits get injected serialization failures.
func TestConflicts(t *testing.T) {
	b := newBroken(t)
	mend := b.wrong(server.Fault{Conflict: 1})
	if err := b.put("statement", func() {}); !lostRace(err) {
		t.Errorf("a statement fails with %v", err)
	}
	if _, err := b.through.ExecContext(t.Context(), "INSERT INTO kept VALUES ($1)", "alone"); !lostRace(err) {
		t.Errorf("a statement without a transaction fails with %v", err)
	}
	mend()
	if err := b.put("commit", func() { mend = b.wrong(server.Fault{Conflict: 1}) }); !lostRace(err) {
		t.Errorf("a commit fails with %v", err)
	}
	mend()
	if err := b.put("after", func() {}); err != nil {
		t.Error(err)
	}
	if b.has("statement") || b.has("alone") || b.has("commit") || !b.has("after") {
		t.Error("what was refused is there, or what was not is missing")
	}
}

// A commit succeeds without the client learning of it.
func TestDoubtfulCommits(t *testing.T) {
	b := newBroken(t)
	mend := func() {}
	err := b.put("doubtful", func() { mend = b.wrong(server.Fault{Doubt: 1}) })
	mend()
	if err == nil || lostRace(err) || !b.has("doubtful") {
		t.Errorf("the commit ends with %v, and is there: %v", err, b.has("doubtful"))
	}
	if err := b.put("after", func() {}); err != nil {
		t.Error(err)
	}
}

// The database is refused to some, and slow for all.
func TestForWhomItGoesWrong(t *testing.T) {
	b := newBroken(t)
	b.wrong(server.Fault{From: netip.MustParsePrefix("10.1.0.0/16"), Refuse: true})
	b.wrong(server.Fault{Slow: 100 * time.Millisecond})
	began := time.Now()
	if err := b.put("slow", func() {}); err != nil {
		t.Errorf("what happens to others happens here: %v", err)
	}
	if took := time.Since(began); took < 300*time.Millisecond { // BEGIN, INSERT, COMMIT
		t.Errorf("three answers that are slow have come within %v", took)
	}
	mend := b.wrong(server.Fault{From: netip.MustParsePrefix("127.0.0.0/8"), Refuse: true})
	brief, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if b.through.PingContext(brief) == nil {
		t.Error("who is refused is let in")
	}
	mend()
	if err := b.through.PingContext(brief); err != nil {
		t.Error(err)
	}
	if _, err := b.Break(server.Fault{Doubt: 2}); err == nil {
		t.Error("a share of 2 is taken")
	}
}
