package sqlstore

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/contract"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/storetest"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// modelled returns the proxy of a database that is as a new one of CockroachDB, by the model.
func modelled(t *testing.T, model postgres.Cockroach) *postgres.Proxy {
	proxy := postgres.Modelled(t, onPostgreSQL.Copy(t), model)
	if err := open(t, proxy.DSN()).AccountKeys().Drop(t.Context()); err != nil {
		t.Fatal(err)
	}
	return proxy
}

func TestModelOfCockroachDB(t *testing.T) {
	storetest.Run(t, func(t *testing.T) store.Store { return replaying(t, open(t, modelled(t, postgres.Cockroach{}).DSN())) })
}

// statementLog has the statements of a store, and the codes of their errors.
type statementLog struct {
	mu     sync.Mutex
	texts  []string
	errors []string
}

func (l *statementLog) option(o *options) { o.tracer = l }

func (l *statementLog) note(text string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.texts = append(l.texts, text)
	if err != nil {
		l.errors = append(l.errors, err.Error())
	}
}

// count is that of the statements and errors with a text.
func (l *statementLog) count(part string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(slices.DeleteFunc(slices.Concat(l.texts, l.errors), func(text string) bool { return !strings.Contains(text, part) }))
}

func (l *statementLog) TraceQueryStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceQueryStartData) context.Context {
	l.note(d.SQL, nil)
	return ctx
}

func (l *statementLog) TraceBatchStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceBatchStartData) context.Context {
	for _, q := range d.Batch.QueuedQueries {
		l.note(q.SQL, nil)
	}
	return ctx
}

func (l *statementLog) TraceQueryEnd(_ context.Context, _ *pgx.Conn, d pgx.TraceQueryEndData) {
	l.note("", d.Err)
}
func (l *statementLog) TraceBatchEnd(_ context.Context, _ *pgx.Conn, d pgx.TraceBatchEndData) {
	l.note("", d.Err)
}
func (*statementLog) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

func TestContentionOnTheModelHasNoDeadlock(t *testing.T) {
	proxy, log := modelled(t, postgres.Cockroach{Delay: time.Millisecond}), new(statementLog)
	load := contract.Load{Callers: 2, Calls: 5, Users: 200}
	for range 3 {
		load.Nodes = append(load.Nodes, open(t, proxy.DSN(), log.option))
	}
	if timings := load.Run(t); len(timings[contract.Charge]) < 30 || log.count("deadlock") > 0 {
		t.Errorf("%d charges, %d deadlocks", len(timings[contract.Charge]), log.count("deadlock"))
	}
}

// Each call is charged once, although a tenth of the commits conflict, and some end in doubt.
func TestContentionOnTheModelWithFaults(t *testing.T) {
	proxy, log := modelled(t, postgres.Cockroach{}), new(statementLog)
	load := contract.Load{Callers: 2, Calls: 40, Users: 200}
	for range 2 {
		load.Nodes = append(load.Nodes, open(t, proxy.DSN(), log.option))
	}
	if _, err := proxy.Break(postgres.Fault{Conflict: 0.1, Doubt: 0.005}); err != nil {
		t.Fatal(err)
	}
	load.Run(t)
	if log.count("40001") == 0 {
		t.Error("no commit had a conflict")
	}
}

