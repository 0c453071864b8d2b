package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/revision"
)

// revisionLog has the revisions of a store.
type revisionLog struct {
	mu   sync.Mutex
	list []revision.Revision
}

func record(s *Store) *revisionLog {
	l := new(revisionLog)
	s.Revisions("").Record(func() func(context.Context, revision.Revision) {
		return func(_ context.Context, r revision.Revision) {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.list = append(l.list, r)
		}
	})
	return l
}

// take returns the revisions since its last call, in order.
func (l *revisionLog) take() []revision.Revision {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := l.list
	l.list = nil
	slices.SortFunc(list, func(a, b revision.Revision) int { return cmp.Compare(a.Number, b.Number) })
	return list
}

// replayed is a store whose revisions must give an empty database the same configuration, at the end of a test. So a write that lacks
// tx.watch fails the test of its operation.
type replayed struct {
	*Store
	unrecorded atomic.Bool
}

func (r *replayed) Once(ctx context.Context, name string, seed func(context.Context, store.Store) error) (bool, error) {
	r.unrecorded.Store(true)
	return r.Store.Once(ctx, name, seed)
}

func replaying(t *testing.T, s *Store) *replayed {
	into := onSQLite.Copy
	if !testing.Short() && s.dialect.pipelines {
		into = onPostgreSQL.Copy
	}
	r, log, twin := &replayed{Store: s}, record(s), openMigrated(t, into(t))
	t.Cleanup(func() {
		const many = 100
		list := log.take()
		if r.unrecorded.Load() || testing.Short() && len(list) > many {
			return
		}
		for _, rev := range list {
			if err := twin.Revisions("n").Redo(context.Background(), rev); err != nil {
				t.Fatalf("replay: %v", err)
			}
		}
		sameConfiguration(t, s, twin)
	})
	return r
}

func sameConfiguration(t *testing.T, original, replayed *Store) {
	t.Helper()
	for _, table := range revisedTables {
		if table.name == "ledger_entry" || table.name == trailTable || table.name == transcriptTable { // other writes add to these
			continue
		}
		rows := images{shape: table.currentShape(), before: rowsOf(t, original, table), after: rowsOf(t, replayed, table)}
		if differ := rows.changes(); len(differ) > 0 {
			t.Errorf("%d rows of %s differ: one is %v, and after a replay %v", len(differ), table.name, differ[0].Before, differ[0].After)
		}
	}
}

func rowsOf(t *testing.T, s *Store, table *revisedTable) map[string]revision.Row {
	found := map[string]revision.Row{}
	if err := s.readAll(context.Background(), "read", func(p *pipeline) {
		table.currentShape().read(p, []string{"'all'"}, [][]any{{"all"}}, "", found)
	}); err != nil {
		t.Fatal(err)
	}
	return found
}

// rewound is a database, and its twin that has lost all changes since the world was made.
type rewound struct {
	*testing.T
	*world
	log  *revisionLog
	twin *Store
}

func onRewound(t *testing.T, run func(r rewound, ctx context.Context)) {
	for name, dsn := range databases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := openMigrated(t, dsn(t))
			r := rewound{T: t, log: record(s), twin: openMigrated(t, dsn(t))}
			r.world = newWorld(t, s)
			r.must(r.replay("n", r.log.take()))
			record(r.twin)
			run(r, t.Context())
		})
	}
}

func (r rewound) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r rewound) missing(node string, list []revision.Revision) []revision.Header {
	var headers []revision.Header
	for _, rev := range list {
		headers = append(headers, rev.Header)
	}
	missing, err := r.twin.Revisions(node).Missing(r.Context(), headers)
	r.must(err)
	return missing
}

func (r rewound) replay(node string, list []revision.Revision) (err error) {
	r.missing(node, list)
	for _, rev := range list {
		err = errors.Join(err, r.twin.Revisions(node).Redo(r.Context(), rev))
	}
	return err
}

