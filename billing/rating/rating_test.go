package rating

import (
	"errors"
	"math/big"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
)

var began = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// slow charges second by second, as one would explain it, with fractions.
func slow(p store.Price, start time.Time, d time.Duration) (billed time.Duration, amount money.Amount) {
	d = d.Truncate(time.Second)
	if p.Grace > 0 && d <= p.Grace {
		return 0, 0
	}
	sum := new(big.Rat).SetInt64(int64(p.Connect))
	for interval := p.First; billed == 0 || billed < d; interval = p.Next {
		second := big.NewRat(int64(slowPrice(p, start.Add(billed))), 60)
		for end := billed + interval; billed < end; billed += time.Second {
			if billed >= p.Free {
				sum.Add(sum, second)
			}
		}
	}
	steps, _ := new(big.Int).SetString(sum.Quo(sum, big.NewRat(100, 1)).FloatString(0), 10) // half away from zero
	amount = max(money.Amount(steps.Int64())*100, p.Least)
	if p.Most > 0 && amount > p.Most {
		amount = p.Most
	}
	return billed, amount
}

// slowPrice looks the price up by local time.
func slowPrice(p store.Price, at time.Time) money.Amount {
	zone, err := week.Zone(p.Zone)
	if err != nil {
		panic(err)
	}
	wall := at.In(zone)
	const minutesOfWeek = 7 * 24 * 60
	now := int(wall.Weekday())*24*60 + wall.Hour()*60 + wall.Minute()
	for _, period := range p.Periods {
		length := period.When.To - period.When.From
		if length <= 0 {
			length += 24 * 60
		}
		for day := range 7 {
			since := (now - day*24*60 - period.When.From + 2*minutesOfWeek) % minutesOfWeek
			if period.When.Days.Has(time.Weekday(day)) && since < length {
				return period.PerMinute
			}
		}
	}
	return p.PerMinute
}

func drawPrice(t *rapid.T) store.Price {
	amount := func(most money.Amount, name string) money.Amount {
		return money.Amount(rapid.Int64Range(0, int64(most)).Draw(t, name))
	}
	seconds := func(least int, name string) time.Duration {
		return time.Duration(rapid.OneOf(rapid.SampledFrom([]int{least, 1, 6, 30, 60}), rapid.IntRange(least, 5000)).Draw(t, name)) * time.Second
	}
	p := store.Price{PerMinute: amount(20*money.Unit, "perMinute"), First: seconds(1, "first"), Next: seconds(1, "next")}
	if rapid.Bool().Draw(t, "extras") {
		p.Connect, p.Free, p.Grace = amount(money.Unit, "connect"), seconds(0, "free"), seconds(0, "grace")
		p.Least = amount(money.Unit/100, "least") * 100
		if rapid.Bool().Draw(t, "bounded") {
			p.Most = p.Least + amount(money.Unit, "most")*100
		}
	}
	// Zones that differ: an hour or half of it, north or south, never, a day left out.
	p.Zone = rapid.SampledFrom([]string{"", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Asia/Kathmandu", "Pacific/Apia"}).Draw(t, "zone")
	for range rapid.IntRange(0, 4).Draw(t, "periods") {
		p.Periods = append(p.Periods, store.Period{PerMinute: amount(20*money.Unit, "perMinute"), When: week.Span{
			Days: week.Days(rapid.IntRange(1, int(week.All)).Draw(t, "days")),
			From: rapid.IntRange(0, 1439).Draw(t, "from"), To: rapid.IntRange(1, 1440).Draw(t, "to")}})
	}
	return p
}

// drawStart often returns a time some hours before a zone transition.
func drawStart(t *rapid.T) time.Time {
	set := rapid.SampledFrom([]time.Time{began,
		time.Date(2026, 3, 29, 1, 0, 0, 0, time.UTC), time.Date(2026, 10, 25, 1, 0, 0, 0, time.UTC), // Berlin
		time.Date(2026, 3, 8, 7, 0, 0, 0, time.UTC), time.Date(2026, 11, 1, 6, 0, 0, 0, time.UTC), // New York
		time.Date(2026, 4, 4, 15, 0, 0, 0, time.UTC), time.Date(2026, 10, 3, 15, 30, 0, 0, time.UTC), // Lord Howe
		time.Date(2011, 12, 30, 10, 0, 0, 0, time.UTC), // Apia leaves out a day
		time.Date(1969, 12, 31, 23, 0, 0, 0, time.UTC),
	}).Draw(t, "clocks set")
	return set.Add(-time.Duration(rapid.Int64Range(0, int64(5*time.Hour)).Draw(t, "before")))
}

func drawLength(t *rapid.T, most time.Duration) time.Duration {
	return time.Duration(rapid.Int64Range(0, int64(most)).Draw(t, "d"))
}

// The charge is that of a model that walks second by second.
func TestChargeAgreesWithTheSlowModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p, start, d := drawPrice(t), drawStart(t), drawLength(t, 6*time.Hour)
		billed, amount, err := Charge(p, start, d)
		if wantBilled, want := slow(p, start, d); err != nil || amount != want || billed != wantBilled {
			t.Fatalf("%+v from %v for %v: %v, %s, %v; want %v, %s", p, start, d, billed, amount, err, wantBilled, want)
		}
	})
}

