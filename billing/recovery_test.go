package billing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// dies is a store that fails after a number of settlements, as if the node had crashed.
type dies struct {
	RunStore
	after int
}

func (d *dies) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	d.after--
	if d.after < 0 {
		return false, errUnavailable
	}
	return d.RunStore.SettleStay(ctx, x)
}

func (d *dies) CloseConferencesOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error) {
	if d.after < 0 {
		return 0, errUnavailable
	}
	return d.RunStore.CloseConferencesOfDeadRuns(ctx, node, incarnation)
}

// A dead node's stays are settled at its last heartbeat. The next recovery completes an interrupted one; a further one does nothing.
func TestRecovery(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 10*money.Unit, 0)
	ctx := t.Context()
	for range 3 {
		_, err := w.join()
		w.must(err)
	}
	w.clock.Advance(90 * time.Second)
	w.must(w.db.Heartbeat(ctx, w.run.Node, w.run.Incarnation, w.clock.Now()))
	late, err := w.join() // it began after the last heartbeat
	w.must(err)
	call := store.Call{ID: store.NewCallID(), SIPCallID: "x@y", Direction: "in", Node: w.run.Place, StartedAt: began}
	w.must(w.db.PutCall(ctx, call))
	w.flaky.unavailable.Store(true)
	w.stop() // dead
	next, now := w.run.Incarnation+int64(time.Hour/time.Microsecond), began.Add(time.Hour)
	logger := hclog.NewNullLogger()
	if _, err := Recover(ctx, &dies{w.db, 2}, w.run.Node, next, now, NoLiveCalls, logger); !errors.Is(err, errUnavailable) {
		t.Errorf("a recovery that died: %v", err)
	}
	if n := len(w.xdrs()); n != 2 {
		t.Errorf("%d settled before it died", n)
	}
	for range 2 {
		w.recover(Recover(ctx, w.db, w.run.Node, next, now, NoLiveCalls, logger))
		w.balanced(4)
	}
	for _, x := range w.xdrs() {
		want, amount := began.Add(90*time.Second), money.Amount(60_000)
		if x.ID == late.Participant.ID {
			amount = 0 // there is no evidence that it took place
		}
		if !x.EndedAt.Equal(want) || x.Amount != amount || x.Cause != store.CauseNodeFailure || x.RoomName != "board" {
			t.Errorf("%+v", x)
		}
	}
	if c, err := w.db.Conference(ctx, store.Scope{}, w.conf.ID); err != nil || !c.EndedAt.Equal(began.Add(90*time.Second)) {
		t.Errorf("%+v, %v", c, err)
	}
	if c, _, err := w.db.Call(ctx, store.Scope{}, call.ID); err != nil || c.EndedAt.IsZero() {
		t.Errorf("%+v, %v", c, err)
	}
}

// Whatever the price is, and however long the node lived on, a stay that it left
// open costs no more than it had reserved.
func TestRecoveryNeverOverspends(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		free := store.FreeTime{Waited: time.Duration(rapid.IntRange(-1, 7200).Draw(t, "waited")) * time.Second}
		d := store.DeadStay{Participant: store.Participant{JoinedAt: began, FreeTime: free, Rate: store.Rate{Price: drawPrice(t)}},
			LastSeen: began.Add(time.Duration(rapid.Int64Range(0, int64(3*time.Hour)).Draw(t, "lived"))),
			Reserved: money.Amount(rapid.Int64Range(0, 50_000_000).Draw(t, "reserved"))}
		if x := ProvisionalRecord(d, "", began, hclog.NewNullLogger()); x.Amount > d.Reserved || x.EndedAt.After(d.LastSeen) {
			t.Fatalf("%s for %v, with %s reserved", x.Amount, x.Duration, d.Reserved)
		}
	})
}

// nameless is a store that has lost its conferences.
type nameless struct{ RunStore }

func (nameless) Conference(context.Context, store.Scope, store.ConferenceID) (store.Conference, error) {
	return store.Conference{}, fmt.Errorf("conference: %w", store.ErrNotFound)
}

func TestRecoveryWithoutItsConference(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	_, err := w.join()
	w.must(err)
	w.flaky.unavailable.Store(true)
	w.stop()
	w.recover(Recover(t.Context(), nameless{w.db}, w.run.Node, w.run.Incarnation+1, began, NoLiveCalls, hclog.NewNullLogger()))
	w.balanced(1)
}

