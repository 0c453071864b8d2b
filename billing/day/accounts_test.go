package day

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// account is one with a tariff, an access number and a room of its own.
type account struct {
	store.Account
	prices []validPrice // consecutive; empty: it may not use its number
	voice  price        // of inbound calls
	number store.AccessNumber
	room   store.Room
	added  money.Amount // manual entries during the day
	barred atomic.Bool  // it is blocked

	mu         sync.Mutex
	conference *hosted
}

type validPrice struct {
	price
	from time.Time
}

// priceAt is the price of a stay that begins then.
func (a *account) priceAt(at time.Time) price {
	var now validPrice
	for _, p := range a.prices {
		if !p.from.After(at) {
			now = p
		}
	}
	return now.price
}

func (d *day) newAccount(name string, balance money.Amount) *account {
	ctx := context.Background()
	a := &account{}
	customer := store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: dayBegins}
	d.must(d.db.CreateCustomer(ctx, customer))
	tariff := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: "EUR"}
	d.must(d.db.CreateTariff(ctx, tariff))
	a.Account = store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: name, Currency: "EUR", TariffID: tariff.ID, Balance: balance, CreatedAt: dayBegins}
	d.must(d.db.CreateAccount(ctx, a.Account, "test"))
	a.number = store.AccessNumber{ID: store.NewAccessNumberID(), Number: fmt.Sprint(1866_555_0000 + len(d.accounts)), Application: store.ApplicationConference, CodeSpace: name, Language: "en"}
	d.must(d.db.CreateAccessNumber(ctx, a.number))
	var err error
	a.room, err = d.db.CreateRoom(ctx, store.Room{ID: store.NewRoomID(), CustomerID: customer.ID, AccountID: a.ID, Name: name, CodeSpace: name,
		HomeSite: "a", GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone, CreatedAt: dayBegins, UpdatedAt: dayBegins}, 6)
	d.must(err)
	d.accounts = append(d.accounts, a)
	return a
}

// costs sets the price of stays that begin at from or later; the zero time means always.
func (d *day) costs(a *account, from time.Time, p price) {
	d.must(d.db.PutRate(context.Background(), store.Rate{TariffID: a.TariffID, Service: store.ServiceConferencing, From: from, Price: p.stored()}))
	a.prices = append(a.prices, validPrice{p, from})
}

// callsCost sets the account's price for inbound calls.
func (d *day) callsCost(a *account, p price) {
	d.must(d.db.PutRate(context.Background(), store.Rate{TariffID: a.TariffID, Service: store.ServiceIncoming, Price: p.stored()}))
	a.voice = p
}

func (d *day) named(name string) *account {
	return d.accounts[slices.IndexFunc(d.accounts, func(a *account) bool { return a.Name == name })]
}

// unjust describes why an answer to a caller is wrong. It returns "" if the answer may be right, given that a node has only a replica of
// the account and part of its funds.
func (a *account) unjust(answer error, r *run) string {
	var want error
	switch {
	case slices.ContainsFunc(r.day.nodes, func(n *node) bool { return !n.fine() }): // the conference may be at any
		return ""
	case a.barred.Load():
		want = billing.ErrBlocked
	case len(a.prices) == 0:
		want = billing.ErrNotAllowed
	case a.Name == "poor" && errors.Is(answer, store.ErrInsufficientFunds):
		return ""
	}
	if errors.Is(answer, want) {
		return ""
	}
	return fmt.Sprintf("the answer is %v, not %v", answer, want)
}

// topUp posts twice, like a client that has missed the response.
func (d *day) topUp(a *account, amount money.Amount) {
	id := store.NewEntryID()
	for range 2 {
		_, err := billing.NewLedger(d.db, d.clock).TopUp(context.Background(), id, a.ID, amount, "paid", "test")
		d.must(err)
	}
	a.added += amount
}
