package usage

import (
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Days are those of the time zone, also where it changes its clocks.
func TestUsageByDay(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	at := func(text string) store.UsageSum {
		begins, err := time.Parse(time.RFC3339, text)
		if err != nil {
			t.Fatal(err)
		}
		return store.UsageSum{At: begins, Currency: "EUR", Stays: 1, Duration: time.Minute, Amount: money.Unit}
	}
	day := func(day string, n int64) v1.Usage {
		return v1.Usage{Day: day, Currency: "EUR", Stays: n, DurationSeconds: 60 * n, Amount: money.Amount(n) * money.Unit}
	}
	got := byDay([]store.UsageSum{at("2026-03-28T22:45:00Z"), at("2026-03-28T23:00:00Z"), at("2026-03-29T21:45:00Z"),
		at("2026-03-29T22:00:00Z")}, berlin)
	if want := []v1.Usage{day("2026-03-28", 1), day("2026-03-29", 2), day("2026-03-30", 1)}; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}
