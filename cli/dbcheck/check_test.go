package dbcheck

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/contract"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

func TestVerdicts(t *testing.T) {
	wrong := contract.Case{Name: "Wrong", Run: func(t contract.T, _ store.Store) { t.Fatalf("got %d", 7) }}
	for name, c := range map[string]struct {
		cases   []contract.Case
		timeout time.Duration
		err     error
		want    []string
	}{
		// The same case twice needs an emptied database.
		"passed": {append(contract.Cases()[:3:3], contract.Cases()[0]), time.Hour, nil,
			[]string{"4 passed, 0 failed", "Verdict: passed on PostgreSQL"}},
		"slow":   {nil, time.Nanosecond, nil, []string{"Verdict: correct, but slow", "--store-timeout (1ns)"}},
		"failed": {[]contract.Case{wrong}, time.Hour, ErrFailed, []string{"FAILED Wrong: got 7", "Verdict: FAILED"}},
	} {
		t.Run(name, func(t *testing.T) {
			dsn, out := postgres.Start(t), new(strings.Builder)
			err := Check{Out: out, Cases: c.cases, Load: contract.Load{Callers: 1, Calls: 2, Users: 10}, Timeout: c.timeout}.Run(t.Context(), dsn)
			for _, want := range c.want {
				if !errors.Is(err, c.err) || !strings.Contains(out.String(), want) {
					t.Errorf("%v; want %q in:\n%s", err, want, out)
				}
			}
			nothingIsLeft(t, dsn)
		})
	}
}

func TestAnInterruptedCheckDropsItsDatabase(t *testing.T) {
	dsn, out := postgres.Start(t), new(strings.Builder)
	ctx, interrupt := context.WithCancel(t.Context())
	cases := []contract.Case{{Name: "Interrupted", Run: func(contract.T, store.Store) { interrupt() }}}
	if err := (Check{Out: out, Cases: cases}).Run(ctx, dsn); !errors.Is(err, ErrInterrupted) || strings.Contains(out.String(), "Verdict") {
		t.Errorf("%v\n%s", err, out)
	}
	nothingIsLeft(t, dsn)
}

func TestAPathIsRefusedAndNotCreated(t *testing.T) {
	dir := t.TempDir()
	err := Check{Out: io.Discard}.Run(t.Context(), filepath.Join(dir, "postgres", "user:secret@host", "db"))
	if files, _ := os.ReadDir(dir); err == nil || strings.Contains(err.Error(), "secret") || len(files) > 0 {
		t.Errorf("%v; %d files", err, len(files))
	}
}

func nothingIsLeft(t *testing.T, dsn string) {
	t.Helper()
	db, err := sql.Open("pgx", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var databases, tables int
	err = db.QueryRowContext(t.Context(), `SELECT (SELECT COUNT(*) FROM pg_database WHERE datname LIKE 'conclave_check%'),
		(SELECT COUNT(*) FROM pg_tables WHERE schemaname = 'public')`).Scan(&databases, &tables)
	if err != nil || databases+tables > 0 {
		t.Errorf("%d scratch databases are left, and the named one has %d tables; %v", databases, tables, err)
	}
}
