package billing

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestNothingIsRenewedForABlockedAccount(t *testing.T) {
	w := callWorld(t, 100*money.Unit)
	defer w.stop()
	stay := w.call()
	reserved := stay.Reserved()
	w.limit(store.AccountEdit{Blocked: new(true)})
	if _, ended := w.runOut(stay, stay.MaxDuration()+time.Minute); !ended || stay.Reserved() != reserved || !errors.Is(stay.Lack(), ErrBlocked) {
		t.Errorf("ended: %v, for lack of %v; %s are reserved, and %s were at the block", ended, stay.Lack(), stay.Reserved(), reserved)
	}
	stay.Settle(w.clock.Now(), store.CauseBlocked, nil)
	w.settled()
}

func TestThePriceLimitCoversTheFirstMinute(t *testing.T) {
	w := callWorld(t, 100*money.Unit)
	defer w.stop()
	w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.Price = money.MustParse("0.50") }})
	for fee, want := range map[string]error{"0.00": nil, "0.45": nil, "0.46": ErrTooExpensive, "9.99": ErrTooExpensive} {
		rate := byMinute
		rate.TariffID, rate.Service, rate.Prefix = w.account.TariffID, store.ServiceOutgoing, "49"
		rate.PerMinute, rate.Connect = money.MustParse("0.05"), money.MustParse(fee)
		w.must(w.db.PutRate(t.Context(), rate))
		if err := w.service.MayCall(t.Context(), w.state(w.account.ID), person); !errors.Is(err, want) {
			t.Errorf("with a connect fee of %s: %v, want %v", fee, err, want)
		}
	}
}
