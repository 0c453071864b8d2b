package billing

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A called number is an access number, or unknown.
func TestAuthorizeNumber(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	defer w.stop()
	read := telephone.Country{}.Read
	for _, called := range []string{w.number.Number, "+" + w.number.Number, "+" + w.number.Number + ";npdi;rn=+12025550100"} {
		if n, err := w.service.AuthorizeNumber(t.Context(), read(called)); err != nil || n.ID != w.number.ID {
			t.Errorf("%+v, %v", n, err)
		}
	}
	for _, called := range []string{"", "+", "4711", "' OR 1=1"} {
		if _, err := w.service.AuthorizeNumber(t.Context(), read(called)); !errors.Is(err, ErrUnknownNumber) {
			t.Errorf("%q: %v", called, err)
		}
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.service.AuthorizeNumber(gone, read(w.number.Number)); err == nil || errors.Is(err, ErrUnknownNumber) {
		t.Errorf("a store that cannot be asked: %v", err)
	}
}

// A rate is for a number, whether the number is listed as the rate writes it or not: the
// longest beginning of either form counts.
func TestRateByEitherFormOfTheNumber(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	defer w.stop()
	for prefix, price := range map[string]money.Amount{"089": 40_000, "49891": 50_000} {
		rate := byMinute
		rate.TariffID, rate.Service, rate.Prefix, rate.PerMinute = w.account.TariffID, store.ServiceConferencing, prefix, price
		w.must(w.db.PutRate(t.Context(), rate))
	}
	for _, c := range []struct {
		listed, called string
		prefix         string
	}{
		{"089123", "4989123", "49891"},
		{"4989123", "4989123", "49891"},
		{"089723", "4989723", "089"},
		{"18665", "18665", ""},
	} {
		p := w.participant()
		p.Called = c.called
		stay, err := w.service.AuthorizeStay(t.Context(), p, Dialled{Number: c.listed}, w.room.Name)
		w.must(err)
		if stay.Participant.Rate.Prefix != c.prefix {
			t.Errorf("listed as %s, called as %s: the rate of %q", c.listed, c.called, stay.Participant.Rate.Prefix)
		}
		stay.Void(w.clock.Now(), store.CauseRefused)
	}
}

// Three stays of 30, 25 and 20 minutes at 0.03 are three records of
// 0.90, 0.75 and 0.60, and the account has paid 2.25.
func TestThreeStays(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	want := []struct {
		minutes time.Duration
		amount  string
	}{{20, "0.60"}, {25, "0.75"}, {30, "0.90"}}
	var stays []*Stay
	for range want {
		s, err := w.join()
		w.must(err)
		if s.MaxDuration() != 5*time.Minute || s.Participant.Currency != "EUR" || s.Participant.Rate.PerMinute != byMinute.PerMinute {
			t.Errorf("%v, %+v", s.MaxDuration(), s.Participant)
		}
		stays = append(stays, s)
	}
	if a := w.state(w.account.ID); a.Reserved != money.MustParse("0.45") {
		t.Errorf("reserved %s", a.Reserved)
	}
	for i, c := range want {
		end := began.Add(c.minutes * time.Minute)
		for w.clock.Now().Before(end) {
			w.clock.Advance(10 * time.Second)
			for _, s := range stays[i:] {
				if a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
					t.Fatalf("told %+v", a)
				}
			}
		}
		x := stays[i].Settle(w.clock.Now(), store.CauseHangup, []byte(`{"mos":4.3}`))
		if x.Amount != money.MustParse(c.amount) {
			t.Errorf("%v minutes cost %s", c.minutes, x.Amount)
		}
	}
	w.stop()
	w.balanced(3)
	for i, x := range w.xdrs() {
		if x.Amount != money.MustParse(want[i].amount) || x.Duration != want[i].minutes*time.Minute || x.Billed != x.Duration ||
			x.RoomName != "board" || x.Cause != store.CauseHangup || !x.EndedAt.Equal(x.StartedAt.Add(x.Duration)) || string(x.Quality) != `{"mos":4.3}` {
			t.Errorf("record %+v", x)
		}
	}
}

// Each refusal has its error, and leaves nothing behind.
func TestRefusals(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 20_000, 0)
	ctx := t.Context()
	if _, err := w.join(); !errors.Is(err, store.ErrInsufficientFunds) {
		t.Errorf("less than the first interval: %v", err)
	}
	foreign := w.number
	foreign.CustomerID = store.NewCustomerID()
	if _, err := w.service.AuthorizeStay(ctx, w.participant(), dialled(foreign), ""); !errors.Is(err, ErrNotAllowed) {
		t.Errorf("another customer's number: %v", err)
	}
	nobody := w.participant()
	nobody.AccountID = store.NewAccountID()
	if _, err := w.service.AuthorizeStay(ctx, nobody, dialled(w.number), ""); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("no account: %v", err)
	}
	w.limit(store.AccountEdit{Blocked: new(true), Settings: func(a *store.Account) {
		a.CreditLimit = 10_000
		a.MaxParticipants = 0
	}})
	if _, err := w.join(); !errors.Is(err, ErrBlocked) {
		t.Errorf("blocked: %v", err)
	}
	w.limit(store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.CreditLimit = 10_000
		a.MaxParticipants = 0
	}})
	own := w.number
	own.CustomerID = w.account.CustomerID
	s, err := w.service.AuthorizeStay(ctx, w.participant(), dialled(own), "")
	if err != nil || s.MaxDuration() != time.Minute {
		t.Fatalf("the first interval on credit, on the customer's own number: %v", err)
	}
	s.Void(w.clock.Now(), store.CauseLimit)
	w.stop()
	w.balanced(1)
}

