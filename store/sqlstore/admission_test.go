package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// queued runs begin for each index, and holds the store's admissions until all are queued.
func queued(s *Store, n int, begin func(i int)) {
	q := &s.admissions
	q.mu.Lock()
	q.underWay += admissionsAtOnce
	q.mu.Unlock()
	var callers sync.WaitGroup
	for i := range n {
		callers.Go(func() { begin(i) })
	}
	for waiting := 0; waiting < n; runtime.Gosched() {
		q.mu.Lock()
		if waiting = len(q.waiting); waiting == n {
			q.underWay -= admissionsAtOnce
			q.wake()
		}
		q.mu.Unlock()
	}
	callers.Wait()
}

func TestAdmissionsShareARoundTrip(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	s := openMigrated(t, dsn)
	worlds := []*world{newWorld(t, s), newWorld(t, s), newWorld(t, s)}
	before := cutter.commits.Load()
	queued(s, 90, func(i int) {
		if err := s.BeginStay(t.Context(), worlds[i%3].newStay(), money.Unit); err != nil {
			t.Error(err)
		}
	})
	if n := cutter.commits.Load() - before; n != 1 {
		t.Errorf("%d transactions for the callers of three accounts", n)
	}
	for _, w := range worlds {
		if a, err := s.Account(t.Context(), store.Scope{}, w.account.ID); err != nil || a.Reserved != 30*money.Unit {
			t.Errorf("%s is reserved, %v", a.Reserved, err)
		}
	}
}

// statementCounter counts the statements of batches that use tables.
type statementCounter struct {
	lockWatcher
	count atomic.Int64
}

func (c *statementCounter) TraceBatchStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceBatchStartData) context.Context {
	for _, q := range d.Batch.QueuedQueries {
		if strings.Contains(q.SQL, "FROM ") {
			c.count.Add(1)
		}
	}
	return ctx
}

// Each statement costs a CockroachDB member a round trip to the primary region.
func TestAdmissionHasFewStatements(t *testing.T) {
	counter := &statementCounter{lockWatcher: lockWatcher{report: t.Errorf, held: map[*pgx.Conn][]string{}}}
	s := openMigrated(t, onPostgreSQL.Copy(t), func(o *options) { o.tracer = counter })
	w := newWorld(t, s)
	for i, want := range []int64{admissionStatements, 4, 4, 4} {
		p := w.newStay()
		w.conference.Seat(&p)
		p.Places = 3
		counter.count.Store(0)
		err := s.BeginStay(t.Context(), p, money.Unit)
		if got := counter.count.Load(); got != want || (err == nil) != (i < 3) || err != nil && !errors.Is(err, store.ErrAccountFull) {
			t.Errorf("caller %d: %d statements, want %d; %v", i, got, want, err)
		}
	}
}