// machine starts and ends stays while the store and the node fail.
type machine struct {
	*world
	open    []*Stay
	begun   int
	entries money.Amount // manual entries
}

// For any order of stays, outages, lost responses and crashes: each stay has one record, the balance is the sum of the entries and within
// the credit limit, and nothing stays reserved.
func TestStaysWithCrashes(t *testing.T) {
	db := openSQLite(t)
	rapid.Check(t, func(t *rapid.T) {
		rate := store.Rate{Price: drawPrice(t)}
		m := &machine{world: newWorld(t, db, rate, money.Amount(rapid.Int64Range(0, 20_000_000).Draw(t, "balance")),
			money.Amount(rapid.Int64Range(0, 5_000_000).Draw(t, "credit")))}
		m.service.policy.Offline = 0 // what is promised is then a hard limit
		actions := []func(*rapid.T){m.begin, m.begin, m.begin, m.pass, m.pass, m.pass, m.end, m.topUp, m.outage, m.lostAnswers, m.crash}
		for range rapid.IntRange(1, 25).Draw(t, "steps") {
			actions[rapid.IntRange(0, len(actions)-1).Draw(t, "action")](t)
			m.solvent()
		}
		for len(m.open) > 0 {
			m.settle(0, store.CauseShutdown)
		}
		m.stop()
		a := m.account
		m.account.Balance += m.entries
		m.balanced(m.begun)
		m.account = a
	})
}

func (m *machine) solvent() {
	m.t.Helper()
	a := m.state(m.account.ID)
	if a.Balance < -a.CreditLimit || a.Reserved < 0 || a.Funds() < 0 {
		m.t.Fatalf("balance %s, credit %s, reserved %s", a.Balance, a.CreditLimit, a.Reserved)
	}
}

func (m *machine) begin(*rapid.T) {
	s, err := m.join()
	switch {
	case err == nil:
		m.open = append(m.open, s)
		m.begun++
	case !errors.Is(err, store.ErrInsufficientFunds):
		m.t.Fatal(err)
	}
}

// pass advances the time, from one deadline to the next.
func (m *machine) pass(t *rapid.T) {
	m.until(t, time.Duration(rapid.IntRange(1, 900).Draw(t, "seconds"))*time.Second)
}

func (m *machine) until(t *rapid.T, d time.Duration) {
	for until := m.clock.Now().Add(d); m.clock.Now().Before(until); {
		next := until
		for _, s := range m.open {
			if at := s.Deadline(); at.Before(next) {
				next = at
			}
		}
		m.clock.Advance(max(next.Sub(m.clock.Now()), 0))
		m.tick()
	}
	if !m.flaky.unavailable.Load() {
		// Shares may run out during the wait, and no heartbeat may cover a time at which an ended stay was unsettled.
		for m.settled(); ; m.settled() {
			m.tick()
			if m.service.Unsettled() == 0 {
				break
			}
		}
		m.must(m.db.Heartbeat(context.Background(), m.run.Node, m.run.Incarnation, m.clock.Now()))
	}
}

// tick does what is due, at once: nobody is late.
func (m *machine) tick() {
	for i := 0; i < len(m.open); i++ {
		for a := m.open[i].Tick(context.Background(), m.clock.Now()); a.Kind != Nothing; a = m.open[i].Tick(context.Background(), m.clock.Now()) {
			if a.Kind == End {
				m.settle(i, store.CauseFunds)
				i--
				break
			}
		}
	}
}

func (m *machine) settle(i int, cause store.ReleaseCause) {
	x := m.open[i].Settle(m.clock.Now(), cause, nil)
	if x.Amount > m.open[i].meter.Reserved() {
		m.t.Fatalf("cost %s with %s reserved", x.Amount, m.open[i].meter.Reserved())
	}
	m.open = slices.Delete(m.open, i, i+1)
}

func (m *machine) end(t *rapid.T) {
	if len(m.open) > 0 {
		m.settle(rapid.IntRange(0, len(m.open)-1).Draw(t, "who"), store.CauseHangup)
	}
}

