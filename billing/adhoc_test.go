package billing

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestAdHocStayIsChargedWithoutItsCall(t *testing.T) {
	for name, c := range map[string]struct {
		prefix string
		want   money.Amount
	}{"a rate for all numbers": {"", 2 * byMinute.PerMinute}, "a rate for other access numbers only": {"1", 0}} {
		t.Run(name, func(t *testing.T) {
			rate := byMinute
			rate.Prefix = c.prefix
			w := newWorld(t, openSQLite(t), rate, 10*money.Unit, 0)
			defer w.stop()
			rate.TariffID, rate.Service, rate.Prefix = w.account.TariffID, store.ServiceIncoming, ""
			w.must(w.db.PutRate(t.Context(), rate))
			p := w.participant()
			p.Called, p.Leg.Since = "123", p.JoinedAt.Add(-time.Hour)
			stay, err := w.service.AuthorizeAdHoc(t.Context(), p, "Order 4711")
			w.must(err)
			w.clock.Advance(65 * time.Second)
			x := stay.Settle(w.clock.Now(), store.CauseHangup, nil)
			w.settled()
			if x.Service != store.ServiceConferencing || x.Amount != c.want || x.Leg != nil || x.RoomName != "Order 4711" {
				t.Errorf("%+v", x)
			}
			w.balanced(1)
		})
	}
}

func TestAdHocRefusals(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 2*byMinute.PerMinute, 0)
	defer w.stop()
	check := func(participants int, want error) {
		t.Helper()
		if err := w.service.MayConference(t.Context(), w.account.ID, participants); !errors.Is(err, want) {
			t.Errorf("%d participants: %v, want %v", participants, err, want)
		}
	}
	check(2, nil)
	check(3, store.ErrInsufficientFunds)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.MaxParticipants = 1 }})
	check(2, store.ErrAccountFull)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.AdHocOff = true }})
	check(1, ErrAdHocOff)
	if _, err := w.service.AuthorizeAdHoc(t.Context(), w.participant(), ""); !errors.Is(err, ErrAdHocOff) {
		t.Errorf("a participant of an account whose conferences are off: %v", err)
	}
	w.limit(store.AccountEdit{Blocked: new(true), Settings: func(a *store.Account) { a.AdHocOff = false }})
	check(1, ErrBlocked)
}

// If MayConference accepts two parties, the first must not reserve the money that the second needs.
func TestAdHocPartiesShareScarceFunds(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 2*byMinute.PerMinute, 0)
	defer w.stop()
	var stays []*Stay
	for range 2 {
		stay, err := w.service.AuthorizeAdHoc(t.Context(), w.participant(), "")
		w.must(err)
		stays = append(stays, stay)
	}
	for _, stay := range stays {
		stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	}
	w.settled()
	w.balanced(2)
}
