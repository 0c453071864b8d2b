package routing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// Route is a carrier that can take a call.
type Route struct {
	Carrier store.Carrier
	Route   store.Route
	// Rate is the carrier's price for the number, in Currency, which is empty if the price is unknown.
	Rate     store.Rate
	Currency string
	// Number is set if the carrier knows the called emergency number by other digits.
	Number string
}

// Table has the candidates for route selection.
type Table struct {
	Routes   []store.Route
	Carriers []store.Carrier
	// Price returns a carrier's rate for the number and its currency, which is empty if unknown. A blocked rate excludes the carrier.
	Price func(store.Carrier) (store.Rate, string)
}

// Chance returns a random number in [0, n).
type Chance func(n int) int

// Routes returns the routes for a number with its country code, in the order in which to try them.
func Routes(number string, at time.Time, t Table, chance Chance) []Route {
	return t.choose(func(r store.Route) bool {
		return r.Kind == store.RouteOrdinary && strings.HasPrefix(number, r.Prefix) && open(r, at)
	}, chance)
}

func (t Table) choose(applies func(store.Route) bool, chance Chance) []Route {
	carriers := map[store.CarrierID]store.Carrier{}
	for _, c := range t.Carriers {
		if !c.Off {
			carriers[c.ID] = c
		}
	}
	var fit []Route
	for _, r := range t.Routes {
		c, there := carriers[r.CarrierID]
		if !there || !applies(r) {
			continue
		}
		w := Route{Carrier: c, Route: r}
		w.Rate, w.Currency = t.Price(c)
		if w.Rate.State != store.RateBlocked || r.Kind == store.RouteEmergency {
			fit = append(fit, w)
		}
	}
	slices.SortStableFunc(fit, compareRoutes)
	for from := 0; from < len(fit); {
		to := from + 1
		for to < len(fit) && compareRoutes(fit[from], fit[to]) == 0 {
			to++
		}
		shuffleByWeight(fit[from:to], chance)
		from = to
	}
	return uniqueCarriers(fit)
}

// compareRoutes orders routes by preference. Ties are broken at random.
func compareRoutes(a, b Route) int {
	priced := func(w Route) int {
		if w.Currency != "" {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(len(b.Route.Region), len(a.Route.Region)),
		cmp.Compare(len(b.Route.Prefix), len(a.Route.Prefix)), cmp.Compare(a.Route.Priority, b.Route.Priority),
		cmp.Compare(priced(a), priced(b)), cmp.Compare(a.Rate.PerMinute, b.Rate.PerMinute))
}

// shuffleByWeight shuffles equal routes, so that each comes first in proportion to its weight.
func shuffleByWeight(ways []Route, chance Chance) {
	for i := range ways {
		sum := 0
		for _, w := range ways[i:] {
			sum += w.Route.Weight
		}
		drawn := chance(sum)
		for j, w := range ways[i:] {
			if drawn -= w.Route.Weight; drawn < 0 {
				ways[i], ways[i+j] = ways[i+j], ways[i]
				break
			}
		}
	}
}

// uniqueCarriers keeps only the first route of each carrier.
func uniqueCarriers(ways []Route) []Route {
	seen := map[store.CarrierID]bool{}
	return slices.DeleteFunc(ways, func(w Route) bool {
		before := seen[w.Carrier.ID]
		seen[w.Carrier.ID] = true
		return before
	})
}

// open reports whether a route may be used at a time.
func open(r store.Route, at time.Time) bool {
	if r.When == (week.Span{}) {
		return true
	}
	zone, err := week.Zone(r.Zone)
	if err != nil {
		return false // such a route cannot be stored
	}
	clock := at.In(zone)
	holds, _ := r.When.At(clock.Weekday(), clock.Hour()*60+clock.Minute())
	return holds
}

// calledParty lists the SIP statuses (RFC 3261 section 21) that concern the callee or the number, so another carrier would return the
// same.
var calledParty = []int{404, 410, 480, 484, 485, 486, 487, 600, 603, 604, 607, 608}

// MayTryNext reports whether to try another carrier after a SIP status, which is 0 if there was no response.
func MayTryNext(status int) bool { return !slices.Contains(calledParty, status) }
