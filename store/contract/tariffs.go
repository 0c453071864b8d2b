package contract

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var tariffTests = []test{
	{"Tariffs", testTariffs},
	{"LongestPrefixAndLatestRate", testRates},
	{"BlockedAndRemovedPrefixes", testRateStates},
	{"FindRates", testFindRates},
	{"ManyRatesAtOnce", testManyRates},
	{"PriceIsKept", testPriceIsKept},
	{"Products", testProducts},
}

func testTariffs(f *fixture) {
	ctx := f.Context()
	t := store.Tariff{ID: store.NewTariffID(), Name: "night", Currency: "EUR"}
	f.must(f.s.CreateTariff(ctx, t))
	f.must(f.s.CreateTariff(ctx, t)) // a repetition
	all, err := f.s.ListTariffs(ctx, store.Page{})
	f.equal(all, err, []store.Tariff{f.tariff, t})
	taken := t
	taken.ID = store.NewTariffID()
	f.is(f.s.CreateTariff(ctx, taken), store.ErrConflict)
	t.FreeWaiting = true
	got, err := f.s.SetFreeWaiting(ctx, t.ID, true)
	f.equal(got, err, t)
	f.must(f.s.PutRate(ctx, store.Rate{TariffID: t.ID, Service: store.ServiceConferencing, Price: store.Price{First: time.Second, Next: time.Second}}))
	for _, t := range []store.Tariff{t, f.tariff} {
		r, err := f.s.RateFor(ctx, store.Account{TariffID: t.ID}, store.ServiceConferencing, "1866", t0)
		if err == nil && r.FreeWaiting != t.FreeWaiting {
			f.Errorf("tariff %s: %+v", t.Name, r)
		}
	}
	_, err = f.s.SetFreeWaiting(ctx, "none", true)
	f.is(err, store.ErrNotFound)
}

func testRates(f *fixture) {
	ctx := f.Context()
	rate := func(prefix, perMinute string, from time.Time) store.Rate {
		r := store.Rate{TariffID: f.tariff.ID, Service: store.ServiceConferencing, Prefix: prefix, From: from,
			Price: store.Price{PerMinute: money.MustParse(perMinute), First: time.Second, Next: 6 * time.Second}}
		f.must(f.s.PutRate(ctx, r))
		return r
	}
	later := t0.Add(time.Hour)
	general := rate("", "0.000001", time.Time{}) // in place of the fixture's
	generalLater := rate("", "0.9", later)
	tollFree := rate("1866", "0.1", time.Time{})
	number := rate("18665552637", "0.2", later)
	for _, c := range []struct {
		number string
		at     time.Time
		want   store.Rate
	}{
		{"4930", t0, general}, {"", t0, general}, {"any\x00\xff", t0, general}, {"4930", later, generalLater},
		{"186", t0, general}, {"1866", t0, tollFree}, {"18661", later, tollFree},
		{"18665552637", later.Add(-time.Microsecond), tollFree}, {"18665552637", later, number}, {"186655526370", later, number},
	} {
		got, err := f.s.RateFor(ctx, f.account, store.ServiceConferencing, c.number, c.at)
		f.equal(got, err, c.want)
	}
	_, err := f.s.RateFor(ctx, f.account, store.ServiceOutgoing, "1866", t0)
	f.is(err, store.ErrNotFound)
	rates, err := f.s.ListRates(ctx, f.tariff.ID)
	f.equal(rates, err, []store.Rate{general, generalLater, tollFree, number})
	last, paged := store.Rate{TariffID: f.tariff.ID}, []store.Rate(nil)
	for range 2 {
		page, err := f.s.FindRates(ctx, store.RateFilter{}, last, 3)
		f.must(err)
		paged = append(paged, page...)
		last = paged[len(paged)-1]
	}
	f.equal(paged, nil, rates)
	f.must(f.s.DeleteRate(ctx, number))
	f.is(f.s.DeleteRate(ctx, number), store.ErrNotFound)
	got, err := f.s.RateFor(ctx, f.account, store.ServiceConferencing, "18665552637", later)
	f.equal(got, err, tollFree)
	tollFree.TariffID = "nothing"
	f.is(f.s.PutRate(ctx, tollFree), store.ErrNotFound)
}

