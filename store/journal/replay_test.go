package journal

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
)

func TestLostCommitsComeBack(t *testing.T) {
	physical := func(restore func(*postgres.Server, server.Backup) error) func(*retentive) func() error {
		return func(r *retentive) func() error {
			backup, err := r.server.Backup()
			r.must(err)
			return func() error { return restore(r.server, backup) }
		}
	}
	for name, mark := range map[string]func(*retentive) (goBack func() error){
		"promotion": func(r *retentive) func() error {
			replica := postgres.Replica(r.T, r.server)
			r.must(errors.Join(replica.CatchUp(), replica.Pause()))
			return func() error { return errors.Join(r.server.Kill(), replica.Promote(), r.name.Redirect(replica)) }
		},
		"snapshot": physical((*postgres.Server).Restore),
		"recovery": physical((*postgres.Server).Recover),
		"dump":     (*retentive).dump,
		"node off": func(r *retentive) func() error {
			goBack := r.dump()
			return func() error { r.stop(); err := goBack(); r.open(); r.run(); return err }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, ctx := newRetentive(t), t.Context()
			r.business()
			goBack, marked := mark(r), r.clock.Now()
			for range 3 {
				r.business()
			}
			c := r.conference(100)
			running, end := r.stay(c)
			r.must(errors.Join(r.journal.OpenConference(ctx, c), r.journal.BeginStay(ctx, running, money.Unit),
				r.journal.ExtendReservation(ctx, running.ID, 3*money.Unit)))
			last := r.clock.Now()
			r.watermarked()

			r.must(goBack())
			if err := r.journal.ExtendReservation(ctx, running.ID, 2*money.Unit); err != nil && store.Answered(err) {
				t.Errorf("a running stay is refused by a database that has lost it: %v", err)
			}
			r.watermarked()
			r.whole(3 * money.Unit)
			_, err := r.journal.SettleStay(ctx, end)
			r.must(err)
			r.stays++
			r.watermarked()
			r.whole(0)
			list := r.rewinds()
			if len(list) != 1 || list[0].From.After(marked) || list[0].To.Before(last) || list[0].Incomplete {
				t.Errorf("%+v, want a span that covers %v to %v", list, marked, last)
			}
			if r.rewound.Load() != 1 || r.replayed.Load() != 1 {
				t.Errorf("told of %d rewinds and %d replays", r.rewound.Load(), r.replayed.Load())
			}
		})
	}
}

// The clock stands still, so the settlement is the first to meet the restored database.
func TestASettlementWaitsForTheReplayOfItsStay(t *testing.T) {
	t.Parallel()
	r, ctx := newRetentive(t), t.Context()
	goBack := r.dump()
	c := r.conference(1)
	p, x := r.stay(c)
	r.must(errors.Join(r.journal.OpenConference(ctx, c), r.journal.BeginStay(ctx, p, money.Unit)))
	r.watermarked()
	r.must(goBack())
	_, err := r.journal.SettleStay(ctx, x)
	r.must(err)
	for s := r.journal.Stats(); s.Delivered+s.Failed == 0; s = r.journal.Stats() {
		runtime.Gosched()
	}
	r.watermarked()
	if list, err := r.Store.ListParticipants(ctx, store.Scope{}, c.ID, true, store.Page{}); err != nil || len(list) != 1 || list[0].LeftAt.IsZero() {
		t.Errorf("stays of the conference: %+v, %v", list, err)
	}
}

// The same backup is restored twice, and the second replay fails by chance, before and after its writes.
func TestReplaysMayBeRepeatedAndInterrupted(t *testing.T) {
	t.Parallel()
	r := newRetentive(t)
	goBack := r.dump()
	for round := range 2 {
		for range 5 {
			r.business()
		}
		r.stop()
		r.must(goBack())
		r.open()
		if round == 1 {
			r.journal.retention.config.Store = &flaky{Watermarks: r.Store.Watermarks()}
		}
		r.run()
		r.watermarked()
		r.whole(0)
	}
}

// flaky loses the answer to two of three advances.
type flaky struct {
	Watermarks
	calls atomic.Int64
}

func (f *flaky) Advance(ctx context.Context, j store.JournalID, from, to uint64, at time.Time) error {
	err := f.Watermarks.Advance(ctx, j, from, to, at)
	if f.calls.Add(1)%3 != 0 {
		return errUnavailable
	}
	return err
}

func TestARestartIsNoRewind(t *testing.T) {
	t.Parallel()
	r := newRetentive(t)
	r.business()
	r.must(errors.Join(r.server.Kill(), r.server.Start()))
	r.until(func() bool { return r.journal.Verify(t.Context()) == nil })
	r.business()
	r.stop()
	r.open()
	r.run()
	r.business()
	r.whole(0)
	if len(r.rewinds()) != 0 || r.rewound.Load() != 0 {
		t.Errorf("%+v", r.rewinds())
	}
}

