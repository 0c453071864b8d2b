package billing

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const person, shown = "4989123456", "498955500"

// callWorld returns a world whose account may call, at 0.05 a minute.
func callWorld(t *testing.T, balance money.Amount) *world {
	w := newWorld(t, openSQLite(t), byMinute, balance, 0)
	w.allowCalls()
	return w
}

func (w *world) allowCalls() {
	rate := byMinute
	rate.TariffID, rate.Service, rate.PerMinute = w.account.TariffID, store.ServiceOutgoing, money.MustParse("0.05")
	w.must(w.db.PutRate(w.t.Context(), rate))
	w.limit(store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.To = []string{"49"}
		a.Calls.Price = money.Unit
		a.Calls.AtOnce = 2
		a.Calls.ADay = 100 * money.Unit
	}})
}

func (w *world) limit(e store.AccountEdit) {
	_, err := w.db.EditAccount(w.t.Context(), store.Scope{}, w.account.ID, e)
	w.must(err)
}

// called returns a dial-out participant.
func (w *world) called(number string) store.Participant {
	p := w.participant()
	p.ConferenceID, p.Opened, p.Caller, p.Called, p.JoinedAt = "", nil, number, shown, w.clock.Now().Add(45*time.Second)
	return p
}

// call starts a call that is answered after ten seconds.
func (w *world) call() *Stay {
	w.t.Helper()
	stay, err := w.service.AuthorizeCall(w.t.Context(), w.called(person), w.room.Name, false)
	w.must(err)
	w.clock.Advance(10 * time.Second)
	carriage := &store.Carriage{Carrier: "Example", Currency: "USD",
		Rate: store.Rate{Price: store.Price{PerMinute: 10_000, First: time.Second, Next: time.Second}}}
	stay.Answered(w.t.Context(), w.clock.Now(), carriage)
	return stay
}

// The call costs from its answer on, and the stay in the conference from its beginning. The carrier's charge is
// beside it.
func TestCalledPersonPaysForBoth(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	defer w.stop()
	stay := w.call()
	w.clock.Advance(20 * time.Second)
	in := w.participant()
	in.Caller, in.Called = person, shown
	w.must(stay.Enter(t.Context(), in))
	w.clock.Advance(65 * time.Second)
	x := stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.settled()
	if x.Service != store.ServiceConferencing || x.Duration != 65*time.Second || x.Amount != 2*byMinute.PerMinute || x.Caller != person || x.Cost != 0 {
		t.Errorf("the stay: %+v", x)
	}
	leg, err := w.db.XDR(t.Context(), store.Scope{}, x.Leg.ID)
	if err != nil || leg.Service != store.ServiceOutgoing || leg.Duration != 85*time.Second || leg.Amount != money.MustParse("0.10") || leg.Called != person || leg.Caller != shown ||
		leg.Carrier != "Example" || leg.Cost != money.MustParse("0.0142") || leg.CostCurrency != "USD" {
		t.Errorf("the call: %+v, %v", leg, err)
	}
	if a := w.state(w.account.ID); a.Reserved != 0 || a.Balance != 10*money.Unit-store.TotalOf(x) {
		t.Errorf("%+v", a)
	}
}

// A callee who does not answer or join costs no more than the call.
func TestCalledPersonDoesNotJoin(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	defer w.stop()
	stay := w.call()
	in := w.participant()
	in.Caller, in.Called = person, shown
	w.must(stay.Enter(t.Context(), in))
	stay.Exit(t.Context())
	w.clock.Advance(30 * time.Second)
	if x := stay.Settle(w.clock.Now(), store.CauseNoInput, nil); x.Service != store.ServiceOutgoing || store.TotalOf(x) != money.MustParse("0.05") || x.Leg != nil || x.Called != person {
		t.Errorf("%+v", x)
	}
	ringing, err := w.service.AuthorizeCall(t.Context(), w.called(person), w.room.Name, false)
	w.must(err)
	w.clock.Advance(5 * time.Second)
	if x := ringing.Unanswered(w.clock.Now(), store.CauseBusy); store.TotalOf(x) != 0 || x.Duration != 0 || x.Cause != store.CauseBusy {
		t.Errorf("%+v", x)
	}
	w.settled()
	if a := w.state(w.account.ID); a.Reserved != 0 || a.Balance != 10*money.Unit-money.MustParse("0.05") {
		t.Errorf("%+v", a)
	}
}

