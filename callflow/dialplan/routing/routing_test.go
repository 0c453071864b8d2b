package routing

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// monday is a Monday at noon in UTC.
var monday = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

// table has carriers a to d, of which d is off, and whose prices are 3, 1 and 2; that of c is not known.
func table(routes ...store.Route) Table {
	t := Table{Price: func(c store.Carrier) (store.Rate, string) {
		price, known := map[string]money.Amount{"a": 3, "b": 1}[c.Name]
		if !known {
			return store.Rate{}, ""
		}
		return store.Rate{Price: store.Price{PerMinute: price}}, "EUR"
	}}
	for _, name := range []string{"a", "b", "c", "d"} {
		t.Carriers = append(t.Carriers, store.Carrier{ID: store.CarrierID(name), Name: name, Off: name == "d"})
	}
	for i, r := range routes {
		r.ID, r.Weight = store.RouteID(fmt.Sprint(i)), max(r.Weight, 1)
		t.Routes = append(t.Routes, r)
	}
	return t
}

func names(ways []Route) (text string) {
	for _, w := range ways {
		text += w.Carrier.Name
	}
	return text
}

func first(int) int { return 0 }

// Routes are ordered by prefix, priority and price. Closed, disabled and non-matching ones are omitted, and each carrier appears once.
func TestOrder(t *testing.T) {
	office, err := week.Parse("mon-fri 08:00-18:00")
	if err != nil {
		t.Fatal(err)
	}
	for want, routes := range map[string][]store.Route{
		"":    {{CarrierID: "a", Prefix: "43"}, {CarrierID: "d"}, {CarrierID: "gone"}},
		"cba": {{CarrierID: "a"}, {CarrierID: "b", Prefix: "49"}, {CarrierID: "c", Prefix: "4989"}},
		"acb": {{CarrierID: "a"}, {CarrierID: "b", Priority: 2}, {CarrierID: "c", Priority: 1}},
		"bac": {{CarrierID: "c"}, {CarrierID: "a"}, {CarrierID: "b"}, {CarrierID: "b", Priority: 5}},
		"ab":  {{CarrierID: "b", When: office, Zone: "America/Los_Angeles"}, {CarrierID: "a", When: office, Zone: "Europe/Berlin", Prefix: "4"}, {CarrierID: "b", Priority: 9}},
	} {
		if got := names(Routes("498912", monday, table(routes...), first)); got != want {
			t.Errorf("%s, not %s: %+v", got, want, routes)
		}
	}
}

// Routes of equal rank get calls in proportion to their weights.
func TestWeights(t *testing.T) {
	same := table(store.Route{CarrierID: "a", Weight: 3}, store.Route{CarrierID: "b", Weight: 1})
	same.Price = func(store.Carrier) (store.Rate, string) { return store.Rate{}, "" }
	random, count := rand.New(rand.NewPCG(1, 2)), 0
	const calls = 10_000
	for range calls {
		if ways := Routes("1", monday, same, random.IntN); len(ways) != 2 {
			t.Fatal(ways)
		} else if ways[0].Carrier.Name == "a" {
			count++
		}
	}
	if count < calls*70/100 || count > calls*80/100 {
		t.Errorf("%d of %d calls go by the carrier that is to have three of four", count, calls)
	}
}

// For any table, every route matches, each eligible carrier appears exactly once, and the best routes come first.
func TestRoutesOfAnyTable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.StringMatching(`[1-3]{0,3}`)
		var routes []store.Route
		for range rapid.IntRange(0, 12).Draw(t, "routes") {
			routes = append(routes, store.Route{CarrierID: store.CarrierID(rapid.SampledFrom([]string{"a", "b", "c", "d"}).Draw(t, "carrier")), Prefix: digits.Draw(t, "prefix"),
				Priority: rapid.IntRange(0, 2).Draw(t, "priority"), Weight: rapid.IntRange(1, 3).Draw(t, "weight")})
		}
		number, seed := digits.Draw(t, "number"), rapid.Uint64().Draw(t, "seed")
		ways := Routes(number, monday, table(routes...), rand.New(rand.NewPCG(seed, 0)).IntN)
		got := names(ways)
		for i, w := range ways {
			if !strings.HasPrefix(number, w.Route.Prefix) || strings.Count(got, w.Carrier.Name) != 1 || w.Carrier.Off {
				t.Fatalf("%s for %s", got, number)
			}
			if i > 0 && compareRoutes(ways[i-1], w) > 0 {
				t.Fatalf("%+v comes before %+v", ways[i-1], w)
			}
		}
		for _, r := range routes {
			if r.CarrierID != "d" && strings.HasPrefix(number, r.Prefix) && !strings.Contains(got, string(r.CarrierID)) {
				t.Fatalf("%s is left out of %s", r.CarrierID, got)
			}
		}
	})
}

// A busy person is not called again by another carrier; one that fails is followed by the next.
func TestMayTryNext(t *testing.T) {
	for status, want := range map[int]bool{0: true, 302: true, 401: true, 403: true, 408: true, 488: true, 500: true, 503: true, 504: true,
		404: false, 480: false, 486: false, 487: false, 600: false, 603: false} {
		if MayTryNext(status) != want {
			t.Errorf("%d: %v", status, !want)
		}
	}
}
