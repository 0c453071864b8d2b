package billing

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// waiting returns a world with a guest waiting in a closed room. free makes waiting free of charge.
func waiting(t *testing.T, rate store.Rate, balance money.Amount, free bool) (*world, *Stay) {
	t.Helper()
	w := newWorld(t, openSQLite(t), rate, balance, 0)
	_, err := w.db.SetFreeWaiting(t.Context(), w.account.TariffID, free)
	w.must(err)
	p := w.participant()
	p.Waited = store.StillWaits
	s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), w.room.Name)
	w.must(err)
	return w, s
}

// pass advances time, and returns the meter's last action and its time.
func pass(t *testing.T, w *world, s *Stay, d time.Duration) (ActionKind, time.Duration) {
	t.Helper()
	for began, end := w.clock.Now(), w.clock.Now().Add(d); w.clock.Now().Before(end); {
		w.clock.Advance(time.Second)
		for a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing; a = s.Tick(t.Context(), w.clock.Now()) {
			if a.Kind == End {
				return End, w.clock.Now().Sub(began)
			}
		}
	}
	return Nothing, d
}

func TestWaitingIsFree(t *testing.T) {
	dear := byMinute
	dear.Connect, dear.Least = 100_000, 200_000
	for name, c := range map[string]struct {
		rate           store.Rate
		charged        bool          // the tariff charges for waiting
		waits, talks   time.Duration // talks 0: the moderator never comes
		waited, billed time.Duration
		costs          money.Amount
	}{
		"until the moderator comes":  {byMinute, false, 95400 * time.Millisecond, 5 * time.Minute, 96 * time.Second, 5 * time.Minute, 150_000},
		"longer than a share":        {byMinute, false, 3 * time.Hour, 61 * time.Second, 3 * time.Hour, 2 * time.Minute, 60_000},
		"it has only waited":         {dear, false, 20 * time.Minute, 0, 20 * time.Minute, 0, 0},
		"the moderator is there":     {byMinute, false, 0, 60 * time.Second, time.Second, time.Minute, 30_000},
		"unless the tariff charges":  {byMinute, true, 5 * time.Minute, 5 * time.Minute, 0, 10 * time.Minute, 300_000},
		"charged, and only waited":   {dear, true, 20 * time.Minute, 0, 0, 20 * time.Minute, 700_000},
		"connect fee when it begins": {dear, false, 20 * time.Minute, time.Minute, 20 * time.Minute, time.Minute, 200_000},
	} {
		t.Run(name, func(t *testing.T) {
			w, s := waiting(t, c.rate, 10*money.Unit, !c.charged)
			w.clock.Advance(c.waits % time.Second)
			pass(t, w, s, c.waits.Truncate(time.Second))
			if c.talks > 0 {
				w.must(s.Opens(t.Context(), w.clock.Now()))
				w.must(s.Opens(t.Context(), w.clock.Now().Add(time.Minute))) // repeated
				pass(t, w, s, c.talks)
			}
			x := s.Settle(w.clock.Now(), store.CauseHangup, nil)
			w.stop()
			w.balanced(1)
			if got := w.xdrs()[0]; got.Waited != c.waited || got.Billed != c.billed || got.Amount != c.costs || got.Duration != (c.waits+c.talks).Truncate(time.Second) || got.Waited != x.Waited {
				t.Errorf("waited %v, billed %v of %v, costs %s", got.Waited, got.Billed, got.Duration, got.Amount)
			}
		})
	}
}

// However long it has waited, a participant can stay for as long as the balance lasts.
func TestWaitingUsesNoMoney(t *testing.T) {
	w, s := waiting(t, byMinute, 210_000, true) // seven minutes
	if kind, _ := pass(t, w, s, time.Hour); kind != Nothing {
		t.Fatalf("told %v", kind)
	}
	w.must(s.Opens(t.Context(), w.clock.Now()))
	if kind, after := pass(t, w, s, time.Hour); kind != End || after != 7*time.Minute {
		t.Errorf("%v after %v", kind, after)
	}
	s.Settle(w.clock.Now(), store.CauseFunds, nil)
	w.stop()
	w.balanced(1)
	if got := w.state(w.account.ID); got.Balance != 0 {
		t.Errorf("%s is left", got.Balance)
	}
}

