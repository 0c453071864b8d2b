package sqlstore

import (
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// The outcome of a write for each SQLSTATE: the server-related ones of PostgreSQL's appendix A, and CockroachDB's own.
func TestSQLStates(t *testing.T) {
	const (
		again       = "it is tried again"
		unavailable = "the store counts as away, and a record waits"
		refused     = "the store refuses it, and a record becomes a dead letter"
	)
	s := openMigrated(t, onPostgreSQL.Copy(t))
	for code, want := range map[string]string{
		"08000": again, "08001": again, "08003": again, "08004": again, "08006": again, "08007": again, "08P01": again, // connection exceptions
		"22003": refused,     // a number that is too large
		"23503": refused,     // a reference to nothing
		"23505": refused,     // a second row of the same key
		"23514": refused,     // a CHECK
		"25P03": again,       // a transaction was idle for too long
		"25P04": again,       // a transaction took too long
		"40000": unavailable, // transaction rolled back, whatever for
		"40001": again,       // serialization failure; CockroachDB: restart transaction
		"40002": unavailable, // a constraint, at COMMIT
		"40003": again,       // completion unknown; CockroachDB: result is ambiguous
		"40P01": again,       // deadlock
		"53000": unavailable, // insufficient resources
		"53100": unavailable, // disk full
		"53200": unavailable, // out of memory; CockroachDB: memory budget exceeded
		"53300": unavailable, // too many connections
		"53400": unavailable, // a configured limit; CockroachDB: too many transactions at one member
		"57000": unavailable, // operator intervention
		"57014": unavailable, // cancelled, or the time for a statement is up
		"57P01": again,       // the server is shut down
		"57P02": again,       // the server crashes
		"57P03": unavailable, // the server starts
		"57P04": unavailable, // the database was dropped
		"57P05": again,       // a connection was idle for too long
		"58000": unavailable, // system error
		"58030": unavailable, // a disk fails
		"58C00": again,       // CockroachDB: data whose replicas cannot be reached
		"58C01": again,       // CockroachDB: its members do not reach one another
		"XX000": unavailable, // internal error
		"XXC02": unavailable, // CockroachDB: no valid licence
	} {
		runs := 0
		err := s.transact(t.Context(), "test", func(q tx) error {
			runs++
			if runs > 2 {
				return nil
			}
			_, err := q.ExecContext(t.Context(), fmt.Sprintf("DO $$BEGIN RAISE EXCEPTION 'on purpose' USING ERRCODE = '%s'; END$$", code))
			return err
		})
		got := unavailable
		switch {
		case err == nil:
			got = again
		case store.Answered(err):
			got = refused
		}
		if got != want {
			t.Errorf("%s after %d runs: %s, want: %s (%v)", code, runs, got, want, err)
		}
	}
}

func TestRaceWithARollbackIsTriedAgain(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t))
	runs := 0
	err := s.transact(t.Context(), "test", func(q tx) error {
		runs++
		if runs > 1 {
			return nil
		}
		_, err := q.ExecContext(t.Context(), `DO $$BEGIN RAISE EXCEPTION
			'new multixact has more than one updating member: 0 3[4876 (nokeyupd), 4879 (keysh), 4886 (nokeyupd)]' USING ERRCODE = 'XX000'; END$$`)
		return err
	})
	if err != nil || runs != 2 {
		t.Errorf("%d runs, want 2: %v", runs, err)
	}
}