// Both charges are paid from one balance: the time is the longest for which they fit together.
func TestBothChargesFitTheBalance(t *testing.T) {
	w := callWorld(t, money.MustParse("0.30")) // 0.05 + 3 × 0.08 = 0.29
	defer w.stop()
	stay := w.call()
	w.clock.Advance(time.Minute)
	w.must(stay.Enter(t.Context(), w.participant()))
	entered := w.clock.Now()
	for a := stay.Tick(t.Context(), w.clock.Now()); a.Kind != End; a = stay.Tick(t.Context(), w.clock.Now()) {
		w.clock.Advance(time.Second)
	}
	lasted := w.clock.Now().Sub(entered)
	x := stay.Settle(w.clock.Now(), store.CauseFunds, nil)
	w.settled()
	if lasted < 3*time.Minute || lasted > 3*time.Minute+time.Second || store.TotalOf(x) != money.MustParse("0.29") {
		t.Errorf("it lasted %v, and cost %s", lasted, store.TotalOf(x))
	}
}

// A node dies while one callee rings and another talks.
func TestCallsOfADeadNode(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	talking := w.call()
	w.clock.Advance(30 * time.Second)
	_, err := w.service.AuthorizeCall(t.Context(), w.called(person), w.room.Name, false)
	w.must(err)
	w.clock.Advance(30 * time.Second)
	w.must(w.db.Heartbeat(t.Context(), w.run.Node, w.run.Incarnation, w.clock.Now()))
	w.flaky.unavailable.Store(true)
	w.stop()
	w.recover(Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
	x, err := w.db.XDR(t.Context(), store.Scope{}, talking.Participant.ID)
	if err != nil || x.Service != store.ServiceOutgoing || x.Amount != money.MustParse("0.05") || x.Duration != time.Minute || x.Cause != store.CauseNodeFailure {
		t.Errorf("%+v, %v", x, err)
	}
	if a := w.state(w.account.ID); a.Reserved != 0 || a.Balance != 10*money.Unit-money.MustParse("0.05") {
		t.Errorf("%+v", a)
	}
}

// Forbidden destinations are refused before they cost anything.
func TestCallsThatAreNotAllowed(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	defer w.stop()
	refused := func(number string, want error) {
		t.Helper()
		if stay, err := w.service.AuthorizeCall(t.Context(), w.called(number), w.room.Name, false); !errors.Is(err, want) {
			t.Errorf("%s: %v, not %v", number, err, want)
			if err == nil {
				stay.Unanswered(w.clock.Now(), store.CauseBusy)
			}
		}
	}
	refused("43123456", ErrNotCallable)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.To = []string{} }})
	refused(person, ErrNotCallable) // no allowed destinations, and the node has no country
	w.limit(store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.To = []string{store.AnyNumber}
		a.Calls.Price = money.MustParse("0.04")
	}})
	refused(person, ErrTooExpensive)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.Price = money.Unit
		a.Calls.ADay = money.MustParse("0.04")
	}})
	refused(person, store.ErrCallsADay)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.ADay = money.Unit }})
	one, two := w.call(), w.call()
	refused(person, store.ErrCallsAtOnce)
	for _, stay := range []*Stay{one, two} {
		stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	}
	w.settled()
	if a := w.state(w.account.ID); a.Reserved != 0 {
		t.Errorf("%+v", a)
	}
}

// Two calls that end together last as long as the balance does for both.
func TestTwoCallsFitTheBalance(t *testing.T) {
	w := callWorld(t, money.MustParse("0.38")) // four minutes of the first, and three of the second, are 0.35
	defer w.stop()
	var calls []*Stay
	for range 2 {
		stay, err := w.service.AuthorizeCall(t.Context(), w.called(person), "two", true)
		w.must(err)
		w.clock.Advance(5 * time.Second)
		stay.Answered(t.Context(), w.clock.Now(), nil)
		calls = append(calls, stay)
	}
	began, over := w.clock.Now(), false
	for !over {
		w.clock.Advance(time.Second)
		for _, c := range calls {
			for a := c.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing; a = c.Tick(t.Context(), w.clock.Now()) {
				over = over || a.Kind == End
			}
		}
	}
	lasted, total := w.clock.Now().Sub(began), money.Amount(0)
	for _, c := range calls {
		total += store.TotalOf(c.Settle(w.clock.Now(), store.CauseFunds, nil))
	}
	w.settled()
	if lasted < 170*time.Second || lasted > 181*time.Second || total != money.MustParse("0.35") {
		t.Errorf("both lasted %v, and cost %s", lasted, total)
	}
	if a := w.state(w.account.ID); a.Reserved != 0 || a.Balance != money.MustParse("0.03") {
		t.Errorf("%+v", a)
	}
}

func TestABlockedPrefixIsNotCalled(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	defer w.stop()
	block := store.Rate{TariffID: w.account.TariffID, Service: store.ServiceOutgoing, Prefix: person[:6], State: store.RateBlocked,
		Price: store.Price{First: time.Second, Next: time.Second}}
	if err := w.db.PutRate(t.Context(), block); err != nil {
		t.Fatal(err)
	}
	_, err := w.service.AuthorizeCall(t.Context(), w.called(person), w.room.Name, false)
	if !errors.Is(err, ErrNotCallable) || !strings.Contains(err.Error(), "blocks calls") {
		t.Error(err)
	}
}
