package callflow

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A customer's callback number serves its own phones, and a shared one those that an operator has granted.
func TestCallbackNumbersServeTheirOwn(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	account := p.editAccount(store.AccountEdit{})
	other := store.Account{ID: store.NewAccountID(), CustomerID: store.NewCustomerID(), Name: "other", Currency: "USD",
		TariffID: account.TariffID, CreatedAt: time.Now()}
	p.must(p.store.CreateCustomer(ctx, store.Customer{ID: other.CustomerID, Name: "Other", CreatedAt: time.Now()}))
	p.must(p.store.CreateAccount(ctx, other, "test"))
	const own, shared = "5550801", "5550802"
	for number, customer := range map[string]store.CustomerID{own: account.CustomerID, shared: ""} {
		p.must(p.store.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, CustomerID: customer,
			Application: store.ApplicationCallback, CodeSpace: number, Language: "en"}))
	}
	list := func(a store.Account, number string, granted bool) {
		phone := store.CallbackPhone{Number: number, CustomerID: a.CustomerID, AccountID: a.ID, Ungranted: !granted}
		p.must(p.store.PutCallbackPhone(ctx, phone))
	}
	list(other, "4989111111", false)
	list(other, "4989222222", true)
	list(other, "4989333333", true)
	list(account, "4989333333", false)
	h := p.handset(0, 0)
	h.redirect("sip:nobody@127.0.0.1") // it takes no call
	p.phone.set(h.sip.Addrs()[0].Addr.String())
	for _, c := range []struct {
		from, called string
		served       store.CustomerID // empty: it is refused
	}{
		{"4989111111", own, ""}, {"4989111111", shared, ""},
		{"4989222222", own, ""}, {"4989222222", shared, other.CustomerID},
		{"4989333333", own, account.CustomerID},
	} {
		refused, _ := errors.AsType[*signaling.StatusError](h.callAs(ctx, "+"+c.from, c.called, h))
		if want := map[bool]int{true: 403, false: 480}[c.served == ""]; refused == nil || refused.Status != want {
			t.Fatalf("%s calls %s: %v, want %d", c.from, c.called, refused, want)
		}
		if c.served == "" {
			continue
		}
		p.eventually("the customer sees the call", func() bool {
			calls, _, err := p.store.SearchCalls(ctx, store.Scope{CustomerID: c.served}, store.CallFilter{}, store.Page{})
			p.must(err)
			return slices.ContainsFunc(calls, func(seen store.Call) bool { return seen.From == "+"+c.from && seen.To == c.called })
		})
	}
}
