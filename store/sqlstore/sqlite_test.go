package sqlstore

import (
	"path/filepath"
	"testing"
)

// The undo log of a statement that changes many pages moves from memory to a temporary file.
func TestSQLiteRunsALargeStatementInATransaction(t *testing.T) {
	db, err := sqlitePool(filepath.Join(t.TempDir(), "large.db"), 1, "journal_mode(WAL)")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, statement := range []string{
		"CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER NOT NULL CHECK (n >= 0), filling BLOB)",
		"BEGIN",
		"WITH RECURSIVE c(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM c WHERE id < 8000) INSERT INTO t SELECT id, 0, zeroblob(1000) FROM c",
		"UPDATE t SET n = n + 1",
		"COMMIT",
	} {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}
