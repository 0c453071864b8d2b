package sqlstore

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// A node is lost in the middle of a transaction, and the database is not told: a firewall has
// forgotten their connection. Others do not wait for hours for what it had locked.
func TestAbandonedTransaction(t *testing.T) {
	t.Parallel()
	dsn := onPostgreSQL.Copy(t)
	s, err := Open(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var limit string
	if err := s.read.QueryRowContext(t.Context(), "SHOW idle_in_transaction_session_timeout").Scan(&limit); err != nil || limit != "1min" {
		t.Errorf("the server waits %q for a transaction to go on, want a minute: %v", limit, err)
	}
	if !testenv.LongRun() {
		return // that takes as long
	}
	if _, err := s.write.ExecContext(t.Context(), "CREATE TABLE held (i INTEGER)"); err != nil {
		t.Fatal(err)
	}
	way := postgres.NewProxy(t, dsn)
	lost, err := Open(t.Context(), way.DSN())
	if err != nil {
		t.Fatal(err)
	}
	defer lost.Close()
	for _, store := range []*Store{lost, s} {
		open, err := store.write.BeginTx(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := open.ExecContext(t.Context(), "LOCK TABLE held IN ACCESS EXCLUSIVE MODE"); err != nil {
			t.Fatal(err)
		}
		way.Stall()
	}
}