// A year is rated by the same rules as a minute.
func TestAYearAgreesWithItsMinutes(t *testing.T) {
	p := full()
	sum := p.Connect
	for at := p.Free; at < MaxStay; at += time.Minute {
		sum += slowPrice(p, began.Add(at))
	}
	p.First, p.Next, p.Most = time.Second, time.Second, 0
	if _, amount, err := Charge(p, began, MaxStay); err != nil || amount != sum {
		t.Errorf("%s, %v; want %s", amount, err, sum)
	}
}

// The zone data lists no transitions so late, and the standard library then ends a leap year too early.
func TestLastDayOfALeapYear(t *testing.T) {
	testenv.AlsoWithGoZoneData(t)
	for _, year := range []int{2028, 2040} {
		p, start := full(), time.Date(year, 12, 30, 22, 0, 0, 0, time.UTC)
		p.Most = 0
		billed, amount, err := Charge(p, start, 28*time.Hour)
		if wantBilled, want := slow(p, start, 28*time.Hour); err != nil || amount != want || billed != wantBilled {
			t.Errorf("%d: %v, %s, %v; want %v, %s", year, billed, amount, err, wantBilled, want)
		}
	}
}

// full returns a price with all fields set.
func full() store.Price {
	p := store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Second, Connect: 100_000, Free: time.Minute, Grace: 5 * time.Second,
		Least: 120_000, Most: 100 * money.Unit, Zone: "Europe/Berlin"}
	for _, period := range []struct{ when, perMinute string }{
		{"sat,sun", "0.01"}, {"mon-fri 20:00-08:00", "0.02"}, {"mon-fri 12:00-13:00", "0.04"}, {"fri 13:00-17:00", "0.05"},
	} {
		var when week.Span
		if err := when.UnmarshalText([]byte(period.when)); err != nil {
			panic(err)
		}
		p.Periods = append(p.Periods, store.Period{When: when, PerMinute: money.MustParse(period.perMinute)})
	}
	return p
}

// The charge is monotonic in the duration, as the search for the maximum duration requires.
func TestChargeNeverFalls(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p, start := drawPrice(t), drawStart(t)
		short, more := drawLength(t, 40*24*time.Hour), drawLength(t, 6*time.Hour)
		billed, amount, err := Charge(p, start, short)
		billedMore, amountMore, errMore := Charge(p, start, short+more)
		if err != nil || errMore != nil || amountMore < amount || billedMore < billed {
			t.Fatalf("%v for %v (%v), %v for %v (%v)", amount, short, err, amountMore, short+more, errMore)
		}
	})
}

func TestWhatCannotBeCharged(t *testing.T) {
	second := store.Price{First: time.Second, Next: time.Second}
	for _, p := range []store.Price{{}, {First: time.Second}, {First: time.Second, Next: time.Second, PerMinute: -1}, {First: time.Second, Next: time.Second, Zone: "Mars"}} {
		_, _, err := Charge(p, began, time.Minute)
		_, _, errMax := maxDuration(p, began, money.Unit)
		_, _, errEnd := MaxEnd([]Leg{{second, began}, {p, began}}, money.Unit)
		for _, err := range []error{err, errMax, errEnd} {
			if !errors.Is(err, ErrRate) || !errors.Is(err, store.ErrInvalid) {
				t.Errorf("%+v: %v", p, err)
			}
		}
	}
	if _, _, err := Charge(second, began, MaxStay+time.Second); !errors.Is(err, money.ErrRange) {
		t.Errorf("more than a year: %v", err)
	}
	second.PerMinute = 900_000_000_000 * money.Unit
	if _, _, err := Charge(second, began, MaxStay); !errors.Is(err, money.ErrRange) {
		t.Errorf("overflow: %v", err)
	}
	if d, ok, err := maxDuration(second, began, 900_000_000_000*money.Unit); !ok || d != time.Minute || err != nil {
		t.Errorf("the longest that such a price allows: %v, %v, %v", d, ok, err)
	}
}

func TestChargeAllocatesNothing(t *testing.T) {
	for _, p := range []store.Price{usual(), full()} {
		if n := testing.AllocsPerRun(100, func() { _, _, _ = Charge(p, began, 48*time.Hour) }); n != 0 {
			t.Errorf("%+v: %v allocations", p, n)
		}
	}
}
