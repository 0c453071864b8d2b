package sqlstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/pressly/goose/v3/lock"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/storetest"
	"github.com/conclave-voice/conclave/testenv/cockroach"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// scripted is a fake CockroachDB that answers a few queries and records statements. It shows which are sent, not that they are valid.
type scripted struct {
	mu      sync.Mutex
	answers map[string][][]driver.Value
	told    []string
	locked  map[string]bool // tables with schema_locked
}

func (s *scripted) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s *scripted) Driver() driver.Driver                        { return nil }
func (s *scripted) Prepare(string) (driver.Stmt, error)          { return nil, errors.New("not used") }
func (s *scripted) Begin() (driver.Tx, error)                    { return nil, errors.New("not used") }
func (s *scripted) Close() error                                 { return nil }

func (s *scripted) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rows, known := s.answers[query]
	if !known {
		return nil, errors.New("not understood: " + query)
	}
	return &scriptedRows{rows}, nil
}

// ExecContext takes ALTER TABLE as CockroachDB does.
func (s *scripted) ExecContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told = append(s.told, statement)
	if table, value, found := strings.Cut(strings.TrimPrefix(statement, `ALTER TABLE "`), `" SET (schema_locked = `); found {
		s.define(table, value == "true)")
		return driver.RowsAffected(0), nil
	}
	table, locality, _ := strings.Cut(strings.TrimPrefix(statement, "ALTER TABLE "), " SET LOCALITY ")
	if s.locked[table] {
		return nil, errSchemaLocked
	}
	for _, row := range s.answers[localitiesQuery] {
		if row[0] == table {
			row[1] = locality
		}
	}
	return driver.RowsAffected(0), nil
}

var errSchemaLocked = &pgconn.PgError{Code: "57000", Message: "this schema change is disallowed because the table is locked"}

// define creates a table, or changes its schema lock.
func (s *scripted) define(table string, locked bool) {
	definition := "CREATE TABLE public." + table + " (id STRING NOT NULL)"
	if locked {
		definition += " WITH (schema_locked = true)"
	}
	s.locked[table], s.answers[createStatementQuery(table)] = locked, [][]driver.Value{{definition}}
	if !slices.ContainsFunc(s.answers[localitiesQuery], func(row []driver.Value) bool { return row[0] == table }) {
		s.answers[localitiesQuery] = append(s.answers[localitiesQuery], []driver.Value{table, "REGIONAL BY TABLE IN PRIMARY REGION"})
	}
}

type scriptedRows struct{ left [][]driver.Value }

func (r *scriptedRows) Columns() []string {
	if len(r.left) == 0 {
		return nil
	}
	return make([]string, len(r.left[0]))
}

func (r *scriptedRows) Close() error { return nil }
func (r *scriptedRows) Next(to []driver.Value) error {
	if len(r.left) == 0 {
		return io.EOF
	}
	copy(to, r.left[0])
	r.left = r.left[1:]
	return nil
}

// openScripted is a store at a scripted server, of that version and with these regions.
func openScripted(t *testing.T, version string, regions ...string) (*scripted, *Store) {
	s := &scripted{answers: map[string][][]driver.Value{versionQuery: {{version}}, regionsQuery: nil, localitiesQuery: nil}}
	s.locked = map[string]bool{}
	for _, r := range regions {
		s.answers[regionsQuery] = append(s.answers[regionsQuery], []driver.Value{r})
	}
	if len(regions) > 0 {
		s.answers[gatewayQuery] = [][]driver.Value{{regions[0]}}
	}
	for _, table := range append(slices.Clone(globalTables), append(regionalTables, "account", "room_epoch", "ledger_entry")...) {
		s.define(table, false)
	}
	db := sql.OpenDB(s)
	made := open(t, onPostgreSQL.Copy(t)) // its dialect, and what else a store has
	kept := made.write
	made.write, made.read = db, db
	t.Cleanup(func() { kept.Close() })
	return s, made
}

const cockroachVersion = "CockroachDB CCL v24.1.0 (x86_64-pc-linux-gnu)"

