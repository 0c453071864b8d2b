package rating

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// usual is a price as most are.
func usual() store.Price {
	return store.Price{PerMinute: 34_500, First: 30 * time.Second, Next: 6 * time.Second}
}

func BenchmarkCharge(b *testing.B) {
	for _, c := range []struct {
		name  string
		price store.Price
		d     time.Duration
	}{{"usual", usual(), 17 * time.Minute}, {"periods", full(), 17 * time.Minute}, {"year", full(), MaxStay}} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, _, err := Charge(c.price, began, c.d); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkMaxDuration(b *testing.B) {
	for _, c := range []struct {
		name  string
		price store.Price
		funds money.Amount
	}{{"usual", usual(), money.Unit}, {"periods", full(), money.Unit}, {"year", full(), 100 * money.Unit}} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, _, err := maxDuration(c.price, began, c.funds); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkRateMillion rates 1,000,000 records of mixed prices and lengths, as a month's
// would be rated again.
func BenchmarkRateMillion(b *testing.B) {
	type record struct {
		price *store.Price
		start time.Time
		d     time.Duration
	}
	simple, rich := usual(), full()
	minute, night := full(), full()
	minute.Periods, night.Periods = nil, night.Periods[1:2]
	prices := []*store.Price{&simple, &minute, &night, &rich}
	random := rand.New(rand.NewPCG(1, 2))
	records := make([]record, 1_000_000)
	for i := range records {
		records[i] = record{prices[random.IntN(len(prices))], began.Add(time.Duration(random.Int64N(int64(30 * 24 * time.Hour)))),
			time.Duration(random.ExpFloat64() * float64(10*time.Minute))}
	}
	b.ReportAllocs()
	for b.Loop() {
		for i := range records {
			if _, _, err := Charge(*records[i].price, records[i].start, records[i].d); err != nil {
				b.Fatal(err)
			}
		}
	}
}