func TestARenameIsNoRewindAndHidesNone(t *testing.T) {
	t.Parallel()
	r := newRetentive(t)
	restartAs := func(node string, meanwhile func() error) {
		r.stop()
		r.must(meanwhile())
		r.config.Retention.Node = node
		r.open()
		r.run()
		r.business()
		r.whole(0)
	}
	r.business()
	restartAs("second", func() error { return nil })
	if len(r.rewinds()) != 0 {
		t.Fatalf("after a rename: %+v", r.rewinds())
	}
	goBack := r.dump()
	r.business()
	restartAs("third", goBack)
	if len(r.rewinds()) != 1 {
		t.Errorf("after a rename and a restore: %+v", r.rewinds())
	}
}

// A client exports what is new. One node's records come back late, and in another order than they had.
func TestExportsGoOnWhereTheyWere(t *testing.T) {
	t.Parallel()
	r, ctx := newRetentive(t), t.Context()
	late := r.secondNode()
	var got []store.ParticipantID
	export := func() error {
		page := store.Page{Limit: 1000}
		if len(got) > 0 {
			page.After = string(got[len(got)-1])
		}
		list, err := r.Store.Exports(r.journal.Direct().KeepBatch).NewXDRs(ctx, store.Scope{}, store.XDRFilter{}, page)
		for _, x := range list {
			got = append(got, x.ID)
		}
		return err
	}
	r.business()
	late.watermarked()
	goBack := r.dump()
	r.business()
	late.business()
	r.must(export())
	r.epoch = 20
	r.business()
	late.stop()
	r.must(goBack())
	r.watermarked()
	if err := export(); !errors.Is(err, store.ErrInUse) {
		t.Errorf("while a node is missing: %v", err)
	}
	late.open()
	late.run()
	late.watermarked()
	r.watermarked()
	r.must(export())
	slices.Sort(got)
	if all := r.stays + late.stays; len(got) != all || len(slices.Compact(got)) != all {
		t.Errorf("%d records were exported as %v", all, got)
	}
}

// secondNode is another journal of the same database and account.
func (r *retentive) secondNode() *retentive {
	other := &world{T: r.T, gate: &gate{Store: r.Store}, clock: r.clock, account: r.account, room: r.room, stop: func() {}}
	other.config.Dir = r.TempDir()
	second := &retentive{epoch: 10, node: "second"}
	second.retain(other)
	r.Cleanup(func() { other.stop() })
	return second
}

func TestATopUpComesBackToAnAccountThatTheBackupHasRemoved(t *testing.T) {
	t.Parallel()
	r, ctx := newRetentive(t), t.Context()
	r.account.Balance = 0
	r.loseAccount()()
	r.must(r.Store.DeleteAccount(ctx, r.account.ID, t0))
	goBack := r.dump()
	_, err := r.Store.RestoreAccount(ctx, r.account.ID)
	r.must(err)
	r.business()
	r.must(goBack())
	r.watermarked()
	if a, err := r.Store.Account(ctx, store.Scope{}, r.account.ID); err != nil || a.Balance != 5*money.Unit {
		t.Errorf("balance %s, %v", a.Balance, err)
	}
}

// Two nodes have retained the account, and charge it.
func TestALostAccountComesBackWithItsMoney(t *testing.T) {
	t.Parallel()
	r, ctx := newRetentive(t), t.Context()
	goBack := r.dump()
	customer := store.Customer{ID: store.NewCustomerID(), Name: "new", CreatedAt: t0}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "new", Currency: "EUR"}
	r.account.CustomerID, r.account.TariffID, r.account.CreditLimit = customer.ID, tariff.ID, 5*money.Unit
	r.must(errors.Join(r.Store.CreateCustomer(ctx, customer), r.Store.CreateTariff(ctx, tariff)))
	r.loseAccount()()
	r.business()
	second := r.secondNode()
	second.business()
	before, err := r.Store.Account(ctx, store.Scope{}, r.account.ID)
	r.must(errors.Join(err, goBack()))
	r.watermarked()
	second.watermarked()
	r.topUps, r.stays = r.topUps+second.topUps, r.stays+second.stays
	r.whole(0)
	if after, err := r.Store.Account(ctx, store.Scope{}, r.account.ID); err != nil || !reflect.DeepEqual(after, before) {
		t.Errorf("%+v, %v; want %+v", after, err, before)
	}
}

