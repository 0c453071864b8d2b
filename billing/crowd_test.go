package billing

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// Callers at several nodes share an account that cannot pay for all, while nodes crash repeatedly. Reservations never exceed the funds,
// each stay has one record, and the ledger balances.
func TestCrowdOnOneAccount(t *testing.T) {
	testenv.Long(t)
	for name, open := range map[string]func(testing.TB) string{
		"SQLite":     func(t testing.TB) string { return "sqlite://" + t.TempDir() + "/x.db" },
		"PostgreSQL": postgres.Start,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openDB(t, open(t)), store.Rate{Price: store.Price{PerMinute: 70_000, First: 30 * time.Second, Next: 6 * time.Second,
				Connect: 20_000, Free: 20 * time.Second, Least: 50_000}}, 40*money.Unit, 5*money.Unit)
			w.stop()
			watching, enough := context.WithCancel(t.Context())
			var watcher, nodes sync.WaitGroup
			watcher.Go(func() {
				for watching.Err() == nil {
					if a, err := w.db.Account(watching, store.Scope{}, w.account.ID); err == nil && a.Funds() < 0 {
						t.Errorf("promised more than there is: %+v", a)
					}
				}
			})
			var begun, refused atomic.Int64
			for n := range 4 {
				nodes.Go(func() { w.crowd(t, fmt.Sprintf("%s-%d", w.run.Node, n), &begun, &refused) })
			}
			nodes.Wait()
			enough()
			watcher.Wait()
			if refused.Load() == 0 || begun.Load() == 0 {
				t.Errorf("%d stays began, %d were refused: the money is too much or too little for this test", begun.Load(), refused.Load())
			}
			records := 0
			for page := (store.Page{Limit: 1000}); ; {
				all, err := w.db.ListXDRs(t.Context(), store.Scope{}, store.XDRFilter{AccountID: w.account.ID}, page)
				w.must(err)
				records += len(all)
				if len(all) < page.Limit {
					break
				}
				page.After = string(all[len(all)-1].ID)
			}
			if int64(records) != begun.Load() {
				t.Errorf("%d records of %d stays", records, begun.Load())
			}
			if audit, err := w.db.Audit(t.Context()); err != nil || len(audit.Wrong) > 0 {
				t.Errorf("%+v, %v", audit.Wrong, err)
			}
			if a := w.state(w.account.ID); a.Reserved != 0 || a.Balance < -a.CreditLimit {
				t.Errorf("balance %s, reserved %s", a.Balance, a.Reserved)
			}
		})
	}
}

// crowd simulates several runs of a node, each of which ends with active calls.
func (w *world) crowd(t *testing.T, node string, begun, refused *atomic.Int64) {
	const lives, callers, stays = 5, 8, 8
	at := began
	for life := range lives {
		run := store.NodeRun{Place: store.Place{Site: "a", Node: node}, Incarnation: int64(life + 1), StartedAt: at}
		w.must(w.db.StartRun(t.Context(), run))
		w.recover(Recover(t.Context(), w.db, node, run.Incarnation, at, NoLiveCalls, hclog.NewNullLogger()))
		service := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
		running, die := context.WithCancel(context.WithoutCancel(t.Context()))
		ended := make(chan error, 1)
		go func() { ended <- service.Run(running) }()
		var all sync.WaitGroup
		for range callers {
			all.Go(func() {
				for range stays {
					p := w.participant()
					p.Ingress, p.Incarnation, p.JoinedAt = run.Place, run.Incarnation, at.Add(time.Duration(rand.IntN(600))*time.Second)
					stay, err := service.AuthorizeStay(t.Context(), p, dialled(w.number), "board")
					if errors.Is(err, store.ErrInsufficientFunds) {
						refused.Add(1)
						continue
					}
					w.must(err)
					begun.Add(1)
					if now, there := goOn(t.Context(), stay, p.JoinedAt); !there || rand.IntN(6) > 0 {
						stay.Settle(now, store.CauseHangup, nil)
					}
				}
			})
		}
		all.Wait()
		at = at.Add(time.Hour)
		w.must(w.db.Heartbeat(t.Context(), node, run.Incarnation, at.Add(-time.Duration(rand.IntN(3600))*time.Second)))
		die()
		w.must(<-ended)
	}
	w.recover(Recover(t.Context(), w.db, node, lives+1, at, NoLiveCalls, hclog.NewNullLogger()))
}

// goOn runs a stay for some time, or until its funds run out.
func goOn(ctx context.Context, s *Stay, joined time.Time) (now time.Time, there bool) {
	end := joined.Add(time.Duration(rand.IntN(900)) * time.Second)
	for now = joined; now.Before(end); now = now.Add(10 * time.Second) {
		for a := s.Tick(ctx, now); a.Kind != Nothing; a = s.Tick(ctx, now) {
			if a.Kind == End {
				return now, false
			}
		}
	}
	return now, true
}
