package billing

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Other nodes settle the stays of a lost node, which frees their money. If it returns after all, it corrects each record once.
func TestLostNode(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 10*money.Unit, money.Unit)
	stay, err := i.join()
	i.must(err)
	i.last(90*time.Second, stay)
	i.must(i.journal.Heartbeat(t.Context(), i.run.Node, i.run.Incarnation, i.clock.Now()))
	i.delivered()
	i.must(i.parts().Rebalance(t.Context()))
	i.flaky.unavailable.Store(true) // the node can no longer reach the store, and is then destroyed
	i.last(5*time.Minute, stay)
	ended := i.clock.Now()
	stay.Settle(ended, store.CauseHangup, nil)
	i.stop()

	call := store.Call{ID: store.NewCallID(), Node: i.run.Place, Direction: "in", StartedAt: micros(began)}
	i.must(i.db.PutCall(t.Context(), call))
	losses := NewLosses(i.db, i.clock, hclog.NewNullLogger())
	isAbandoned := func(silent time.Time) bool {
		abandoned, err := i.db.Watermarks().Abandoned(t.Context(), store.JournalID{Node: i.run.Node}, silent)
		i.must(err)
		return abandoned
	}
	before := isAbandoned(began)
	n, err := losses.Settle(t.Context(), i.run.Node)
	if err != nil || n != 1 {
		t.Fatalf("%d settled, %v", n, err)
	}
	if before || !isAbandoned(began) || isAbandoned(i.clock.Now()) {
		t.Error("the mirror is not told that the journal is abandoned until its node is heard again")
	}
	x := i.xdrs()[0]
	if !x.Provisional || x.Duration != 90*time.Second || x.Amount != money.MustParse("0.06") || x.Cause != store.CauseNodeFailure {
		t.Errorf("%+v", x)
	}
	if a := i.state(i.account.ID); a.Reserved != 0 || a.Balance != 10*money.Unit-x.Amount {
		t.Errorf("balance %s, reserved %s", a.Balance, a.Reserved)
	}
	if n, err := losses.Settle(t.Context(), i.run.Node); err != nil || n != 0 {
		t.Errorf("again: %d settled, %v", n, err)
	}

	if c, _, err := i.db.Call(t.Context(), store.Scope{}, call.ID); err != nil || c.EndedAt.IsZero() {
		t.Errorf("its call goes on: %+v, %v", c, err)
	}
	if parts, err := i.db.CreditParts(t.Context(), i.run.Site); err != nil || len(parts) > 0 {
		t.Errorf("it has kept its part of the offline credit: %v, %v", parts, err)
	}
	i.flaky.unavailable.Store(false) // its disk is found
	i.live()
	i.delivered()
	i.stop()
	x = i.xdrs()[0]
	if c := x.Correction; c.Amount != money.MustParse("0.21") || c.Duration != 390*time.Second || !c.EndedAt.Equal(micros(ended)) || c.Cause != store.CauseHangup {
		t.Errorf("%+v", x)
	}
	if a := i.state(i.account.ID); a.Balance != 10*money.Unit-money.MustParse("0.21") {
		t.Errorf("balance %s", a.Balance)
	}
	if audit, err := i.db.Audit(t.Context()); err != nil || len(audit.Wrong) > 0 {
		t.Errorf("%+v, %v", audit.Wrong, err)
	}
}

// A node that only lacked the database is declared lost. Its calls continue while there is money, and are charged in full.
func TestNodeWasNotLost(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.MustParse("0.30"), 0)
	s, err := w.join()
	w.must(err)
	w.clock.Advance(3 * time.Minute)
	n, err := NewLosses(w.db, w.clock, hclog.NewNullLogger()).Settle(t.Context(), w.run.Node)
	if err != nil || n != 1 {
		t.Fatalf("%d settled, %v", n, err)
	}
	for a := s.Tick(t.Context(), w.clock.Now()); a.Kind != End; a = s.Tick(t.Context(), w.clock.Now()) {
		w.clock.Advance(time.Second)
	}
	x := s.Settle(w.clock.Now(), store.CauseFunds, nil)
	w.settled()
	if a := w.state(w.account.ID); x.Duration != 10*time.Minute || a.Balance != 0 || s.Offline() {
		t.Errorf("%v for %s; %s are left", x.Duration, x.Amount, a.Balance)
	}
	_, err = NewLedger(w.db, w.clock).TopUp(t.Context(), "", w.account.ID, money.Unit, "", "test")
	w.must(err)
	next, err := w.join() // its conference continues too
	w.must(err)
	next.Void(w.clock.Now(), store.CauseRefused)
	w.stop()
	if audit, err := w.db.Audit(t.Context()); err != nil || len(audit.Wrong) > 0 || len(w.xdrs()) != 2 {
		t.Errorf("%+v, %v", audit.Wrong, err)
	}
}

func TestNodeThatLivesSettlesItself(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), money.Unit, money.Unit)
	defer i.stop()
	i.must(i.db.Heartbeat(t.Context(), i.run.Node, i.run.Incarnation, i.clock.Now()))
	losses := NewLosses(i.db, i.clock, hclog.NewNullLogger())
	if _, err := losses.Settle(t.Context(), i.run.Node); !errors.Is(err, ErrAlive) {
		t.Errorf("%v", err)
	}
	if _, err := losses.Settle(t.Context(), "nobody"); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("%v", err)
	}
}
