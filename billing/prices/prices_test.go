package prices

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

var now = time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// prefixes have the digits at which ranges begin and end.
var prefixes = append(strings.Fields("0 1 10 100 109 14 19 199 2 20 4 49 490 499 5 50 9 90 99 999"), "")

func randomAccount(t *testing.T, db store.Store, random *rand.Rand) store.Account {
	var tariffs []store.TariffID
	for range 3 {
		id := store.NewTariffID()
		must(t, db.CreateTariff(t.Context(), store.Tariff{ID: id, Name: string(id), Currency: "EUR"}))
		var rates []store.Rate
		for _, prefix := range prefixes {
			for _, from := range []time.Time{{}, now.Add(-time.Hour), now.Add(time.Hour), now.Add(2 * time.Hour)} {
				r := store.Rate{TariffID: id, Service: store.ServiceOutgoing, Prefix: prefix, From: from}
				r.First, r.Next = time.Second, time.Second
				switch random.IntN(12) {
				case 0:
					r.State = store.RateBlocked
				case 1:
					r.State = store.RateRemoved
				case 2, 3:
					r.PerMinute, r.Name = money.Amount(1+random.IntN(1e6)), []string{"Mobile", "Fixed"}[random.IntN(2)]
				default:
					continue
				}
				rates = append(rates, r)
			}
		}
		must(t, db.PutRates(t.Context(), rates))
		tariffs = append(tariffs, id)
	}
	product, share := store.Product{ID: store.NewProductID(), Name: string(tariffs[0]), Currency: "EUR"}, random.Float64()
	for _, prefix := range prefixes {
		if random.Float64() < share {
			s := store.ProductService{Service: store.ServiceOutgoing, Prefix: prefix, TariffID: tariffs[random.IntN(3)]}
			product.Services = append(product.Services, s)
		}
	}
	must(t, db.PutProduct(t.Context(), product))
	return store.Account{TariffID: tariffs[0], ProductID: product.ID}
}

func readAll(t *testing.T, db Store, a store.Account, f store.RateFilter, limit int) (all []store.Rate) {
	f.CurrentAt = now
	for last := new(store.Rate); last != nil; {
		page, next, err := List(t.Context(), db, a, f, *last, limit)
		must(t, err)
		all, last = append(all, page...), next
	}
	return all
}

func only(rates []store.Rate, keep func(store.Rate) bool) []store.Rate {
	return slices.DeleteFunc(slices.Clone(rates), func(r store.Rate) bool { return !keep(r) })
}

func TestTheListHasWhatCallsAreCharged(t *testing.T) {
	db := sqltest.SQLite(t)
	for seed := range uint64(8) {
		a := randomAccount(t, db, rand.New(rand.NewPCG(seed, 0)))
		list, paid := readAll(t, db, a, store.RateFilter{}, 1000), map[money.Amount]bool{0: true}
		for _, prefix := range prefixes {
			number := prefix + "7"
			for _, at := range []time.Time{now, now.Add(time.Hour), now.Add(2 * time.Hour)} {
				want, err := db.RateFor(t.Context(), a, store.ServiceOutgoing, number, at)
				switch {
				case errors.Is(err, store.ErrBlockedPrefix):
					want.State = store.RateBlocked
				case errors.Is(err, store.ErrNotFound):
					want.State = Unpriced
				}
				got := inForce(only(list, func(r store.Rate) bool { return strings.HasPrefix(number, r.Prefix) }), at)
				if got.State != want.State || got.PerMinute != want.PerMinute {
					t.Fatalf("seed %d: %s at %v is listed with %+v, and charged by %+v (%v)", seed, number, at, got, want, err)
				}
				paid[want.PerMinute] = true
			}
		}
		if others := only(list, func(r store.Rate) bool { return !paid[r.PerMinute] }); len(others) > 0 {
			t.Errorf("seed %d: the account never pays %+v", seed, others)
		}
		for filter, keep := range map[store.RateFilter]func(store.Rate) bool{
			{}:             func(store.Rate) bool { return true },
			{Name: "mob"}:  func(r store.Rate) bool { return r.Name == "Mobile" },
			{Digits: "49"}: func(r store.Rate) bool { return strings.HasPrefix("49", r.Prefix) || strings.HasPrefix(r.Prefix, "49") },
		} {
			if got, want := readAll(t, db, a, filter, 2), only(list, keep); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("seed %d: the pages of %+v have\n%v, want\n%v", seed, filter, got, want)
			}
		}
	}
}