// Tables get their localities once, in a text that says nothing else; money and
// epochs stay where they are.
func TestLocalities(t *testing.T) {
	server, s := openScripted(t, cockroachVersion, "eu", "us")
	changed, err := s.Localize(t.Context(), "us")
	if err != nil || changed != len(globalTables)+len(regionalTables) {
		t.Fatalf("%d changed, %v", changed, err)
	}
	for _, want := range []string{"ALTER TABLE room_code SET LOCALITY GLOBAL", "ALTER TABLE conference SET LOCALITY REGIONAL BY ROW", "ALTER TABLE participant SET LOCALITY REGIONAL BY ROW"} {
		if !slices.Contains(server.told, want) {
			t.Errorf("it was not told %q, but %q", want, server.told)
		}
	}
	for _, table := range []string{"account", "room_epoch", "ledger_entry"} {
		if slices.ContainsFunc(server.told, func(statement string) bool { return strings.Contains(statement, " "+table+" ") }) {
			t.Errorf("the locality of %s was changed", table)
		}
	}
	if changed, err := s.Localize(t.Context(), "us"); changed != 0 || err != nil {
		t.Errorf("again: %d changed, %v", changed, err)
	}
}

// A table with a schema lock is unlocked for the change and locked again. The others stay unlocked.
func TestLocalitiesOfLockedTables(t *testing.T) {
	server, s := openScripted(t, cockroachVersion, "eu")
	server.define("room", true)
	if changed, err := s.Localize(t.Context(), "eu"); err != nil || changed != len(globalTables)+len(regionalTables) {
		t.Fatalf("%d changed, %v", changed, err)
	}
	if !server.locked["room"] || server.locked["customer"] {
		t.Errorf("locks afterwards: %v", server.locked)
	}
}

// A migration that schema locks stop is finished, also if it creates locked tables itself.
func TestMigrationDespiteSchemaLocks(t *testing.T) {
	server, s := openScripted(t, cockroachVersion, "eu")
	server.define("xdr", true)
	err := s.despiteSchemaLocks(t.Context(), func() error {
		if server.locked["xdr"] {
			return errSchemaLocked
		}
		if _, exists := server.locked["added"]; !exists {
			server.define("added", true)
		}
		if server.locked["added"] {
			return errSchemaLocked
		}
		return nil
	})
	if err != nil || !server.locked["xdr"] || !server.locked["added"] || server.locked["room"] {
		t.Errorf("%v; locks afterwards: %v", err, server.locked)
	}
	if err := s.despiteSchemaLocks(t.Context(), func() error { return errSchemaLocked }); !errors.Is(err, errSchemaLocked) {
		t.Errorf("a refusal that unlocking does not cure: %v", err)
	}
}

// Tables that an upgrade has added get their localities. An operator's own choice stays.
func TestLocalitiesOfNewTables(t *testing.T) {
	server, s := openScripted(t, cockroachVersion, "eu", "us")
	s.dialect.locker = func() (lock.Locker, error) { return &fileLocker{path: filepath.Join(t.TempDir(), "lock")}, nil }
	if _, err := s.Localize(t.Context(), "eu"); err != nil {
		t.Fatal(err)
	}
	for _, row := range server.answers[localitiesQuery] {
		switch row[0] {
		case "application":
			row[1] = "REGIONAL BY TABLE IN PRIMARY REGION"
		case "xdr":
			row[1] = "REGIONAL BY TABLE IN us"
		}
	}
	if tables, err := s.Unlocalized(t.Context()); err != nil || !slices.Equal(tables, []string{"application"}) {
		t.Errorf("unlocalized: %q, %v", tables, err)
	}
	server.told = nil
	for _, want := range []int{1, 0} {
		if changed, err := s.LocalizeNew(t.Context()); err != nil || changed != want {
			t.Errorf("%d changed, %v; want %d", changed, err, want)
		}
	}
	if want := []string{"ALTER TABLE application SET LOCALITY GLOBAL"}; !slices.Equal(server.told, want) {
		t.Errorf("statements: %q", server.told)
	}
}

// An unknown region is an error that names the fix.
func TestRegionsThatAreNotThere(t *testing.T) {
	for _, c := range []struct{ version, region, want string }{
		{cockroachVersion, "mars", `the database has ["eu" "us"]`},
		{"PostgreSQL 15.8", "eu", "the database is not CockroachDB"},
		{cockroachVersion, "us", `the connection goes to region "eu"`},
		{cockroachVersion, "eu", ""},
	} {
		_, s := openScripted(t, c.version, "eu", "us")
		err := s.CheckRegion(t.Context(), c.region)
		if c.want == "" && err != nil || c.want != "" && (!errors.Is(err, store.ErrInvalid) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s, region %s: %v", c.version, c.region, err)
		}
	}
}

