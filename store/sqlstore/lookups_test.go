package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
)

// A cached statement returns current data after a failure, and after rows and tables have changed.
func TestLookupsSeeChanges(t *testing.T) {
	s := openFile(t)
	read := func(ctx context.Context) (n int, err error) {
		err = s.reader().QueryRowContext(ctx, "SELECT n FROM numbers WHERE n > $1", 0).Scan(&n)
		return n, err
	}
	if _, err := read(t.Context()); classifySQLite(err) != tableMissing {
		t.Fatalf("without the table: %v", err)
	}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for want, change := range []string{
		"CREATE TABLE numbers (n BIGINT)",
		"INSERT INTO numbers VALUES (1)",
		"UPDATE numbers SET n = 2",
		"DROP TABLE numbers; CREATE TABLE numbers (m BIGINT, n BIGINT); INSERT INTO numbers VALUES (0, 3)",
	} {
		if _, err := s.write.ExecContext(t.Context(), change); err != nil {
			t.Fatal(err)
		}
		if _, err := read(over); err == nil {
			t.Errorf("after %s: an answer for one who has gone", change)
		}
		if n, err := read(t.Context()); n != want || err != nil && (want > 0 || err != sql.ErrNoRows) {
			t.Errorf("after %s: %d, %v; want %d", change, n, err, want)
		}
	}
}

func TestLookupsAreBounded(t *testing.T) {
	s := openFile(t)
	var readers sync.WaitGroup
	for range 2 * sqliteReaders {
		readers.Go(func() {
			for want := range 2 * mostPrepared {
				var n int
				if err := s.reader().QueryRowContext(t.Context(), fmt.Sprint("SELECT ", want)).Scan(&n); n != want || err != nil {
					t.Errorf("%d, %v; want %d", n, err, want)
				}
			}
		})
	}
	readers.Wait()
	if n := len(s.lookups.prepared); n != mostPrepared {
		t.Errorf("%d are remembered, want %d", n, mostPrepared)
	}
}

// openFile opens a SQLite file without tables.
func openFile(t *testing.T) *Store {
	t.Helper()
	s, err := Open(t.Context(), filepath.Join(t.TempDir(), "store.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}