// The database loses a conference in which the node has admitted a stay, as after a restore.
func TestAdmissionRecordsALostConferenceAgain(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		s := openMigrated(t, dsn)
		w := newWorld(t, s)
		for range 2 {
			p := w.newStay()
			w.conference.Seat(&p)
			if err := s.BeginStay(t.Context(), p, 0); err != nil {
				t.Fatal(err)
			}
			for _, table := range []string{"participant", "conference", "room_epoch"} {
				if _, err := s.write.ExecContext(t.Context(), "DELETE FROM "+table); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}

// Each account of a batch admits exactly as many as fit, whatever the others do. A stay that has begun before changes nothing.
func TestABatchOfAdmissionsKeepsEachLimit(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		s, ctx := openMigrated(t, dsn), t.Context()
		const each = 20
		repeated := newWorld(t, s)
		again := repeated.newStay()
		if err := s.BeginStay(ctx, again, money.Unit); err != nil {
			t.Fatal(err)
		}
		call := func(w *world, limits store.CallLimits) error {
			p := w.newStay()
			p.ConferenceID, p.CalledOut, p.Rate.Service = "", true, store.ServiceOutgoing
			return s.BeginCall(ctx, p, money.Unit, limits)
		}
		cases := []struct {
			begin    func(*world) error
			want     int64
			refusal  error
			world    *world
			admitted atomic.Int64
		}{
			{begin: func(w *world) error { return s.BeginStay(ctx, w.newStay(), money.Unit) }, want: each},
			{begin: func(*world) error { return s.BeginStay(ctx, again, money.Unit) }, want: each},
			{begin: func(w *world) error { return s.BeginStay(ctx, w.newStay(), w.account.Balance/7) }, want: 7, refusal: store.ErrInsufficientFunds},
			{begin: func(w *world) error { p := w.newStay(); p.Places = 5; return s.BeginStay(ctx, p, 1) }, want: 5, refusal: store.ErrAccountFull},
			{begin: func(w *world) error { return call(w, store.CallLimits{AtOnce: 3, ADay: 99 * money.Unit}) },
				want: 3, refusal: store.ErrCallsAtOnce},
			{begin: func(w *world) error { return call(w, store.CallLimits{AtOnce: 99, ADay: 4 * money.Unit}) },
				want: 4, refusal: store.ErrCallsADay},
			{begin: func(w *world) error {
				p := w.newStay()
				p.ConferenceID = store.NewConferenceID()
				return s.BeginStay(ctx, p, 1)
			},
				refusal: store.ErrNotFound},
		}
		for i := range cases {
			cases[i].world = newWorld(t, s)
		}
		queued(s, each*len(cases), func(i int) {
			c := &cases[i%len(cases)]
			if err := c.begin(c.world); err == nil {
				c.admitted.Add(1)
			} else if !errors.Is(err, c.refusal) {
				t.Errorf("case %d: %v", i%len(cases), err)
			}
		})
		for i := range cases {
			if c := &cases[i]; c.admitted.Load() != c.want {
				t.Errorf("case %d: %d are admitted, want %d", i, c.admitted.Load(), c.want)
			}
		}
		if audit, err := s.Audit(ctx); err != nil || len(audit.Wrong) > 0 {
			t.Errorf("%+v, %v", audit, err)
		}
	})
}

func TestALockedAccountHoldsUpOnlyItsOwnCallers(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t))
	locked, free := newWorld(t, s), newWorld(t, s)
	other, err := s.write.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Rollback()
	if _, err := other.ExecContext(t.Context(), "UPDATE account SET reserved = reserved WHERE id = '"+string(locked.account.ID)+"'"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	queued(s, 2, func(i int) {
		w := []*world{locked, free}[i]
		if err := s.BeginStay(ctx, w.newStay(), 1); err != nil {
			t.Errorf("account %d: %v", i, err)
		}
		if w == free {
			_ = other.Rollback()
		}
	})
}

// A batch that is too large for one of CockroachDB's messages is sent in several, and is still one transaction.
func TestALargeBatchIsSentInParts(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	w := newWorld(t, openMigrated(t, dsn))
	p := w.s.newPipeline()
	for i := range 7 {
		p.insert("once", "name, run, done_at", "", [][]any{{fmt.Sprint(i), strings.Repeat("x", maxMessage/3), 1}})
	}
	p.require("1 = 0")
	before := cutter.trips.Load()
	if err := w.s.send(t.Context(), p); !errors.Is(err, errGuard) || cutter.trips.Load()-before < 3 {
		t.Errorf("%d round trips, %v", cutter.trips.Load()-before, err)
	}
	if n, err := count(t.Context(), w.s.read, "SELECT COUNT(*) FROM once"); n != 0 || err != nil {
		t.Errorf("%d rows are left, %v", n, err)
	}
}

// CockroachDB's default is SERIALIZABLE, at which reads wait for uncommitted writes.
func TestPipelinesIgnoreTheDefaultIsolation(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t)+"&default_transaction_isolation=serializable")
	p := s.newPipeline()
	p.exec("DELETE FROM once")
	p.require("current_setting('transaction_isolation') = 'read committed' AND current_setting('default_transaction_isolation') = 'serializable'")
	if err := s.send(t.Context(), p); err != nil {
		t.Error(err)
	}
}
