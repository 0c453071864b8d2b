package sqlstore

import (
	"context"
	"errors"
	"net/url"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// A host that accepts connections but hangs fails one query. The next host serves the rest.
func TestHostsInTurn(t *testing.T) {
	first, second, s := openAtTwo(t)
	first.Stall()
	brief, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := s.Ping(brief); err == nil {
		t.Error("a host that says nothing has answered")
	}
	if err := s.CheckSchema(t.Context()); err != nil {
		t.Error(err)
	}
	first.Heal()
	second.Cut()
	if err := s.CheckSchema(t.Context()); err != nil {
		t.Errorf("back at the first host: %v", err)
	}
}

// Of several hosts only one that takes writes is of use: the others may be replicas.
func TestHostsThatTakeNoWrites(t *testing.T) {
	_, _, s := openAtTwo(t)
	var name string
	if err := s.read.QueryRowContext(t.Context(), "SELECT current_database()").Scan(&name); err != nil {
		t.Fatal(err)
	}
	if _, err := s.write.ExecContext(t.Context(), `ALTER DATABASE "`+name+`" SET default_transaction_read_only = on`); err != nil {
		t.Fatal(err)
	}
	s.write.SetMaxIdleConns(0) // drop the earlier connections
	if err := s.Ping(t.Context()); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("connected to hosts that take no writes: %v", err)
	}
}

// openAtTwo opens a store with two paths to its database.
func openAtTwo(t *testing.T) (first, second *postgres.Proxy, s *Store) {
	t.Helper()
	dsn := onPostgreSQL.Copy(t)
	first, second = postgres.NewProxy(t, dsn), postgres.NewProxy(t, dsn)
	both, err := url.Parse(first.DSN())
	if err != nil {
		t.Fatal(err)
	}
	other, err := url.Parse(second.DSN())
	if err != nil {
		t.Fatal(err)
	}
	both.Host += "," + other.Host
	query := both.Query()
	query.Set("connect_timeout", "600") // pgx would try the next host itself
	both.RawQuery = query.Encode()
	s, err = Open(t.Context(), both.String(), WithoutPing())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return first, second, s
}