// Records of an account whose name is taken become dead letters, and do not keep the others back. A gap in the retained
// records is reported.
func TestAReplayReportsWhatItCannotRestore(t *testing.T) {
	t.Parallel()
	r, ctx := newRetentive(t), t.Context()
	goBack := r.dump()
	lost := r.account
	lost.ID, lost.Name = store.NewAccountID(), "new"
	r.must(r.Store.CreateAccount(ctx, lost, "test"))
	_, err := r.journal.Direct().PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: lost.ID, At: t0,
		Kind: store.EntryTopUp, Amount: money.Unit, Author: "test"})
	r.must(err)
	r.journal.retention.log.SkipTo(r.journal.retention.log.Last() + 1000)
	r.business()
	r.stop()
	lost.ID = store.NewAccountID()
	r.must(errors.Join(goBack(), r.Store.CreateAccount(ctx, lost, "test")))
	r.open()
	r.run()
	r.until(func() bool { return r.journal.Stats().DeadLetters == 2 })
	r.watermarked()
	if list := r.rewinds(); len(list) != 1 || !list[0].Incomplete {
		t.Errorf("%+v", list)
	}
	letters, err := r.journal.DeadLetters(10)
	r.must(err)
	a, err := r.Store.Account(ctx, store.Scope{}, r.account.ID)
	if err != nil || a.Balance != 1005*money.Unit || len(letters) != 2 || letters[1].Kind != "ledger-entry" {
		t.Errorf("balance %s, %v; dead letters %+v", a.Balance, err, letters)
	}
}

func TestAnotherDatabaseGetsNoOldRecords(t *testing.T) {
	t.Parallel()
	r := newRetentive(t)
	r.business()
	r.stop()
	dir := r.config.Dir
	other := newWorldAt(t, sqltest.SQLite(t))
	other.stop()
	other.config.Dir = dir
	other.open()
	r.topUps, r.stays = 0, 0
	r.retain(other)
	r.business()
	r.whole(0)
	if len(r.rewinds()) != 0 {
		t.Errorf("%+v", r.rewinds())
	}
}

func TestRetainedRecordsExpire(t *testing.T) {
	r := &retentive{}
	r.retain(newWorld(t))
	for range 3 {
		r.business()
		r.clock.Advance(600 * time.Hour)
	}
	r.business()
	r.until(func() bool { return r.clock.Since(r.journal.Stats().Retention.Since) < 1300*time.Hour })
	if files, err := os.ReadDir(filepath.Join(r.config.Dir, "delivered")); err != nil || r.clock.Since(r.journal.Stats().Retention.Since) < 600*time.Hour {
		t.Errorf("too little is kept: %v, %v", files, err)
	}
}

// The stay may have begun under a release that retained nothing.
func TestASettlementCreatesItsStay(t *testing.T) {
	w := newWorld(t)
	known := w.conference(1)
	w.must(w.Store.OpenConference(t.Context(), known))
	for _, c := range []store.Conference{known, w.conference(2)} {
		_, x := w.stay(c)
		for range 2 {
			_, err := w.journal.SettleStay(t.Context(), x)
			w.must(err)
		}
	}
	w.run()
	w.until(w.empty)
	if n := w.xdrs(); n != 2 || w.journal.Stats().Died != 0 {
		t.Errorf("%d records, %+v", n, w.journal.Stats())
	}
}

// It logs how long a replay takes.
func TestReplayOfManyCalls(t *testing.T) {
	testenv.Long(t)
	for _, calls := range []int{2_000, 20_000} {
		r, ctx := newRetentive(t), t.Context()
		goBack := r.dump()
		r.stop()
		r.config.Deferred, r.config.SegmentBytes = func(store.Conference) bool { return true }, 0
		r.open()
		for i := range calls {
			c, call := r.conference(uint64(i+1)), store.Call{ID: store.NewCallID(), StartedAt: t0, EndedAt: t0}
			p, x := r.stay(c)
			c.Seat(&p)
			x.Amount = 1
			r.must(errors.Join(r.journal.PutCall(ctx, call), r.journal.OpenConference(ctx, c), r.journal.RecordStay(ctx, p, 1, 1),
				r.journal.AppendConferenceEvents(ctx, []store.ConferenceEvent{{ConferenceID: c.ID, Seq: 1, At: t0, Kind: "joined"}})))
			_, err := r.journal.SettleStay(ctx, x)
			r.must(errors.Join(err, r.journal.CloseConference(ctx, c.ID, t0, "empty")))
		}
		began := time.Now()
		r.run()
		r.must(r.journal.Drained(ctx))
		first := time.Since(began)
		r.watermarked()
		r.stop()
		r.must(goBack())
		r.open()
		began = time.Now()
		r.run()
		r.must(r.journal.Drained(ctx))
		t.Logf("%d calls: first delivery %v, replay %v", calls, first, time.Since(began))
		if a, err := r.Store.Account(ctx, store.Scope{}, r.account.ID); err != nil || a.Balance != 1000*money.Unit-money.Amount(calls) {
			t.Errorf("balance %s, %v", a.Balance, err)
		}
	}
}