func (r rewound) limit(s *Store, credit money.Amount, blocked bool) {
	r.Helper()
	limits := store.AccountEdit{Blocked: new(blocked), Settings: func(a *store.Account) {
		a.CreditLimit = credit
		a.MaxParticipants = 0
	}}
	_, err := s.EditAccount(r.Context(), store.Scope{}, r.account.ID, limits)
	r.must(err)
}

func (r rewound) hasLimits(credit money.Amount, blocked bool) {
	r.Helper()
	a, err := r.twin.Account(r.Context(), store.Scope{}, r.account.ID)
	if err != nil || a.CreditLimit != credit || a.Blocked != blocked || a.Balance != r.account.Balance {
		r.Errorf("credit %s, blocked %v, balance %s: %v", a.CreditLimit, a.Blocked, a.Balance, err)
	}
}

// Nodes with shorter and longer histories look for lost changes, while others are being made.
func TestRevisionNumbersNeverGoBack(t *testing.T) {
	s := openMigrated(t, onPostgreSQL.Copy(t))
	var drawn sync.Map
	var nodes sync.WaitGroup
	for node := range int64(4) {
		nodes.Go(func() {
			var number int64
			for range 50 {
				lost := revision.Header{ID: "lost", Number: number + 1 + 3*node}
				_, err := s.Revisions("n").Missing(t.Context(), []revision.Header{lost})
				err = errors.Join(err, s.write.QueryRowContext(t.Context(), "SELECT nextval('revision_number')").Scan(&number))
				if _, twice := drawn.LoadOrStore(number, true); err != nil || twice || number <= lost.Number {
					t.Errorf("after change %d the next one is %d; drawn twice: %t, %v", lost.Number, number, twice, err)
					return
				}
			}
		})
	}
	nodes.Wait()
}

func TestNodesReplayTogether(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		audited := store.WithAuditor(ctx, func(_, _ any) (store.TrailEntry, bool) {
			return store.TrailEntry{ID: store.NewTrailID(), At: t0, Operation: "edit"}, true
		})
		a := r.account
		a.Name = "again"
		for _, a.Balance = range []money.Amount{0, 0, 300} {
			a.ID = store.NewAccountID()
			r.must(r.s.CreateAccount(audited, a, "test"))
			if a.Balance == 0 {
				r.must(r.s.DeleteAccount(audited, a.ID, t0))
			}
		}
		lost := r.log.take()
		var nodes errgroup.Group
		for _, node := range []string{"a", "b", "c"} {
			nodes.Go(func() error { return r.replay(node, lost) })
		}
		r.must(nodes.Wait())
		sameConfiguration(r.T, r.s, r.twin)
		for _, name := range []string{"ledger_entry", trailTable} {
			if want, got := rowsOf(r.T, r.s, revised(name)), rowsOf(r.T, r.twin, revised(name)); !maps.EqualFunc(want, got, slices.Equal) {
				r.Errorf("%s has %v, want %v", name, got, want)
			}
		}
		if audit, err := r.twin.Audit(ctx); err != nil || len(audit.Wrong) > 0 || len(r.missing("d", lost)) > 0 {
			r.Errorf("%+v, %v", audit, err)
		}
	})
}

func TestALaterChangeWins(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		r.limit(r.s, 0, true)
		lost := r.log.take()
		r.limit(r.twin, 5, false) // another field
		r.must(r.replay("a", lost))
		r.hasLimits(5, true)

		r.limit(r.s, 0, false)
		lost = r.log.take()
		r.missing("a", lost)
		r.limit(r.twin, 5, false)
		r.limit(r.twin, 5, true) // the value is the one that the lost change expects
		if r.twin.dialect.pipelines {
			err := r.replay("a", lost)
			if !errors.Is(err, store.ErrConflict) || !strings.Contains(err.Error(), `account "`+r.account.Name) {
				r.Errorf("the conflict is %v", err)
			}
			r.must(r.replay("b", lost)) // one dead letter is enough
			r.hasLimits(5, true)
		}
	})
}