// An import that is held up after it has written its users does not hold their account.
func TestAnImportLocksItsAccountsLast(t *testing.T) {
	proxy := modelled(t, postgres.Cockroach{})
	w, other := newWorld(t, open(t, proxy.DSN())), open(t, proxy.DSN())
	locked := errors.New("not tried")
	user := func(name string) store.SIPUser {
		return store.SIPUser{Username: name, Realm: "r", AccountID: w.account.ID, HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
	}
	if err := w.s.PutSIPUser(t.Context(), user("old")); err != nil {
		t.Fatal(err)
	}
	err := whileLockedThen(t, other, "SELECT 1 FROM sip_user FOR UPDATE", func() error {
		return w.s.Draft(t.Context(), func(ctx context.Context, d store.Draft) error {
			changed := user("old") // it is updated after the new one has been inserted
			changed.Name = "Ann"
			return errors.Join(d.PutSIPUser(ctx, user("new")), d.PutSIPUser(ctx, changed))
		})
	}, func() { locked = other.findLocked(t.Context(), []store.AccountID{w.account.ID}) })
	if err != nil || locked != nil {
		t.Errorf("%v; the account meanwhile: %v", err, locked)
	}
}

// Nothing new refers to an account whose removal is under way.
func TestAReferenceWaitsForARemovalOnTheModel(t *testing.T) {
	proxy := modelled(t, postgres.Cockroach{})
	w, other := newWorld(t, open(t, proxy.DSN())), open(t, proxy.DSN())
	const removal = "UPDATE account SET removed_at = 1"
	for name, add := range map[string]func() error{
		"draft": func() error { _, err := w.s.CreateRoom(t.Context(), w.newRoom(), 8); return err },
		"transaction": func() error {
			return w.s.transact(t.Context(), "test", func(q tx) error { return requireExisting(t.Context(), q, accounts, w.account.ID) })
		},
	} {
		if _, err := other.write.ExecContext(t.Context(), "UPDATE account SET removed_at = 0"); err != nil {
			t.Fatal(err)
		}
		if err := whileLocked(t, other, removal, add); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAccountKeys(t *testing.T) {
	present := func(s *Store) bool {
		is, err := s.AccountKeys().Present(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return is
	}
	dsn := onPostgreSQL.Copy(t)
	plain, upgraded := open(t, dsn, WithoutPing()), openMigrated(t, postgres.Modelled(t, dsn, postgres.Cockroach{}).DSN())
	if err := plain.AccountKeys().Drop(t.Context()); err != nil || present(plain) || !present(upgraded) {
		t.Errorf("PostgreSQL, and a database that older nodes may use, must keep their keys; %v", err)
	}
	if present(openMigrated(t, postgres.Modelled(t, postgres.Start(t), postgres.Cockroach{}).DSN())) {
		t.Error("a new database has the keys")
	}
}

// A serializable transaction restarts at its savepoint, in one more round trip, and takes effect once.
func TestRestartAtTheSavepoint(t *testing.T) {
	proxy, log := modelled(t, postgres.Cockroach{}), new(statementLog)
	w, runs := newWorld(t, open(t, proxy.DSN(), log.option)), 0
	mend, err := proxy.Break(postgres.Fault{Conflict: 1})
	if err != nil {
		t.Fatal(err)
	}
	begun, trips := log.count("BEGIN"), proxy.RoundTrips()
	err = w.s.transact(t.Context(), "test", func(q tx) error {
		runs++
		if runs == 2 {
			mend()
		}
		q.later.exec("UPDATE account SET credit_limit = credit_limit + $1", money.Unit)
		return nil
	})
	if trips = proxy.RoundTrips() - trips; err != nil || log.count("BEGIN") != begun+1 || log.count("ROLLBACK TO SAVEPOINT") != 1 || trips != 3 {
		t.Errorf("%v after %d round trips: %q", err, trips, log.texts)
	}
	if a, err := w.s.Account(t.Context(), store.Scope{}, w.account.ID); err != nil || a.CreditLimit != w.account.CreditLimit+money.Unit {
		t.Errorf("%+v, %v", a, err)
	}
}

// The helper drops the error of COMMIT. PostgreSQL checks deferred constraints there, so no server may lose it.
func TestAFailedCommitIsAnError(t *testing.T) {
	for name, dsn := range map[string]string{"PostgreSQL": onPostgreSQL.Copy(t), "model": modelled(t, postgres.Cockroach{}).DSN()} {
		err := open(t, dsn).transact(t.Context(), "test", func(q tx) error {
			q.later.exec("CREATE TABLE late (n BIGINT UNIQUE DEFERRABLE INITIALLY DEFERRED)")
			q.later.exec("INSERT INTO late VALUES (1), (1)")
			return nil
		})
		if !errors.Is(err, store.ErrConflict) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLongReadsAreOfThePast(t *testing.T) {
	log := new(statementLog)
	w := newWorld(t, open(t, modelled(t, postgres.Cockroach{}).DSN(), log.option))
	ctx, all, to := t.Context(), store.Scope{}, t0.Add(time.Hour)
	_, totals := w.s.LedgerTotals(ctx, all, t0, to)
	_, entries := w.s.ManualEntries(ctx, all, t0, to, 10)
	_, revenue := w.s.Revenue(ctx, all, t0, to, true)
	_, audit := w.s.Audit(ctx)
	began := time.Now()
	copied := NewCopier(w.s, openMigrated(t, onSQLite.Copy(t)), time.Minute, time.Minute).All(ctx, began)
	if err := errors.Join(totals, entries, revenue, audit, copied); err != nil || log.count(asOf) != 5 {
		t.Errorf("%d reads of the past; %v", log.count(asOf), err)
	}
	if took := time.Since(began); took < pastLag {
		t.Errorf("a copy that is made after %v lacks the commits before its beginning", took)
	}
}

// A batch gives up on a locked account only if its lock_timeout is in force.
func TestALockedAccountOnTheModel(t *testing.T) {
	proxy := modelled(t, postgres.Cockroach{})
	w := newWorld(t, open(t, proxy.DSN()))
	other, err := w.s.write.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Rollback()
	if _, err := other.ExecContext(t.Context(), "SELECT 1 FROM account FOR UPDATE"); err != nil {
		t.Fatal(err)
	}
	p := w.s.newPipeline()
	p.limitLockWaits()
	lockRows(p, "account", "id", []store.AccountID{w.account.ID})
	err = w.s.explainLockTimeout(t.Context(), w.s.send(t.Context(), p), map[store.AccountID]*accountChange{w.account.ID: nil})
	if !errors.As(err, new(store.LockedAccounts)) {
		t.Error(err)
	}
}
