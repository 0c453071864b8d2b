package billing

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// BenchmarkStays authorizes stays, 16 at a time, and settles them through the journal until the database has everything. The stays belong
// to many accounts, or contend for the row of one.
func BenchmarkStays(b *testing.B) {
	for name, dsn := range map[string]func(testing.TB) string{
		"SQLite":     func(t testing.TB) string { return "sqlite://" + t.TempDir() + "/x.db" }, // on a disk
		"PostgreSQL": postgres.Start,
	} {
		for _, accounts := range []int{64, 1} {
			b.Run(fmt.Sprintf("%s/accounts=%d", name, accounts), func(b *testing.B) { benchmarkStays(b, openDB(b, dsn(b)), accounts) })
		}
	}
}

func benchmarkStays(b *testing.B, db *sqlstore.Store, accounts int) {
	worlds := make([]*world, accounts)
	for i := range worlds {
		worlds[i] = newWorld(b, db, byMinute, 1_000_000*money.Unit, 0)
		worlds[i].stop() // all share the node below
	}
	node, journal, stop := benchmarkNode(b, db)
	defer stop()
	stays := make([]*Stay, b.N)
	b.ResetTimer()
	atOnce(b, func(i int) (err error) {
		w := worlds[i%accounts]
		stays[i], err = node.AuthorizeStay(b.Context(), w.participant(), dialled(w.number), w.room.Name)
		return err
	})
	authorized := b.Elapsed()
	atOnce(b, func(i int) error {
		stays[i].Settle(stays[i].Participant.JoinedAt.Add(time.Minute), store.CauseHangup, nil)
		return nil
	})
	if err := journal.Drained(b.Context()); err != nil {
		b.Fatal(err)
	}
	b.StopTimer()
	b.ReportMetric(float64(b.N)/authorized.Seconds(), "authorized/s")
	b.ReportMetric(float64(b.N)/(b.Elapsed()-authorized).Seconds(), "settled/s")
	for _, w := range worlds {
		if a := w.state(w.account.ID); a.Reserved != 0 {
			b.Fatalf("%s is still reserved", a.Reserved)
		}
	}
}

// atOnce calls do b.N times, 16 at a time.
func atOnce(b *testing.B, do func(i int) error) {
	b.Helper()
	next := make(chan int)
	var callers sync.WaitGroup
	for range 16 {
		callers.Go(func() {
			for i := range next {
				if err := do(i); err != nil {
					b.Error(err)
				}
			}
		})
	}
	for i := range b.N {
		next <- i
	}
	close(next)
	callers.Wait()
	if b.Failed() {
		b.FailNow()
	}
}

// benchmarkNode returns a node's billing service, with a running clock.
func benchmarkNode(b *testing.B, db *sqlstore.Store) (*Service, *journal.Journal, func()) {
	clock, reach := clockwork.NewRealClock(), &flaky{Store: db, budget: time.Minute}
	credit := NewCredit(0, time.Now, clock)
	j, err := journal.Open(journal.Config{Config: wal.Config{Dir: b.TempDir()}, Recorded: credit.Delivered, Settled: credit.Delivered}, reach, reach, clock, hclog.NewNullLogger())
	if err != nil {
		b.Fatal(err)
	}
	service := NewService(struct {
		catalogue
		*journal.Journal
	}{db, j}, DefaultPolicy(), clock, hclog.NewNullLogger(), WithJournal(j, credit))
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := errors.Join(j.Run(ctx), j.Close()); err != nil {
			b.Error(err)
		}
	})
	return service, j, func() { cancel(); running.Wait() }
}