func TestNoRateIsNotAllowed(t *testing.T) {
	w := newWorld(t, openSQLite(t), store.Rate{Prefix: "1", Price: store.Price{First: time.Second, Next: time.Second}}, money.Unit, 0)
	defer w.stop()
	if _, err := w.join(); !errors.Is(err, ErrNotAllowed) {
		t.Error(err)
	}
}

// The share is as much as there is money for.
func TestFirstShareFitsTheFunds(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100_000, 0) // 3 minutes and a bit
	s, err := w.join()
	w.must(err)
	for a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing; a = s.Tick(t.Context(), w.clock.Now()) {
		t.Errorf("told %+v", a)
	}
	for w.clock.Now().Before(began.Add(90 * time.Second)) {
		w.clock.Advance(10 * time.Second)
		s.Tick(t.Context(), w.clock.Now())
	}
	if s.MaxDuration() != 3*time.Minute {
		t.Errorf("may last %v", s.MaxDuration())
	}
	if _, err := w.join(); !errors.Is(err, store.ErrInsufficientFunds) {
		t.Errorf("a second stay on the same money: %v", err)
	}
	s.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.stop()
	w.balanced(1)
}

// A node that was late to release a stay does not charge for it.
func TestLateReleaseIsNotCharged(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 60_000, 0)
	s, err := w.join()
	w.must(err)
	w.clock.Advance(5 * time.Minute)
	var told []ActionKind
	for a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing; a = s.Tick(t.Context(), w.clock.Now()) {
		told = append(told, a.Kind)
	}
	x := s.Settle(w.clock.Now().Add(20*time.Second), store.CauseFunds, nil)
	if len(told) != 1 || told[0] != End || x.Duration != s.MaxDuration() || x.Amount > 60_000 {
		t.Errorf("told %v, %v for %s", told, x.Duration, x.Amount)
	}
	w.stop()
	w.balanced(1)
	if a := w.state(w.account.ID); a.Balance < 0 {
		t.Errorf("balance %s", a.Balance)
	}
}

// An outage does not end a call; what it cost is charged, and counted.
func TestOfflineAllowance(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 150_000, 0)
	s, err := w.join()
	w.must(err)
	w.flaky.unavailable.Store(true)
	for w.clock.Now().Before(began.Add(7 * time.Minute)) {
		w.clock.Advance(5 * time.Second)
		if a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
			t.Fatalf("told %+v", a)
		}
	}
	if w.service.Stats().Offline != 1 {
		t.Errorf("%+v", w.service.Stats())
	}
	x := s.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.flaky.unavailable.Store(false)
	w.stop()
	w.balanced(1)
	if a := w.state(w.account.ID); x.Amount != 210_000 || a.Balance != -60_000 {
		t.Errorf("cost %s, balance %s", x.Amount, a.Balance)
	}
}

// A clock that was set back makes no negative stay.
func TestClockSetBack(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	s, err := w.join()
	w.must(err)
	if x := s.Settle(began.Add(-time.Hour), store.CauseHangup, nil); x.Duration != 0 || x.Amount != 30_000 || x.EndedAt.Before(x.StartedAt) {
		t.Errorf("%+v", x)
	}
	w.stop()
	w.balanced(1)
}

// A stay whose beginning was recorded and the answer lost keeps no money, and has no record: its
// caller was refused.
func TestLostBeginningIsVoided(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	w.flaky.deaf.Store(true)
	if _, err := w.join(); !errors.Is(err, errUnavailable) {
		t.Fatal(err)
	}
	w.flaky.deaf.Store(false)
	w.flaky.unavailable.Store(true) // and one that was never recorded
	if _, err := w.join(); !errors.Is(err, errUnavailable) {
		t.Fatal(err)
	}
	w.flaky.unavailable.Store(false)
	w.settled()
	w.stop()
	w.balanced(0)
	if s := w.service.Stats(); s.GivenUp != 0 {
		t.Errorf("%+v", s)
	}
}