// The price has become unaffordable when the moderator arrives. The waiting guest pays nothing.
func TestWaitedForNothing(t *testing.T) {
	rate := byMinute
	rate.Periods = []store.Period{{When: week.Span{Days: week.All, From: began.Hour()*60 + began.Minute() + 10, To: 24 * 60}, PerMinute: money.Unit}}
	w, s := waiting(t, rate, 90_000, true)
	pass(t, w, s, 15*time.Minute)
	if err := s.Opens(t.Context(), w.clock.Now()); !errors.Is(err, store.ErrInsufficientFunds) {
		t.Errorf("opens: %v", err)
	}
	s.Settle(w.clock.Now(), store.CauseFunds, nil)
	w.stop()
	w.balanced(1)
	if x := w.xdrs()[0]; x.Amount != 0 || x.Waited != 15*time.Minute {
		t.Errorf("%+v", x)
	}
}

// After a crash the next run charges the reported time, but no waiting.
func TestWaitingBeforeACrash(t *testing.T) {
	for name, opens := range map[string]bool{"waits": false, "in": true} {
		t.Run(name, func(t *testing.T) {
			w, s := waiting(t, byMinute, money.Unit, true)
			pass(t, w, s, 100*time.Second)
			if opens {
				w.must(s.Opens(t.Context(), w.clock.Now()))
			}
			pass(t, w, s, 2*time.Minute)
			w.must(w.db.Heartbeat(t.Context(), w.run.Node, w.run.Incarnation, w.clock.Now()))
			w.stop()
			w.start(w.clock.Now().Add(time.Hour))
			w.stop()
			w.balanced(1)
			x := w.xdrs()[0]
			if want := map[bool]money.Amount{true: 60_000}[opens]; x.Amount != want || x.Duration != 220*time.Second || opens && x.Waited != 100*time.Second {
				t.Errorf("costs %s for %v, waited %v", x.Amount, x.Duration, x.Waited)
			}
		})
	}
}

// The call fails over while the guest waits, and again while it talks.
func TestWaitingIsTakenOver(t *testing.T) {
	w, s := waiting(t, byMinute, money.Unit, true)
	takeOver := func() {
		text, err := json.Marshal(s.State(w.clock.Now()))
		w.must(err)
		var state StayState
		w.must(json.Unmarshal(text, &state))
		s, err = NewService(w.flaky, DefaultPolicy(), w.clock, hclog.NewNullLogger()).Resume(t.Context(), state, w.clock.Now(), store.Place{Site: "a", Node: "other"}, 77)
		w.must(err)
		s.service = w.service // which settles
	}
	pass(t, w, s, 10*time.Minute)
	takeOver()
	pass(t, w, s, 10*time.Minute)
	w.must(s.Opens(t.Context(), w.clock.Now()))
	pass(t, w, s, 90*time.Second)
	takeOver()
	pass(t, w, s, 80*time.Second)
	s.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.stop()
	w.balanced(1)
	if x := w.xdrs()[0]; x.Amount != 90_000 || x.Waited != 20*time.Minute {
		t.Errorf("costs %s, waited %v of %v", x.Amount, x.Waited, x.Duration)
	}
}

// The voice call is charged throughout, from the same funds. The guest is released while waiting if they run out, or else stays while they
// cover both.
func TestWaitingByAPaidCall(t *testing.T) {
	for name, c := range map[string]struct {
		balance   money.Amount
		waits     time.Duration
		talks     time.Duration // 0: it is released while it waits
		leg, stay money.Amount
	}{
		"released while it waits": {100_000, 10 * time.Minute, 0, 100_000, 0},
		"money for both":          {200_000, 5 * time.Minute, 3 * time.Minute, 80_000, 90_000},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openSQLite(t), byMinute, c.balance, 0)
			_, err := w.db.SetFreeWaiting(t.Context(), w.account.TariffID, true)
			w.must(err)
			calls := byMinute
			calls.TariffID, calls.Service, calls.PerMinute = w.account.TariffID, store.ServiceIncoming, 10_000
			w.must(w.db.PutRate(t.Context(), calls))
			p := w.participant()
			p.Waited, p.Leg.Since = store.StillWaits, p.JoinedAt
			s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), w.room.Name)
			w.must(err)
			kind, after := pass(t, w, s, c.waits+time.Hour*time.Duration(map[bool]int{true: 1}[c.talks == 0]))
			if c.talks > 0 {
				w.must(s.Opens(t.Context(), w.clock.Now()))
				kind, after = pass(t, w, s, time.Hour)
			}
			if want := map[bool]time.Duration{true: c.waits, false: c.talks}[c.talks == 0]; kind != End || after != want {
				t.Errorf("%v after %v, not %v", kind, after, want)
			}
			x := s.Settle(w.clock.Now(), store.CauseFunds, nil)
			w.stop()
			if x.Amount != c.stay || x.Leg.Amount != c.leg || x.Leg.Waited != 0 {
				t.Errorf("the stay costs %s, the call %s", x.Amount, x.Leg.Amount)
			}
			w.balanced(2)
		})
	}
}
