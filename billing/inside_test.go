package billing

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A call to an own number costs its outgoing rate, if there is one. All limits apply but the allowed destinations.
func TestCallsInside(t *testing.T) {
	const priced, unpriced, blocked, room = "4312345", "3312345", "4390012", "room Weekly"
	w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
	defer w.stop()
	rate := byMinute
	rate.TariffID, rate.Service, rate.Prefix, rate.PerMinute = w.account.TariffID, store.ServiceOutgoing, "43", money.MustParse("0.05")
	w.must(w.db.PutRate(t.Context(), rate))
	rate.Prefix, rate.State, rate.Price = "43900", store.RateBlocked, free()
	w.must(w.db.PutRate(t.Context(), rate))
	usual := store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.Calls.To = []string{"49"}
		a.Calls.Price = money.Unit
		a.Calls.AtOnce = 1
		a.Calls.ADay = money.Unit
	}}

	call := func(target string, edit store.AccountEdit, want error, cost string) {
		t.Helper()
		w.limit(usual)
		w.limit(edit)
		early := w.service.MayCallInside(t.Context(), w.state(w.account.ID), target, AsOutgoing)
		known := want == ErrBlocked || want == ErrTooExpensive || want == ErrNotCallable
		if known && !errors.Is(early, want) || !known && early != nil {
			t.Errorf("%s, before dialling: %v", target, early)
		}
		stay, err := w.service.AuthorizeInside(t.Context(), w.called(target), w.room.Name, true, AsOutgoing)
		if !errors.Is(err, want) {
			t.Fatalf("%s: %v, want %v", target, err, want)
		}
		if err != nil {
			return
		}
		stay.Answered(t.Context(), w.clock.Now(), nil)
		w.clock.Advance(10 * time.Second)
		stay.Settle(w.clock.Now(), store.CauseHangup, nil)
		w.settled()
		x, err := w.db.XDR(t.Context(), store.Scope{}, stay.Participant.ID)
		if err != nil || x.Service != store.ServiceOutgoing || x.Called != target || x.Amount.String() != cost || x.Cost != 0 {
			t.Errorf("%s: %+v, %v", target, x, err)
		}
	}
	none, cent := store.AccountEdit{}, new(money.MustParse("0.01"))
	call(priced, none, nil, "0.05")
	call(unpriced, none, nil, "0.00")
	call(room, none, nil, "0.00")
	call(blocked, none, ErrNotCallable, "")
	call(priced, store.AccountEdit{Settings: func(a *store.Account) { a.Calls.Price = *cent }}, ErrTooExpensive, "")
	call(priced, store.AccountEdit{Settings: func(a *store.Account) { a.Calls.ADay = *cent }}, store.ErrCallsADay, "")
	call(room, store.AccountEdit{Settings: func(a *store.Account) { a.Calls.AtOnce = 0 }}, store.ErrCallsAtOnce, "")
	call(room, store.AccountEdit{Blocked: new(true)}, ErrBlocked, "")

	_, err := NewLedger(w.db, w.clock).Adjust(t.Context(), "", w.account.ID, -2*money.Unit, "overdrawn", "test")
	w.must(err)
	call(priced, none, store.ErrInsufficientFunds, "")
	call(unpriced, none, nil, "0.00")
}