func TestReplayOutOfOrder(t *testing.T) {
	onRewound(t, func(r rewound, _ context.Context) {
		r.limit(r.s, 0, true)
		r.limit(r.s, 0, false)
		lost := r.log.take()
		r.must(r.replay("knows the last", lost[1:]))
		r.must(r.replay("knows both", lost))
		r.hasLimits(0, false)
	})
}

func TestLeftOutChangeStaysOut(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		r.limit(r.s, 9000, false)
		r.limit(r.s, 9000, true)
		lost := r.log.take()
		r.must(r.twin.Revisions("a").LeaveOut(ctx, []revision.Header{lost[0].Header}))
		r.must(r.replay("b", lost))
		r.hasLimits(0, true)
	})
}

func TestReplayOfLongPriceLists(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		for round, size := range []int{maxFieldRows + 200, maxFieldRows + 100} {
			list := make([]store.Rate, size)
			for i := range list {
				list[i] = store.Rate{TariffID: r.account.TariffID, Service: store.ServiceOutgoing, Prefix: fmt.Sprint(4900000 + i),
					Price: store.Price{PerMinute: money.Amount(1 + round*(i%2)), First: time.Second, Next: time.Second}}
			}
			r.must(r.s.PutRates(ctx, list))
		}
		r.must(r.replay("a", r.log.take()))
		sameConfiguration(r.T, r.s, r.twin)
	})
}

func TestReplayOfATakenName(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		lostOne := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: t0}
		other := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: t0}
		r.must(errors.Join(r.s.CreateCustomer(ctx, lostOne), r.twin.CreateCustomer(ctx, other)))
		lost := r.log.take()
		if err := r.replay("a", lost); !errors.Is(err, store.ErrConflict) || !strings.Contains(err.Error(), "Acme") {
			r.Errorf("the conflict is %v", err)
		}
		if len(r.missing("a", lost)) != 0 || len(r.missing("b", lost)) != 1 {
			r.Error("the node with the dead letter would make another, or the others would not try")
		}
		_, err := r.twin.RenameCustomer(ctx, other.ID, "Other")
		r.must(errors.Join(err, r.replay("a", lost)))
		_, err = r.twin.Customer(ctx, store.Scope{}, lostOne.ID)
		r.must(err)
	})
}

// The journal with a transcript's lines may be replayed before its removal, or after it.
func TestARemovedTranscriptStaysRemoved(t *testing.T) {
	onRewound(t, func(r rewound, ctx context.Context) {
		for _, linesFirst := range []bool{true, false} {
			transcript := store.Transcript{ID: store.NewTranscriptID(), CustomerID: r.account.CustomerID, AccountID: r.account.ID,
				RoomID: store.NewRoomID(), ConferenceID: store.NewConferenceID(), RoomName: "secret", Language: "de", StartedAt: t0, StartedBy: "ann"}
			lines := store.Batch{Spoken: []store.SpokenLine{{Transcript: transcript, Line: store.TranscriptLine{ID: "1",
				ConferenceID: transcript.ConferenceID, ParticipantID: "p", Speaker: "Ann", StartedAt: t0, EndedAt: t0, Text: "secret"}}}}
			r.must(r.s.Deliver(ctx, lines))
			r.must(r.s.RemoveTranscript(ctx, store.Scope{}, transcript.ID, t0))
			if linesFirst {
				r.must(r.twin.Deliver(ctx, lines))
			}
			r.must(r.replay("n", r.log.take()))
			r.must(r.twin.Deliver(ctx, lines))
			left, err := count(ctx, r.twin.read, `SELECT (SELECT COUNT(*) FROM transcript_line) +
				(SELECT COUNT(*) FROM transcript WHERE removed_at = 0 OR room_name <> '')`)
			if left != 0 || err != nil {
				r.Errorf("lines first: %v: %d rows are left; %v", linesFirst, left, err)
			}
		}
	})
}
