package report

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// history is a random half year of two customers, written to a real store.
type history struct {
	*testing.T
	*rand.Rand
	db        store.Store
	zones     []*time.Location
	customers []store.CustomerID
	accounts  []store.Account
	records   []store.XDR // as they finally are, but with the end of their first version
}

var firstMonth = time.Date(2025, 11, 1, 0, 0, 0, 0, time.UTC)

const historyMonths = 6

func newHistory(t *testing.T, db store.Store, seed uint64, stays int) *history {
	h := &history{T: t, Rand: rand.New(rand.NewPCG(seed, 0)), db: db}
	for _, name := range []string{"UTC", "Europe/Berlin", "America/Los_Angeles", "Asia/Kathmandu"} {
		zone, err := week.Zone(name)
		h.must(err)
		h.zones = append(h.zones, zone)
	}
	h.open("EUR", "EUR", "JPY")
	h.open("EUR", "KWD")
	// Times are random, so most records arrive after later ones, as they do from a journal.
	var first, second store.Batch
	for range stays {
		h.stay(&first, &second)
	}
	h.must(db.Deliver(t.Context(), first))
	for range stays / 4 {
		kind := pick(h, store.EntryTopUp, store.EntryRefund, store.EntryAdjustment)
		amount := h.amount()
		if kind == store.EntryRefund || kind == store.EntryAdjustment && h.IntN(2) == 0 {
			amount = -amount
		}
		h.post(pick(h, h.accounts...).ID, kind, amount, h.instant())
	}
	h.must(db.Deliver(t.Context(), second))
	h.must(db.Deliver(t.Context(), first)) // a journal may deliver twice
	h.remove(h.accounts[1].ID)
	return h
}

func (h *history) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func pick[T any](h *history, list ...T) T { return list[h.IntN(len(list))] }

// amount has digits down to millionths, and is often half a cent from a whole one.
func (h *history) amount() money.Amount {
	return money.Amount(h.Int64N(3000)) * pick[money.Amount](h, 1, 100, 5000, 123457)
}

// instant is at or near the start of a month in one of the zones, or anywhere in the month.
func (h *history) instant() time.Time {
	start := time.Date(firstMonth.Year(), firstMonth.Month()+time.Month(h.IntN(historyMonths)), 1, 0, 0, 0, 0, pick(h, h.zones...))
	return start.Add(pick(h, 0, -time.Microsecond, time.Microsecond, time.Minute, time.Duration(h.IntN(28*24))*time.Hour)).UTC()
}

// open adds a customer with an account in each of the currencies.
func (h *history) open(currencies ...string) {
	c := store.Customer{ID: store.NewCustomerID(), Name: fmt.Sprint("customer ", len(h.customers)), CreatedAt: firstMonth}
	h.must(h.db.CreateCustomer(h.Context(), c))
	h.customers = append(h.customers, c.ID)
	for _, currency := range currencies {
		name := fmt.Sprint("account ", len(h.accounts))
		tariff := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: currency}
		h.must(h.db.CreateTariff(h.Context(), tariff))
		a := store.Account{ID: store.NewAccountID(), CustomerID: c.ID, Name: name, Currency: currency, TariffID: tariff.ID,
			Balance: h.amount(), CreatedAt: h.instant()}
		h.must(h.db.CreateAccount(h.Context(), a, "test"))
		h.accounts = append(h.accounts, a)
	}
}

// stay adds a usage record to first. Some are provisional, and second has their correction, up to 40 days later.
func (h *history) stay(first, second *store.Batch) {
	a, end := pick(h, h.accounts...), h.instant()
	d := time.Duration(h.IntN(7200)) * time.Second
	x := store.XDR{ID: store.NewParticipantID(), CustomerID: a.CustomerID, AccountID: a.ID, Currency: a.Currency, Amount: h.amount(),
		Service:   pick(h, store.ServiceConferencing, store.ServiceIncoming, store.ServiceOutgoing),
		StartedAt: end.Add(-d), EndedAt: end, Duration: d, Billed: d, RecordedAt: end.Add(pick(h, 0, 0, time.Microsecond, 36*time.Hour))}
	if x.Service == store.ServiceOutgoing {
		if x.Carrier, x.CostCurrency = "carrier", pick(h, a.Currency, a.Currency, a.Currency, "USD", ""); x.CostCurrency != "" {
			x.Cost = h.amount()
		}
	}
	x.Provisional = h.IntN(4) == 0
	first.Ends, first.CreateStays = append(first.Ends, x), true
	if x.Provisional && h.IntN(4) > 0 {
		x.Provisional, x.Amount, x.Cost, x.Duration = false, h.amount(), 2*x.Cost, 2*d
		truth := x
		truth.EndedAt, truth.RecordedAt = end.Add(d), x.RecordedAt.Add(time.Duration(h.IntN(40*24))*time.Hour)
		second.Ends = append(second.Ends, truth)
	}
	h.records = append(h.records, x)
}

func (h *history) post(id store.AccountID, kind store.EntryKind, amount money.Amount, at time.Time) {
	_, err := h.db.PostEntry(h.Context(), store.LedgerEntry{ID: store.NewEntryID(), AccountID: id, At: at, Kind: kind, Amount: amount})
	h.must(err)
}

// remove clears an account's balance and removes it.
func (h *history) remove(id store.AccountID) {
	at := firstMonth.AddDate(0, historyMonths-2, 3)
	a, err := h.db.Account(h.Context(), store.Scope{}, id)
	h.must(err)
	h.post(id, store.EntryAdjustment, -a.Balance, at)
	h.must(h.db.DeleteAccount(h.Context(), id, at))
}
