package sqlstore

import (
	"errors"
	"fmt"
	"runtime"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// whileLocked runs write while another transaction holds locks, and commits that one as soon as write waits for it.
func whileLocked(t *testing.T, s *Store, statement string, write func() error) error {
	t.Helper()
	return whileLockedThen(t, s, statement, write, func() {})
}

// whileLockedThen is whileLocked, and calls meanwhile while write waits.
func whileLockedThen(t *testing.T, s *Store, statement string, write func() error, meanwhile func()) error {
	t.Helper()
	other, err := s.write.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Rollback()
	if _, err := other.ExecContext(t.Context(), statement); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- write() }()
	for waiting := int64(0); waiting == 0 && len(done) == 0; runtime.Gosched() {
		waiting, err = count(t.Context(), s.read, "SELECT COUNT(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")
		if err != nil {
			t.Fatal(err)
		}
	}
	meanwhile()
	if err := other.Commit(); err != nil {
		t.Fatal(err)
	}
	return <-done
}

// A write to an account whose row a node is updating waits, and then succeeds without starting again.
func TestWritesToABusyAccount(t *testing.T) {
	dsn := onPostgreSQL.Copy(t)
	proxy := postgres.NewProxy(t, dsn)
	node, w := openMigrated(t, dsn), newWorld(t, openMigrated(t, proxy.DSN()))
	ctx, spare := t.Context(), w.account
	spare.ID, spare.Name, spare.Balance = store.NewAccountID(), "spare", 0
	if err := w.s.CreateAccount(ctx, spare, "test"); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		roundTrips int
		write      func() error
	}{
		"edit": {2, func() error {
			_, err := w.s.EditAccount(ctx, store.Scope{}, w.account.ID, store.AccountEdit{Name: new("renamed"), Blocked: new(true)})
			return err
		}},
		"add a room": {2, func() error { _, err := w.s.CreateRoom(ctx, w.newRoom(), 8); return err }},
		"remove":     {4, func() error { return w.s.DeleteAccount(ctx, spare.ID, t0) }},
	} {
		before := proxy.RoundTrips()
		err := whileLocked(t, node, "UPDATE account SET reserved = reserved + CASE WHEN balance > 0 THEN 1 ELSE 0 END", c.write)
		if n := proxy.RoundTrips() - before; err != nil || n != c.roundTrips {
			t.Errorf("%s: %d round trips, want %d; %v", name, n, c.roundTrips, err)
		}
	}
	if a, err := w.s.Account(ctx, store.Scope{}, w.account.ID); err != nil || a.Reserved != 3 || !a.Blocked {
		t.Errorf("%+v, %v", a, err)
	}
}

// An account is not removed under a reference that commits while the removal is under way.
func TestRemovalSeesALateReference(t *testing.T) {
	w := newWorld(t, openMigrated(t, onPostgreSQL.Copy(t)))
	spare := w.account
	spare.ID, spare.Name, spare.Balance = store.NewAccountID(), "spare", 0
	if err := w.s.CreateAccount(t.Context(), spare, "test"); err != nil {
		t.Fatal(err)
	}
	late := fmt.Sprintf("INSERT INTO sip_user (realm, username, account_id, ha1_md5, ha1_sha256) VALUES ('realm', 'ann', '%s', '', '')", spare.ID)
	if err := whileLocked(t, w.s, late, func() error { return w.s.DeleteAccount(t.Context(), spare.ID, t0) }); !errors.Is(err, store.ErrInUse) {
		t.Error(err)
	}
}

// Writes that occupy every connection are no outage.
func TestPingBesideLongWrites(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		s, err := Open(t.Context(), withLongTimeout(dsn), WithConnections(1))
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		err = s.transact(t.Context(), "a long write", func(tx) error { return errors.Join(s.Ping(t.Context()), s.Ping(t.Context())) })
		if err != nil {
			t.Error(err)
		}
	})
}

// Concurrent edits of different fields all take effect.
func TestConcurrentEdits(t *testing.T) {
	w := newWorld(t, openMigrated(t, onPostgreSQL.Copy(t)))
	var all errgroup.Group
	for _, edit := range []func(int) store.AccountEdit{
		func(i int) store.AccountEdit {
			return store.AccountEdit{Settings: func(a *store.Account) { a.MaxParticipants = i }}
		},
		func(i int) store.AccountEdit {
			return store.AccountEdit{Settings: func(a *store.Account) { a.Calls.AtOnce = i }}
		},
	} {
		all.Go(func() (err error) {
			for i := 1; i <= 20 && err == nil; i++ {
				_, err = w.s.EditAccount(t.Context(), store.Scope{}, w.account.ID, edit(i))
			}
			return err
		})
	}
	err := all.Wait()
	if a, _ := w.s.Account(t.Context(), store.Scope{}, w.account.ID); err != nil || a.MaxParticipants != 20 || a.Calls.AtOnce != 20 {
		t.Errorf("%+v, %v", a, err)
	}
}
