package sqlstore_test

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/pgbouncer"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// startNode opens a store as a node does that knows a generation.
func startNode(t *testing.T, dsn string, known store.Generation) *sqlstore.Store {
	t.Helper()
	s, err := sqlstore.Open(t.Context(), dsn, sqlstore.WithoutPing(), sqlstore.Claiming(known))
	succeed(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

// migrated starts a server whose database has the schema and its first generation.
func migrated(t *testing.T) (*postgres.Server, string) {
	server, dsn := postgres.Own(t)
	s := startNode(t, dsn, store.Generation{})
	succeed(t, s.Migrate(t.Context()))
	_, err := s.Watermarks().Resume(t.Context(), store.JournalID{Node: "n", ID: "j"}, "", 0)
	succeed(t, err, s.Close())
	return server, dsn
}

func addCustomer(t *testing.T, s *sqlstore.Store) error {
	id := store.NewCustomerID()
	return s.CreateCustomer(t.Context(), store.Customer{ID: id, Name: string(id), CreatedAt: time.Now()})
}

func onServer(t *testing.T, dsn, statement string) (value int) {
	t.Helper()
	db, err := sql.Open("pgx", dsn)
	succeed(t, err)
	defer db.Close()
	if err := db.QueryRowContext(t.Context(), statement).Scan(&value); err != sql.ErrNoRows {
		succeed(t, err)
	}
	return value
}

func TestAFormerPrimaryIsRefused(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	replica := postgres.Replica(t, old)
	both := postgres.Hosts(postgres.NewProxy(t, dsn), postgres.NewProxy(t, replica.Same(dsn)))
	witness, cutOff := startNode(t, both, store.Generation{}), startNode(t, dsn, store.Generation{})
	succeed(t, witness.Ping(t.Context()), replica.CatchUp(), old.Kill(), replica.Promote(), old.Start())
	succeed(t, addCustomer(t, witness), cutOff.Ping(t.Context())) // the old one is back before any node has seen the new one

	newest := witness.Fence().Generation()
	succeed(t, addCustomer(t, startNode(t, both, store.Generation{}))) // it knows nothing, and finds the old one first
	cutOff.Fence().Learn(newest)                                       // it has a connection to the old one
	for name, s := range map[string]*sqlstore.Store{"told by gossip": cutOff, "restarted": startNode(t, dsn, newest)} {
		if err := addCustomer(t, s); !errors.Is(err, store.ErrSuperseded) || store.Answered(err) || s.Fence().Refusal() != store.ErrSuperseded {
			t.Errorf("a node that was %s: %v", name, err)
		}
	}
	const customers = "SELECT COUNT(*) FROM customer"
	if there, here := onServer(t, dsn, customers), onServer(t, replica.Same(dsn), customers); there != 0 || here != 2 {
		t.Fatalf("%d customers at the old primary, %d at the new one", there, here)
	}

	operator, err := sqlstore.Open(t.Context(), dsn)
	succeed(t, err)
	succeed(t, operator.Adopt(t.Context()), operator.Close(), addCustomer(t, cutOff))
	witness.Fence().Learn(cutOff.Fence().Generation())
	succeed(t, addCustomer(t, witness))
	if onServer(t, dsn, customers) != 2 {
		t.Error("the adopted server is not used")
	}
}

func TestAFormerPrimaryIsNoProblemWhileTheNewOneIsInUse(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	replica := postgres.Replica(t, old)
	current := postgres.NewProxy(t, replica.Same(dsn))
	s := startNode(t, postgres.Hosts(postgres.NewProxy(t, dsn), current), store.Generation{})
	succeed(t, s.Ping(t.Context()), replica.CatchUp(), old.Kill(), replica.Promote(), old.Start())
	succeed(t, addCustomer(t, s))
	current.Stall() // so that the former primary has the last word
	s.Fence().Survey(t.Context())
	current.Heal()
	if s.Fence().Refusal() != nil {
		t.Errorf("after a survey: %v", s.Fence().Refusal())
	}
}

func TestAPoolerIsDetected(t *testing.T) {
	t.Parallel()
	_, dsn := migrated(t)
	for url, want := range map[string]bool{dsn: false, pgbouncer.Start(t, postgres.NewProxy(t, dsn).DSN()): true} {
		s := startNode(t, url, store.Generation{})
		succeed(t, s.CheckSchema(t.Context()))
		if got := s.Fence().Pooled(); got != want {
			t.Errorf("%s: pooled: %t", url, got)
		}
	}
}

// The pooler keeps the store's idle connection open while it switches to the former primary.
func TestIdleConnectionsFollowARefusalBehindAPooler(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	replica := postgres.Replica(t, old)
	succeed(t, replica.CatchUp(), replica.Promote())
	name := postgres.NewProxy(t, replica.Same(dsn))
	s := startNode(t, pgbouncer.Start(t, name.DSN()), store.Generation{})
	succeed(t, addCustomer(t, s), name.Redirect(old), replica.Kill())
	for s.Fence().Refusal() == nil && t.Context().Err() == nil { // the pooler may first report its lost server connection
		if s.PrepareConnections(t.Context()) == nil {
			t.Fatal("the former primary was admitted")
		}
	}
	if err := addCustomer(t, s); err == nil || onServer(t, dsn, "SELECT COUNT(*) FROM customer") != 0 {
		t.Errorf("a write after the refusal: %v", err)
	}
}

func TestAPromotionBesideARunningPrimaryIsFound(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	replica := postgres.Replica(t, old)
	s := startNode(t, postgres.Hosts(postgres.NewProxy(t, dsn), postgres.NewProxy(t, replica.Same(dsn))), store.Generation{})
	succeed(t, s.Ping(t.Context()), replica.CatchUp(), replica.Promote())
	s.Fence().Survey(t.Context())
	succeed(t, addCustomer(t, s))
	if onServer(t, replica.Same(dsn), "SELECT COUNT(*) FROM customer") != 1 {
		t.Error("the node stays at the old primary")
	}
}

// The statement waits for a lock, as it would for a primary that has vanished without a reset.
func TestAPromotionEndsTheStatementsAtTheOldPrimary(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	replica := postgres.Replica(t, old)
	s := startNode(t, dsn, store.Generation{})
	succeed(t, addCustomer(t, s), replica.CatchUp(), replica.Promote())
	witness := startNode(t, replica.Same(dsn), store.Generation{})
	holder, err := pgconn.Connect(t.Context(), dsn)
	succeed(t, err, witness.Ping(t.Context()))
	defer holder.Close(t.Context())
	succeed(t, holder.Exec(t.Context(), "BEGIN; LOCK TABLE customer").Close())

	written := make(chan error, 1)
	go func() { written <- addCustomer(t, s) }()
	for onServer(t, dsn, "SELECT COUNT(*) FROM pg_locks WHERE NOT granted") == 0 {
	}
	s.Fence().Learn(witness.Fence().Generation())
	select {
	case err := <-written:
		if store.Answered(err) {
			t.Errorf("the write has ended with %v", err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("the write still waits")
	}
}

// Their timelines are not above the one that the node knows.
func TestBackupsFromBeforeAPromotionAreAccepted(t *testing.T) {
	t.Parallel()
	old, dsn := migrated(t)
	dump, err := old.Dump(dsn)
	succeed(t, err)
	replica := postgres.Replica(t, old)
	name := postgres.NewProxy(t, replica.Same(dsn))
	succeed(t, replica.CatchUp(), replica.Promote())
	s := startNode(t, name.DSN(), store.Generation{})
	succeed(t, addCustomer(t, s))
	promoted := s.Fence().Generation()
	succeed(t, replica.Kill(), old.Load(dump), name.Redirect(old), addCustomer(t, s))
	if restored := s.Fence().Generation(); restored.Database != promoted.Database || restored.Number <= promoted.Number {
		t.Errorf("generation %+v after %+v", restored, promoted)
	}
}

func TestNoConnectionStaysAtAReadOnlyServer(t *testing.T) {
	t.Parallel()
	primary, dsn := migrated(t)
	replica := postgres.Replica(t, primary)
	name := postgres.NewProxy(t, replica.Same(dsn))
	s := startNode(t, name.DSN(), store.Generation{})
	if err := s.Ping(t.Context()); !errors.Is(err, store.ErrReadOnly) || s.Fence().Refusal() != store.ErrReadOnly {
		t.Errorf("a standby: %v", err)
	}
	succeed(t, name.Redirect(primary), addCustomer(t, s))

	// The primary turns read-only under the open connections, and the name leads to its successor.
	succeed(t, replica.CatchUp(), replica.Promote(), name.Redirect(replica))
	onServer(t, dsn, "ALTER SYSTEM SET default_transaction_read_only = on")
	onServer(t, dsn, "SELECT 1 WHERE pg_reload_conf()")
	for onServer(t, replica.Same(dsn), "SELECT COUNT(*) FROM customer") < 2 { // the reload takes a moment
		succeed(t, addCustomer(t, s))
	}
}
