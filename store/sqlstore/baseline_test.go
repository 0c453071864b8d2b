package sqlstore

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A file that starts from the baseline has the same tables, indexes and rows as one that has had every migration.
func TestBaselineEqualsTheMigrations(t *testing.T) {
	t.Parallel()
	stepwise, baseline := migratedFrom(t, ""), sqliteBaseline
	if os.Getenv("CONCLAVE_UPDATE_GOLDEN") != "" {
		baseline = baselineOf(t, stepwise)
		if err := os.WriteFile("baseline.sql", []byte(baseline), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if !strings.Contains(baseline, "CREATE TABLE") {
		t.Fatal("baseline.sql creates no table")
	}
	got, want := contentOf(t, migratedFrom(t, baseline)), contentOf(t, stepwise)
	for _, entry := range want {
		if !slices.Contains(got, entry) {
			t.Errorf("the baseline lacks: %s", entry)
		}
	}
	for _, entry := range got {
		if !slices.Contains(want, entry) {
			t.Errorf("only the baseline has: %s", entry)
		}
	}
}

func migratedFrom(t *testing.T, baseline string) *Store {
	t.Helper()
	s := open(t, "sqlite://"+filepath.Join(t.TempDir(), "x.db"))
	s.dialect.baseline = baseline
	if err := s.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

const (
	definitionsQuery = "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND name <> 'sqlite_sequence' ORDER BY rowid"
	versionsQuery    = "SELECT CAST(version_id AS TEXT) FROM goose_db_version WHERE is_applied ORDER BY id"
)

// contentOf describes a new database, without the times in it.
func contentOf(t *testing.T, s *Store) []string {
	t.Helper()
	content := column(t, s, definitionsQuery)
	content = append(content, "versions "+strings.Join(column(t, s, versionsQuery), " "))
	content = append(content, column(t, s, `SELECT concat_ws(' ', 'identity', id, generation, server,
		origin = (SELECT CAST(MIN(tstamp) AS TEXT) FROM goose_db_version)) FROM database_identity`)...)
	for _, table := range column(t, s, "SELECT name FROM sqlite_schema WHERE type = 'table'") {
		content = append(content, column(t, s, fmt.Sprintf("SELECT COUNT(*) || ' rows in %[1]s' FROM %[1]s", table))...)
	}
	return content
}

func baselineOf(t *testing.T, s *Store) string {
	t.Helper()
	return fmt.Sprintf(`-- Generated from migrations/ by TestBaselineEqualsTheMigrations. Do not edit.

%s;

INSERT INTO goose_db_version (version_id, is_applied) SELECT value, 1 FROM json_each(
'[%s]');

INSERT INTO database_identity (id, origin, generation, server) SELECT 1, CAST(MIN(tstamp) AS TEXT), 0, '' FROM goose_db_version;
%s`, strings.Join(column(t, s, definitionsQuery), ";\n\n"), strings.Join(column(t, s, versionsQuery), ","), initialRows(t, s))
}

// initialRows returns statements that insert the rows which migrations have put into a new database, except those with a time in them.
func initialRows(t *testing.T, s *Store) (statements string) {
	t.Helper()
	const tables = `SELECT name FROM sqlite_schema
		WHERE type = 'table' AND name NOT IN ('sqlite_sequence', 'goose_db_version', 'database_identity') ORDER BY rowid`
	for _, table := range column(t, s, tables) {
		quoted := column(t, s, fmt.Sprintf(`SELECT 'quote("' || name || '")' FROM pragma_table_info('%s') ORDER BY cid`, table))
		for _, values := range column(t, s, fmt.Sprintf("SELECT concat_ws(', ', %s) FROM %s", strings.Join(quoted, ", "), table)) {
			statements += fmt.Sprintf("\nINSERT INTO %s VALUES (%s);\n", table, values)
		}
	}
	return statements
}

func column(t *testing.T, s *Store, query string) []string {
	t.Helper()
	values, err := rows(t.Context(), s.read, func(r scanner) (value string, err error) {
		err = r.Scan(&value)
		return value, err
	}, query)
	if err != nil {
		t.Fatal(err)
	}
	return values
}