// A database without regions gets no locality statements, and changes are read from current data.
func TestOtherDatabasesHaveNoRegions(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		s := openMigrated(t, dsn)
		if changed, err := s.Localize(t.Context(), "eu"); changed != 0 || !errors.Is(err, store.ErrInvalid) {
			t.Errorf("%d changed, %v", changed, err)
		}
		if err := s.CheckRegion(t.Context(), "eu"); !errors.Is(err, store.ErrInvalid) || s.nearby.Load() {
			t.Error(err)
		}
	})
}

// A failed follower read (PostgreSQL has none) costs only that query: changes are still found.
func TestChangesWithoutANearestReplica(t *testing.T) {
	from, to := openMigrated(t, onPostgreSQL.Copy(t)), openMigrated(t, onSQLite.Copy(t))
	from.nearby.Store(true)
	c := NewCopier(from, to, time.Minute, time.Minute)
	if err := c.All(t.Context(), time.Now()); err != nil {
		t.Fatal(err)
	}
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: time.Now()}
	if err := from.CreateCustomer(t.Context(), customer); err != nil {
		t.Fatal(err)
	}
	if n, err := c.Changes(t.Context(), time.Now(), time.Now()); n != 1 || err != nil {
		t.Errorf("%d changes, %v", n, err)
	}
}

// Changes seen by a follower read are copied from the authoritative source. Without any, no other query is sent, and the replica's age
// includes the lag.
func TestTheNearestReplicaIsAsked(t *testing.T) {
	source := openMigrated(t, onPostgreSQL.Copy(t))
	to := openMigrated(t, onSQLite.Copy(t))
	c := NewCopier(source, to, time.Minute, time.Minute)
	now := time.Now()
	if err := c.All(t.Context(), now); err != nil {
		t.Fatal(err)
	}
	replica, s := openScripted(t, cockroachVersion, "eu")
	query := "SELECT id, entity, name, detail, at FROM change AS OF SYSTEM TIME follower_read_timestamp() WHERE at >= $1 ORDER BY at, id LIMIT $2"
	replica.answers[query] = nil
	near := NewCopier(s, to, time.Minute, time.Minute)
	s.nearby.Store(true)
	if n, err := near.Changes(t.Context(), now, now.Add(time.Minute)); n != 0 || err != nil {
		t.Errorf("quiet: %d changes, %v", n, err)
	}
	times, err := near.Times(t.Context())
	if err != nil || times.Changes.After(now.Add(time.Minute-followerLag)) {
		t.Errorf("%+v, %v", times, err)
	}
	replica.answers[query] = [][]driver.Value{{"n1", string(customers), "x", "", now.UnixMicro()}}
	// The scripted server cannot begin a transaction: that it is asked to is the point.
	if _, err := near.Changes(t.Context(), now, now.Add(time.Minute)); err == nil {
		t.Error("a change was not looked at where it is true")
	}
}

// TestCockroachDB runs on the binary that COCKROACH_BINARY names.
func TestCockroachDB(t *testing.T) {
	server := cockroach.Start(t)
	t.Run("store", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T) store.Store { return lagging(openMigrated(t, postgres.At(t, server))) })
	})
	t.Run("regions", func(t *testing.T) {
		s := openMigrated(t, postgres.At(t, server))
		if err := s.CheckRegion(t.Context(), cockroach.Region); !errors.Is(err, store.ErrInvalid) {
			t.Errorf("before the database has regions: %v", err)
		}
		var name string
		if err := s.read.QueryRowContext(t.Context(), "SELECT current_database()").Scan(&name); err != nil {
			t.Fatal(err)
		}
		if _, err := s.write.ExecContext(t.Context(), `ALTER DATABASE "`+name+`" SET PRIMARY REGION "`+cockroach.Region+`"`); err != nil {
			t.Fatal(err)
		}
		for _, want := range []int{len(globalTables) + len(regionalTables), 0} {
			if changed, err := s.Localize(t.Context(), cockroach.Region); changed != want || err != nil {
				t.Fatalf("%d tables changed, want %d: %v", changed, want, err)
			}
		}
		if err := s.CheckRegion(t.Context(), cockroach.Region); err != nil {
			t.Error(err)
		}
		c := NewCopier(s, openMigrated(t, onSQLite.Copy(t)), time.Minute, time.Minute)
		if err := c.All(t.Context(), time.Now()); err != nil {
			t.Fatal(err)
		}
		if _, err := c.quiet(t.Context(), time.Now().Add(-time.Minute)); err != nil {
			t.Errorf("the nearest replica: %v", err)
		}
	})
}
