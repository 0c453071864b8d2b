package sqlstore

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestScrubLeavesNothingOfDeletedRows(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "file.db")
	s, err := Open(t.Context(), path)
	check(err)
	defer s.Close()
	_, err = s.write.Exec(`
		CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, body TEXT); CREATE INDEX names ON t (name);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000)
		INSERT INTO t SELECT i * 7919 % 3001, i || iif(i % 3, 'secret', 'other'), printf('%.*c', iif(i % 50, i % 200, 9000), char(13)) FROM n;
		INSERT INTO t VALUES (4000, 'secret', replace(printf('%.*c', 800000, 'x'), 'x', 'secret'));
		UPDATE t SET name = '' WHERE name LIKE '%1secret'; DELETE FROM t WHERE name LIKE '%secret'; PRAGMA wal_checkpoint(TRUNCATE)`)
	check(err)
	value := func(query string) (v string) { check(s.read.QueryRow(query).Scan(&v)); return v }
	secrets := func(path string) int {
		content, err := os.ReadFile(path)
		check(err)
		return bytes.Count(content, []byte("secret"))
	}
	const rows = "SELECT group_concat(id || name || body) FROM t"
	want, before := value(rows), secrets(path)
	check(Scrub(t.Context(), s))
	if after := secrets(path) + secrets(path+"-wal"); before == 0 || after > 0 { // with none before, secure_delete would suffice
		t.Errorf("%d deleted values before, %d after", before, after)
	}
	if integrity := value("PRAGMA integrity_check"); integrity != "ok" || value(rows) != want {
		t.Errorf("the rows have changed; integrity: %s", integrity)
	}
}