func (m *machine) topUp(t *rapid.T) {
	amount := money.Amount(rapid.Int64Range(1, 5_000_000).Draw(t, "amount"))
	if _, err := NewLedger(m.db, m.clock).TopUp(context.Background(), "", m.account.ID, amount, "", "test"); err != nil {
		m.t.Fatal(err)
	}
	m.entries += amount
}

// outage advances time and ends stays while the store is unavailable.
func (m *machine) outage(t *rapid.T) {
	m.flaky.unavailable.Store(true)
	m.until(t, time.Duration(rapid.IntRange(1, 300).Draw(t, "outage"))*time.Second)
	m.end(t)
	if rapid.Bool().Draw(t, "dies in it") {
		m.crash(t)
		return
	}
	m.flaky.unavailable.Store(false)
}

// lostAnswers begins and ends stays while responses are lost.
func (m *machine) lostAnswers(t *rapid.T) {
	m.flaky.deaf.Store(true)
	if _, err := m.join(); err == nil {
		m.t.Fatal("an answer was not lost")
	}
	m.end(t)
	m.flaky.deaf.Store(false)
	m.settled()
}

// crash: the process is gone, and started again.
func (m *machine) crash(*rapid.T) {
	m.flaky.unavailable.Store(true)
	m.stop()
	m.open = nil
	m.clock.Advance(time.Minute)
	m.start(m.clock.Now())
	m.service.policy.Offline = 0
	if a := m.state(m.account.ID); a.Reserved != 0 {
		m.t.Fatalf("%s reserved after recovery", a.Reserved)
	}
}

// 64 calls at once on an account that pays for ten first minutes, on a database
// where they do run at once: ten are let in.
func TestParallelStays(t *testing.T) {
	w := newWorld(t, openDB(t, postgres.Start(t)), byMinute, 315_000, 0)
	w.service.policy.Share = time.Minute
	var all sync.WaitGroup
	stays := make(chan *Stay, 64)
	for range 64 {
		all.Go(func() {
			s, err := w.join()
			for !store.Answered(err) { // a busy machine takes long to connect so many
				s, err = w.join()
			}
			switch {
			case err == nil:
				stays <- s
			case !errors.Is(err, store.ErrInsufficientFunds):
				t.Error(err)
			}
		})
	}
	all.Wait()
	if len(stays) != 10 {
		t.Errorf("%d let in", len(stays))
	}
	if audit, err := w.db.Audit(t.Context()); err != nil || len(audit.Wrong) != 0 {
		t.Errorf("with stays open: %+v, %v", audit.Wrong, err)
	}
	n := len(stays)
	w.clock.Advance(time.Minute)
	for range n {
		all.Go(func() {
			s := <-stays
			for a := s.Tick(t.Context(), w.clock.Now()); a.Kind == Warn; a = s.Tick(t.Context(), w.clock.Now()) {
			}
			s.Settle(w.clock.Now(), store.CauseFunds, nil)
		})
	}
	all.Wait()
	w.stop()
	w.balanced(n)
	if a := w.state(w.account.ID); a.Balance != 15_000 {
		t.Errorf("balance %s", a.Balance)
	}
}

func TestACrashedStayIsTimedByTheMonotonicClock(t *testing.T) {
	joined := time.Date(2027, 1, 1, 9, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		heartbeat         time.Time
		began, beat, want time.Duration
	}{
		"the clock was set":                 {joined.Add(time.Hour), 100 * time.Second, 130 * time.Second, 30 * time.Second},
		"it began at an old run":            {joined, -5 * time.Second, time.Second, 6 * time.Second},
		"it has no steady time":             {joined.Add(time.Hour), 0, 130 * time.Second, time.Hour},
		"it began after the last heartbeat": {heartbeat: joined.Add(-time.Second)},
		"its run is unknown":                {},
	} {
		d := store.DeadStay{Participant: store.Participant{JoinedAt: joined, Steady: c.began}, LastSeen: c.heartbeat, Steady: c.beat}
		d.Participant.Rate.First, d.Participant.Rate.Next = time.Second, time.Second
		if x := ProvisionalRecord(d, "", joined, hclog.NewNullLogger()); !x.StartedAt.Equal(joined) || x.EndedAt.Sub(joined) != c.want {
			t.Errorf("%s: from %v to %v, want %v", name, x.StartedAt, x.EndedAt, c.want)
		}
	}
}