// Rates of a price list are put together, in the place of those that were there, or not at all.
func testManyRates(f *fixture) {
	ctx := f.Context()
	list := func(perMinute string, n int) (rates []store.Rate) {
		for i := range n {
			rates = append(rates, store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing, Prefix: fmt.Sprint(1000 + i), From: t0,
				Price: store.Price{PerMinute: money.MustParse(perMinute), First: time.Second, Next: time.Second}})
		}
		return rates
	}
	outgoing := func() (rates []store.Rate) {
		all, err := f.s.ListRates(ctx, f.tariff.ID)
		f.must(err)
		return slices.DeleteFunc(all, func(r store.Rate) bool { return r.Service != store.ServiceOutgoing })
	}
	f.must(f.s.PutRates(ctx, list("0.1", 9)))
	want := list("0.2", 1000)
	f.must(f.s.PutRates(ctx, want))
	f.equal(outgoing(), nil, want)
	twice, other := list("0.3", 2), list("0.3", 2)
	twice[1].Prefix, other[1].TariffID = twice[0].Prefix, "nothing"
	f.is(f.s.PutRates(ctx, twice), store.ErrInvalid)
	f.is(f.s.PutRates(ctx, other), store.ErrInvalid)
	f.equal(outgoing(), nil, want)
	f.must(f.s.PutRates(ctx, nil))
}

// rich is a price with all that there is.
func rich(t *fixture) store.Price {
	night, err := week.Parse("mon-fri 20:00-08:00")
	t.must(err)
	weekend, err := week.Parse("sat,sun")
	t.must(err)
	return store.Price{PerMinute: money.MustParse("0.05"), First: 30 * time.Second, Next: 6 * time.Second, Connect: money.MustParse("0.1"),
		Free: time.Minute, Grace: 5 * time.Second, Least: money.MustParse("0.11"), Most: 5 * money.Unit, Zone: "Europe/Berlin",
		Periods: []store.Period{{When: night, PerMinute: money.MustParse("0.02")}, {When: weekend, PerMinute: 0}}}
}

// A stay and its record keep the whole price that the stay began with, whatever the tariff says later.
func testPriceIsKept(f *fixture) {
	ctx := f.Context()
	r := store.Rate{TariffID: f.tariff.ID, Service: store.ServiceConferencing, From: t0, Price: rich(f)}
	f.must(f.s.PutRate(ctx, r))
	got, err := f.s.RateFor(ctx, f.account, store.ServiceConferencing, "1", t0)
	f.equal(got, err, r)
	p := f.participant(f.open("priced"))
	p.Rate = r
	f.must(f.s.BeginStay(ctx, p, money.Unit))
	r.PerMinute = 0
	f.must(f.s.PutRate(ctx, r))
	kept, err := f.s.Participant(ctx, store.Scope{}, p.ID)
	f.equal(kept.Rate, err, p.Rate)
	f.settle(record(p, 3))
	x, err := f.s.XDR(ctx, store.Scope{}, p.ID)
	f.equal(x.Rate, err, p.Rate)
}

// A product has tariffs for some services and numbers; for the others the account's counts.
func testProducts(f *fixture) {
	ctx := f.Context()
	tariff := func(name, perMinute string, services ...store.Service) store.TariffID {
		t := store.Tariff{ID: store.NewTariffID(), Name: name, Currency: f.account.Currency}
		f.must(f.s.CreateTariff(ctx, t))
		for _, service := range services {
			f.must(f.s.PutRate(ctx, store.Rate{TariffID: t.ID, Service: service,
				Price: store.Price{PerMinute: money.MustParse(perMinute), First: time.Second, Next: time.Second}}))
		}
		return t.ID
	}
	tollFree := tariff("toll-free", "0.5", store.ServiceConferencing)
	calls := tariff("calls", "0.7", store.ServiceIncoming, store.ServiceOutgoing)
	p := store.Product{ID: store.NewProductID(), Name: "business", Currency: f.account.Currency, Services: []store.ProductService{
		{Service: store.ServiceConferencing, Prefix: "1866", TariffID: tollFree}, {Service: store.ServiceIncoming, TariffID: calls}}}
	f.must(f.s.PutProduct(ctx, p))
	f.must(f.s.PutProduct(ctx, p)) // a repetition
	listed, err := f.s.ListProducts(ctx, store.Page{})
	f.equal(listed, err, []store.Product{p})

	f.must(f.editAccount(everything, f.account.ID, store.AccountEdit{TariffID: &f.tariff.ID, ProductID: &p.ID}))
	account, err := f.s.Account(ctx, store.Scope{}, f.account.ID)
	f.must(err)
	if account.ProductID != p.ID {
		f.Errorf("the account has the product %q", account.ProductID)
	}
	for _, c := range []struct {
		service store.Service
		number  string
		want    string
	}{{store.ServiceConferencing, "18665550000", "0.5"}, {store.ServiceConferencing, "4930", "0.03"}, {store.ServiceIncoming, "1", "0.7"}} {
		r, err := f.s.RateFor(ctx, account, c.service, c.number, t0)
		f.equal(r.PerMinute, err, money.MustParse(c.want))
	}
	_, err = f.s.RateFor(ctx, account, store.ServiceOutgoing, "1", t0)
	f.is(err, store.ErrNotFound)

	p.Name, p.Services = "private", nil
	f.must(f.s.PutProduct(ctx, p))
	r, err := f.s.RateFor(ctx, account, store.ServiceConferencing, "1866", t0)
	f.equal(r.PerMinute, err, money.MustParse("0.03"))

	p.ID = store.NewProductID()
	f.is(f.s.PutProduct(ctx, p), store.ErrConflict)
	p.Name, p.Currency = "euro", "EUR"
	f.must(f.s.PutProduct(ctx, p))
	f.is(f.editAccount(everything, f.account.ID, store.AccountEdit{TariffID: &f.tariff.ID, ProductID: &p.ID}), store.ErrInvalid)
	f.is(f.editAccount(everything, f.account.ID, store.AccountEdit{TariffID: new(store.TariffID("nothing"))}), store.ErrNotFound)
	f.is(f.editAccount(everything, "nobody", store.AccountEdit{TariffID: &f.tariff.ID}), store.ErrNotFound)
	p.Services = []store.ProductService{{Service: store.ServiceIncoming, TariffID: calls}}
	f.is(f.s.PutProduct(ctx, p), store.ErrInvalid)
}

