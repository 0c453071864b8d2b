package journal

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// retentive is a journal that retains its records, over a PostgreSQL server of its own.
type retentive struct {
	*world
	server            *postgres.Server
	dsn, node         string
	name              *postgres.Proxy
	rewound, replayed atomic.Int64
	epoch             uint64
	topUps            money.Amount
	stays             int
}

func newRetentive(t *testing.T) *retentive {
	server, dsn := postgres.Own(t)
	return newRetentiveAt(t, server, dsn)
}

func newRetentiveAt(t *testing.T, server *postgres.Server, dsn string) *retentive {
	r := &retentive{server: server, dsn: dsn}
	r.name = postgres.NewProxy(t, r.dsn)
	db, err := sqlstore.Open(t.Context(), r.name.DSN(), sqlstore.Claiming(store.Generation{}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.retain(newWorldAt(t, db))
	return r
}

func (r *retentive) retain(w *world) {
	r.world = w
	w.stop()
	w.config.Retention = &Retention{Store: w.Store.Watermarks(), Node: "n" + r.node, Keep: 1000 * time.Hour, Interval: time.Second,
		NewAccounts: w.Store.NewAccounts().Next, Rewound: func() { r.rewound.Add(1) }, Replayed: func() { r.replayed.Add(1) }}
	w.open()
	w.run()
	r.watermarked()
}

// watermarked waits until all is delivered, and a watermark says so.
func (r *retentive) watermarked() {
	r.Helper()
	r.until(r.empty)
	last := r.journal.retention.log.Last()
	r.until(func() bool {
		kept := r.journal.retention
		kept.mu.Lock()
		defer kept.mu.Unlock()
		return pacing.IsClosed(kept.current) && kept.position > last
	})
}

// business makes a top-up, and a conference with a stay that the store has authorized and one that it has not.
func (r *retentive) business() {
	r.Helper()
	ctx := r.Context()
	_, err := r.journal.Direct().PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: r.account.ID, At: t0,
		Kind: store.EntryTopUp, Amount: 7 * money.Unit, Author: "test"})
	r.must(err)
	r.epoch++
	c := r.conference(r.epoch)
	r.must(r.journal.OpenConference(ctx, c))
	asked, first := r.stay(c)
	promised, second := r.stay(c)
	r.must(r.journal.BeginStay(ctx, asked, money.Unit))
	r.must(r.journal.RecordStay(ctx, promised, money.Unit, 0))
	r.must(r.journal.AppendConferenceEvents(ctx, []store.ConferenceEvent{{ConferenceID: c.ID, Seq: 1, At: t0, Kind: "joined"}}))
	for _, x := range []store.XDR{first, second} {
		_, err := r.journal.SettleStay(ctx, x)
		r.must(err)
	}
	r.must(r.journal.CloseConference(ctx, c.ID, t0.Add(time.Hour), "empty"))
	r.topUps, r.stays = r.topUps+7*money.Unit, r.stays+2
	r.watermarked()
}

// whole checks that the store has all business once, and so much reserved.
func (r *retentive) whole(reserved money.Amount) {
	r.Helper()
	ctx := r.Context()
	a, err := r.Store.Account(ctx, store.Scope{}, r.account.ID)
	r.must(err)
	if want := 1000*money.Unit + r.topUps - money.Amount(r.stays)*money.Unit; a.Balance != want || a.Reserved != reserved {
		r.Errorf("balance %s with %s reserved, want %s and %s", a.Balance, a.Reserved, want, reserved)
	}
	records, err := r.Store.ListXDRs(ctx, store.Scope{}, store.XDRFilter{}, store.Page{Limit: 1000})
	r.must(err)
	if len(records) != r.stays || r.journal.Stats().DeadLetters != 0 {
		r.Errorf("%d usage records of %d stays; %+v", len(records), r.stays, r.journal.Stats())
	}
}

func (r *retentive) rewinds() []store.Rewind {
	r.Helper()
	evidence, err := r.Store.Watermarks().Losses(r.Context())
	r.must(err)
	return evidence.Rewinds
}

// dump returns a function that takes the database back to now.
func (r *retentive) dump() (goBack func() error) {
	dump, err := r.server.Dump(r.dsn)
	r.must(err)
	return func() error { return r.server.Load(dump) }
}
