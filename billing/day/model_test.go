package day

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// price models docs/operator/billing.md. Durations are in seconds.
type price struct {
	minute, night        money.Amount // the night is from 20:00 to 08:00 in Berlin
	first, next          int
	free, grace          int
	connect, least, most money.Amount
}

const cent = money.Unit / 100

var berlin = func() *time.Location {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		panic(err)
	}
	return zone
}()

// cost counts each second, in sixtieths of the smallest amount, so that nothing is ever divided but
// the sum.
func (p price) cost(began time.Time, lasted time.Duration) money.Amount {
	seconds := int(lasted / time.Second)
	if p.grace > 0 && seconds <= p.grace {
		return 0
	}
	sum := 60 * p.connect
	for begins, lasts := 0, p.first; begins == 0 || begins < seconds; begins, lasts = begins+lasts, p.next {
		minute := p.minute
		if hour := began.Add(time.Duration(begins) * time.Second).In(berlin).Hour(); hour >= 20 || hour < 8 {
			minute = p.night
		}
		for second := begins; second < begins+lasts; second++ {
			if second >= p.free {
				sum += minute
			}
		}
	}
	const step = money.Unit / 10_000 // four decimal places
	cost := max((sum+30*step)/(60*step)*step, p.least)
	if p.most > 0 && cost > p.most {
		cost = p.most
	}
	return cost
}

// stored converts p to a store.Price.
func (p price) stored() store.Price {
	seconds := func(n int) time.Duration { return time.Duration(n) * time.Second }
	s := store.Price{PerMinute: p.minute, First: seconds(p.first), Next: seconds(p.next), Free: seconds(p.free), Grace: seconds(p.grace),
		Connect: p.connect, Least: p.least, Most: p.most}
	if p.night != p.minute {
		s.Zone = "Europe/Berlin"
		s.Periods = []store.Period{{When: week.Span{Days: week.All, From: 20 * 60, To: 8 * 60}, PerMinute: p.night}}
	}
	return s
}

// Some of the examples of billing/rating/testdata/charges.txt.
func TestModel(t *testing.T) {
	all := price{minute: 3 * cent, night: 3 * cent, first: 60, next: 60, connect: 10 * cent, free: 60, grace: 5, least: 12 * cent, most: 100 * cent}
	night := price{minute: 3 * cent, night: cent, first: 60, next: 60}
	for _, c := range []struct {
		price  price
		began  string
		lasted time.Duration
		costs  money.Amount
	}{
		{price{minute: 27_000, night: 27_000, first: 1, next: 1}, "2026-03-02T12:00:00Z", time.Second, 500},
		{price{minute: 26_900, night: 26_900, first: 1, next: 1}, "2026-03-02T12:00:00Z", time.Second, 400},
		{price{minute: 3 * cent, night: 3 * cent, first: 30, next: 6}, "2026-03-02T12:00:00Z", 37 * time.Second, 21_000},
		{all, "2026-03-02T12:00:00Z", 5900 * time.Millisecond, 0},
		{all, "2026-03-02T12:00:00Z", 30 * time.Second, 12 * cent},
		{all, "2026-03-02T12:00:00Z", 2 * time.Minute, 13 * cent},
		{all, "2026-03-02T12:00:00Z", time.Hour, 100 * cent},
		{night, "2026-03-02T19:59:30+01:00", 2 * time.Minute, 4 * cent},
		{night, "2026-10-24T20:00:00+02:00", 14 * time.Hour, 960 * cent},
	} {
		began, err := time.Parse(time.RFC3339, c.began)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.price.cost(began, c.lasted); got != c.costs {
			t.Errorf("%+v from %s for %v costs %s, not %s", c.price, c.began, c.lasted, got, c.costs)
		}
	}
}