func testFindRates(f *fixture) {
	ctx := f.Context()
	rate := func(prefix, name string, hour time.Duration, state store.RateState) store.Rate {
		return store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing, Prefix: prefix, Name: name, From: t0.Add(hour * time.Hour),
			State: state, Price: store.Price{First: time.Second, Next: time.Second}}
	}
	rates := []store.Rate{rate("43", "Österreich", 0, ""), rate("43", "Österreich", 1, store.RateRemoved), rate("49", "Germany", 0, ""),
		rate("49", "Germany", 1, ""), rate("49", "Germany", 3, store.RateRemoved), rate("49151", `Germany - Mobile ("T&M")`, 0, ""),
		rate("49900", `"state":"removed"`, 0, store.RateBlocked)}
	f.must(f.s.PutRates(ctx, rates))
	for filter, places := range map[store.RateFilter][]int{
		{Digits: "491"}:                    {2, 3, 4, 5},
		{Digits: "4312345"}:                {0, 1},
		{Name: "OSTERR"}:                   {0, 1},
		{Name: "germany mobile"}:           {5},
		{Name: "t&m"}:                      {5},
		{Name: "search"}:                   nil,
		{Name: "%"}:                        nil,
		{CurrentAt: t0.Add(2 * time.Hour)}: {3, 4, 5, 6},
	} {
		var want, got []store.Rate
		for _, i := range places {
			want = append(want, rates[i])
		}
		for last := (store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing}); ; last = got[len(got)-1] {
			page, err := f.s.FindRates(ctx, filter, last, 3)
			f.must(err)
			got = append(got, page...)
			if len(page) < 3 {
				break
			}
		}
		f.equal(got, nil, want)
	}
}

func testRateStates(f *fixture) {
	ctx := f.Context()
	rate := func(prefix string, hour time.Duration, perMinute money.Amount, state store.RateState) store.Rate {
		return store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing, Prefix: prefix, From: t0.Add(hour * time.Hour), State: state,
			Price: store.Price{PerMinute: perMinute, First: time.Second, Next: time.Second}}
	}
	rates := []store.Rate{rate("49", 0, 1, ""), rate("49", 4, 0, store.RateRemoved), rate("49900", 0, 2, ""),
		rate("49900", 1, 0, store.RateBlocked), rate("49900", 2, 0, store.RateRemoved), rate("49900", 5, 3, ""), rate("499001", 0, 4, "")}
	f.must(f.s.PutRates(ctx, rates))
	listed, err := f.s.FindRates(ctx, store.RateFilter{}, store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing}, 10)
	f.equal(listed, err, rates)
	at := func(number string, hour time.Duration) (money.Amount, error) {
		r, err := f.s.RateFor(ctx, f.account, store.ServiceOutgoing, number, t0.Add(hour*time.Hour))
		return r.PerMinute, err
	}
	for hour, want := range map[time.Duration]money.Amount{0: 2, 2: 1, 5: 3} {
		got, err := at("499005", hour)
		f.equal(got, err, want)
	}
	_, err = at("499005", 1)
	f.is(err, store.ErrBlockedPrefix)
	_, err = at("499005", 4)
	f.is(err, store.ErrNotFound)
	longer, err := at("4990012", 1)
	f.equal(longer, err, money.Amount(4))

	incoming := rate("49", 0, 0, store.RateBlocked)
	incoming.Service = store.ServiceIncoming // would be free, as without a rate
	for _, wrong := range []store.Rate{incoming, rate("43", 0, 1, store.RateBlocked), rate("43", 0, 0, "closed")} {
		f.is(f.s.PutRate(ctx, wrong), store.ErrInvalid)
	}
}
