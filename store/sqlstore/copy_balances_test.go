package sqlstore

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Whatever moves money, the copy has it after the next reading of balances.
func TestCopyFollowsMoney(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		seed := rand.Uint64()
		rng := rand.New(rand.NewPCG(seed, 0))
		t.Logf("seed %d", seed)
		c, ctx := newCopying(t, dsn), t.Context()
		worlds := []*world{c.world, newWorld(t, c.s), newWorld(t, c.s)}
		c.must(c.copier.All(ctx, time.Now()))
		var open, guessed []store.Participant
		take := func(from *[]store.Participant) (p store.Participant, ok bool) {
			if len(*from) == 0 {
				return p, false
			}
			p, *from = (*from)[0], (*from)[1:]
			return p, true
		}
		moves := map[string]func(w *world){
			"begin": func(w *world) {
				p := w.newStay()
				c.must(c.s.BeginStay(ctx, p, money.Unit))
				open = append(open, p)
			},
			"extend": func(*world) {
				if len(open) > 0 {
					c.must(c.s.ExtendReservation(ctx, open[0].ID, 5*money.Unit))
				}
			},
			"promise": func(w *world) {
				p := w.newStay()
				c.must(c.s.RecordStay(ctx, p, 2*money.Unit))
				open = append(open, p)
			},
			"settle": func(*world) {
				if p, ok := take(&open); ok {
					c.must(yes(c.s.SettleStay(ctx, settlement(p))))
				}
			},
			"guess": func(*world) {
				if p, ok := take(&open); ok {
					x := settlement(p)
					x.Provisional = true
					c.must(yes(c.s.SettleStay(ctx, x)))
					guessed = append(guessed, p)
				}
			},
			"correct": func(*world) {
				if p, ok := take(&guessed); ok {
					x := settlement(p)
					x.Amount = 3 * money.Unit
					c.must(yes(c.s.SettleStay(ctx, x)))
				}
			},
			"deliver": func(w *world) {
				p := w.newStay()
				c.must(c.s.Deliver(ctx, store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: money.Unit}}, Ends: []store.XDR{settlement(p)}}))
			},
			"top up": func(w *world) { // with an id that the client has made
				_, err := c.s.PostEntry(ctx, store.LedgerEntry{ID: store.EntryID("0" + uuid.NewString()[1:]), AccountID: w.account.ID, At: time.Now(), Kind: store.EntryTopUp, Amount: money.Unit, Author: "ann"})
				c.must(err)
			},
		}
		var names []string
		for name := range moves {
			names = append(names, name)
		}
		for range 60 {
			var what []string
			for range 1 + rng.IntN(3) {
				name := names[rng.IntN(len(names))]
				moves[name](worlds[rng.IntN(len(worlds))])
				what = append(what, name)
			}
			c.balances()
			c.same(fmt.Sprint("after ", what))
		}
	})
}

// The end of a stay is found however long its transaction waited. An account that has had neither
// stays nor entries is not read.
func TestCopyReadsAccountsWhoseMoneyMoves(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c, ctx := newCopying(t, dsn), t.Context()
		idle := newWorld(t, c.s)
		p := c.newStay()
		c.must(c.s.BeginStay(ctx, p, money.Unit))
		exec := func(statement string, args ...any) {
			t.Helper()
			_, err := c.s.write.ExecContext(ctx, statement, args...)
			c.must(err)
		}
		// All entries are of an hour ago.
		old := func() { exec("UPDATE ledger_entry SET id = $1 || substr(id, 14)", idsFrom(time.Now().Add(-time.Hour))) }
		old()
		c.must(c.copier.All(ctx, time.Now()))
		c.must(yes(c.s.SettleStay(ctx, settlement(p))))
		old()
		exec("UPDATE account SET balance = 7 WHERE id = $1", string(idle.account.ID))
		c.balances()
		for account, want := range map[store.AccountID]money.Amount{c.account.ID: c.account.Balance - money.Unit, idle.account.ID: idle.account.Balance} {
			if a, err := c.copy.Account(ctx, store.Scope{}, account); err != nil || a.Balance != want || a.Reserved != 0 {
				t.Errorf("%+v, %v; want the balance %v", a, err, want)
			}
		}
	})
}

// The copy has no stays, and still knows how much of the daily limit is taken.
func TestCopyHasCallSpending(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		c, ctx := newCopying(t, dsn), t.Context()
		begin := func() store.AccountID {
			p := c.world.newStay()
			p.CalledOut, p.Rate.Service = true, store.ServiceOutgoing
			c.must(c.s.BeginCall(ctx, p, money.Unit, store.SafeCallLimits()))
			return p.AccountID
		}
		account := begin()
		c.must(c.copier.All(ctx, time.Now()))
		if spent, err := c.copier.to.CallSpending(ctx, account); err != nil || spent != money.Unit {
			t.Errorf("after a full copy: %s, %v", spent, err)
		}
		begin()
		c.must(c.copier.Balances(ctx, time.Now(), time.Now()))
		if spent, err := c.copier.to.CallSpending(ctx, account); err != nil || spent != 2*money.Unit {
			t.Errorf("after a copy of balances: %s, %v", spent, err)
		}
	})
}
