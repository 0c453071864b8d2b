package rating

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func drawFunds(t *rapid.T) money.Amount {
	return money.Amount(rapid.Int64Range(0, 500*int64(money.Unit)).Draw(t, "funds"))
}

// The granted duration is exactly the affordable one.
func TestMaxDurationIsTheLastSecondThatFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p, start, funds := drawPrice(t), drawStart(t), drawFunds(t)
		d, ok, err := maxDuration(p, start, funds)
		if err != nil {
			t.Fatal(err)
		}
		least := time.Duration(0)
		if p.Grace > 0 {
			least = p.Grace + time.Second
		}
		if _, cost, _ := Charge(p, start, least); ok != (cost <= funds) {
			t.Fatalf("%v for funds of %s, and what comes after the grace time costs %s", ok, funds, cost)
		}
		if !ok {
			if d != p.Grace {
				t.Fatalf("%v for nothing, with a grace time of %v", d, p.Grace)
			}
			return
		}
		if _, cost, err := Charge(p, start, d); err != nil || cost > funds {
			t.Fatalf("%v cost %s, more than %s", d, cost, funds)
		}
		if d == MaxStay {
			return
		}
		if _, more, err := Charge(p, start, d+time.Second); err == nil && more <= funds {
			t.Fatalf("a second more than %v costs %s and fits %s", d, more, funds)
		}
	})
}

// A callback. The first call is up at 12:00 and costs 0.02 a minute; the second one is
// answered 40 s later and costs 0.10 and 0.05 a minute. For 1.00:
//
//	12:00:00  first   0.02 for each minute that has begun
//	12:00:40  second  0.10 + 0.05 for each minute that has begun
//	12:12:40          13 × 0.02 + 0.10 + 12 × 0.05 = 0.96; the 13th minute of the second
//	                  would make it 1.01
func TestBothCallsOfACallbackFitTheFunds(t *testing.T) {
	first := store.Price{PerMinute: 20_000, First: time.Minute, Next: time.Minute}
	second := store.Price{PerMinute: 50_000, First: time.Minute, Next: time.Minute, Connect: 100_000}
	legs := []Leg{{second, began.Add(40 * time.Second)}, {first, began}} // in any order
	end, ok, err := MaxEnd(legs, money.Unit)
	if want := began.Add(12*time.Minute + 40*time.Second); !ok || err != nil || !end.Equal(want) {
		t.Errorf("until %v, %v, %v; want %v", end, ok, err, want)
	}
	// 0.16 pays for the first call, and not for the second to begin: 0.02 + 0.15.
	end, ok, err = MaxEnd(legs, 160_000)
	if want := began.Add(39 * time.Second); ok || err != nil || !end.Equal(want) {
		t.Errorf("until %v, %v, %v; want %v", end, ok, err, want)
	}
	// 0.01 pays for nothing.
	if end, ok, err = MaxEnd(legs, 10_000); ok || err != nil || !end.Equal(began) {
		t.Errorf("until %v, %v, %v", end, ok, err)
	}
	// The second call is to begin when the money is long gone, or never.
	for _, later := range []time.Duration{time.Hour, 2 * MaxStay} {
		legs[0].Start = began.Add(later)
		if end, ok, err = MaxEnd(legs, 100_000); ok || err != nil || !end.Equal(began.Add(5*time.Minute)) {
			t.Errorf("until %v, %v, %v", end, ok, err)
		}
	}
}

// Any set of legs fits the funds until the end, but not a second longer.
func TestMaxEndIsTheLastSecondThatFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		legs := make([]Leg, rapid.IntRange(1, 4).Draw(t, "legs"))
		start, funds := drawStart(t), drawFunds(t)
		for i := range legs {
			legs[i] = Leg{drawPrice(t), start.Add(drawLength(t, 10*time.Minute))}
		}
		begun := legs[0].Start
		for _, l := range legs {
			if l.Start.Before(begun) {
				begun = l.Start
			}
		}
		cost := func(end time.Time) (sum money.Amount) {
			for _, l := range legs {
				if d := end.Sub(l.Start); d >= 0 && d <= MaxStay {
					_, amount, err := Charge(l.Price, l.Start, d)
					if err != nil {
						t.Fatal(err)
					}
					sum += amount
				}
			}
			return sum
		}
		end, ok, err := MaxEnd(legs, funds)
		if err != nil || end.Before(begun) {
			t.Fatal(end, err)
		}
		if total := cost(end); total > funds && (ok || !end.Equal(begun)) {
			t.Fatalf("%s until %v, more than %s", total, end, funds)
		}
		if total := cost(end.Add(time.Second)); total <= funds && end.Sub(begun) < MaxStay {
			t.Fatalf("%s until a second after %v, which fits %s", total, end, funds)
		}
	})
}

// maxDuration is MaxEnd for one call.
func maxDuration(p store.Price, start time.Time, funds money.Amount) (time.Duration, bool, error) {
	end, ok, err := MaxEnd([]Leg{{p, start}}, funds)
	return end.Sub(start), ok, err
}