// Entries that people make, and what is wrong with some.
func TestLedger(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	defer w.stop()
	l := NewLedger(w.db, w.clock)
	ctx := t.Context()
	id := store.NewEntryID()
	for range 2 {
		if e, err := l.TopUp(ctx, id, w.account.ID, 5*money.Unit, "cash", "ann"); err != nil || e.Balance != 6*money.Unit {
			t.Errorf("%+v, %v", e, err)
		}
	}
	if e, err := l.Adjust(ctx, "", w.account.ID, -2*money.Unit, "typed wrong", "ann"); err != nil || e.Balance != 4*money.Unit {
		t.Errorf("%+v, %v", e, err)
	}
	for i, err := range []error{
		second(l.TopUp(ctx, "", w.account.ID, 0, "", "ann")), second(l.TopUp(ctx, "", w.account.ID, -1, "", "ann")),
		second(l.TopUp(ctx, "", w.account.ID, 1, "", " ")), second(l.Adjust(ctx, "", w.account.ID, 1, "", "ann")),
		second(l.Adjust(ctx, "", w.account.ID, 0, "x", "ann")),
	} {
		if !errors.Is(err, ErrEntry) {
			t.Errorf("%d: %v", i, err)
		}
	}
	if e, err := l.Refund(ctx, "", w.account.ID, money.Unit, "contract ended", "ann"); err != nil || e.Balance != 3*money.Unit || e.Kind != store.EntryRefund {
		t.Errorf("%+v, %v", e, err)
	}
	if _, err := l.Refund(ctx, "", w.account.ID, -money.Unit, "", "ann"); !errors.Is(err, ErrEntry) {
		t.Errorf("a refund below zero: %v", err)
	}
}

func second[A any](_ A, err error) error { return err }

// The heart beats while the node lives, over failures, and then records the end.
func TestHeartbeater(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	defer w.stop()
	h := NewHeartbeater(w.flaky, w.run, 5*time.Second, w.clock, hclog.NewNullLogger())
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- h.Run(ctx) }()
	if err := w.clock.BlockUntilContext(ctx, 2); err != nil { // the heart, and the settler
		t.Fatal(err)
	}
	if _, err := w.join(); err != nil {
		t.Fatal(err)
	}
	for i := range 4 {
		w.flaky.unavailable.Store(i == 1)
		w.clock.Advance(5 * time.Second)
		want := began.Add(time.Duration(i+1) * 5 * time.Second)
		for i != 1 && !w.lastSeen().Equal(want) {
			select {
			case err := <-done:
				t.Fatal(err)
			case <-t.Context().Done():
				t.Fatal("no heartbeat")
			default:
			}
		}
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// lastSeen is the last heartbeat of the present run, as a later one would see it.
func (w *world) lastSeen() time.Time {
	stays, err := w.db.OpenStaysOfDeadRuns(context.Background(), w.run.Node, w.run.Incarnation+1)
	w.must(err)
	if len(stays) != 1 {
		w.t.Fatalf("%d open stays", len(stays))
	}
	return stays[0].LastSeen
}

// An account that pays for incoming calls has two records for each caller: the
// stay, and the call from its answer on. Both together stay within the money.
func TestTheVoiceCallIsChargedApart(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 200_000, 0)
	w.must(w.db.PutRate(t.Context(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceIncoming,
		Price: store.Price{PerMinute: 20_000, First: time.Minute, Next: time.Minute}}))
	p := w.participant()
	p.Leg.Since = began.Add(-20 * time.Second)
	s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), "board")
	w.must(err)
	var warned []time.Duration
	for a := (Action{}); a.Kind != End; w.clock.Advance(time.Second) {
		if a = s.Tick(t.Context(), w.clock.Now()); a.Kind == Warn {
			warned = append(warned, a.Left)
		}
	}
	// 0.20 is for 4 minutes of the stay, 0.12, and 4 minutes of the call, 0.08, which began 20 s before.
	x := s.Settle(w.clock.Now(), store.CauseFunds, []byte(`{"mos":4.3}`))
	if want := 3*time.Minute + 40*time.Second; x.Duration != want || len(warned) != 2 || store.TotalOf(x) != 200_000 {
		t.Errorf("%v for %s, warned at %v; want %v", x.Duration, store.TotalOf(x), warned, want)
	}
	w.stop()
	w.balanced(2)
	records := w.xdrs()
	call := records[slices.IndexFunc(records, func(x store.XDR) bool { return x.Service == store.ServiceIncoming })]
	if call.ID == p.ID || call.CallID != p.CallID || call.Duration != 4*time.Minute || call.Amount != 80_000 || !call.StartedAt.Equal(p.Leg.Since) ||
		!call.EndedAt.Equal(x.EndedAt) || call.Rate.PerMinute != 20_000 || call.Quality != nil {
		t.Errorf("the voice call's record: %+v", call)
	}
	if a := w.state(w.account.ID); a.Balance != 0 || a.Reserved != 0 {
		t.Errorf("balance %s, reserved %s", a.Balance, a.Reserved)
	}
}

// The limit of an account holds for the callers of all nodes.
func TestAccountFull(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 10*money.Unit, 0)
	defer w.stop()
	w.limit(store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.CreditLimit = 0
		a.MaxParticipants = 1
	}})
	w.must(w.db.Heartbeat(t.Context(), w.run.Node, w.run.Incarnation, time.Now())) // a node that is silent does not count
	stay, err := w.join()
	w.must(err)
	if _, err := w.join(); !errors.Is(err, store.ErrAccountFull) {
		t.Errorf("one too many: %v", err)
	}
	stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.settled()
	stay, err = w.join()
	w.must(err)
	stay.Settle(w.clock.Now(), store.CauseHangup, nil)
}
