package routing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/week"
)

// Way is a carrier that a call can go by.
type Way struct {
	Carrier store.Carrier
	Route   store.Route
	// Rate is what the carrier charges us for the number, in a currency; empty: that is not known.
	Rate     store.Rate
	Currency string
}

// Table is what is chosen from.
type Table struct {
	Routes   []store.Route
	Carriers []store.Carrier
	// Price is what a carrier charges for the number, and in which currency; empty: that is not known.
	// A carrier whose rate is blocked does not take the number.
	Price func(store.Carrier) (store.Rate, string)
}

// Chance returns a number from 0 to below n.
type Chance func(n int) int

// Ways are the carriers for a number with the code of its country, in the order in which to try them.
func Ways(number string, at time.Time, t Table, chance Chance) []Way {
	carriers := map[store.CarrierID]store.Carrier{}
	for _, c := range t.Carriers {
		if !c.Off {
			carriers[c.ID] = c
		}
	}
	var fit []Way
	for _, r := range t.Routes {
		c, there := carriers[r.CarrierID]
		if !there || !strings.HasPrefix(number, r.Prefix) || !open(r, at) {
			continue
		}
		w := Way{Carrier: c, Route: r}
		if w.Rate, w.Currency = t.Price(c); w.Rate.State != store.RateBlocked {
			fit = append(fit, w)
		}
	}
	slices.SortStableFunc(fit, better)
	for from := 0; from < len(fit); {
		to := from + 1
		for to < len(fit) && better(fit[from], fit[to]) == 0 {
			to++
		}
		draw(fit[from:to], chance)
		from = to
	}
	return onceEach(fit)
}

// better says which of two ways is tried first; 0: chance decides.
func better(a, b Way) int {
	priced := func(w Way) int {
		if w.Currency != "" {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(len(b.Route.Prefix), len(a.Route.Prefix)), cmp.Compare(a.Route.Priority, b.Route.Priority),
		cmp.Compare(priced(a), priced(b)), cmp.Compare(a.Rate.PerMinute, b.Rate.PerMinute))
}

// draw puts ways that are as good in an order by chance: each is first as often as its weight says.
func draw(ways []Way, chance Chance) {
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

// onceEach leaves out ways to a carrier that is tried before.
func onceEach(ways []Way) []Way {
	seen := map[store.CarrierID]bool{}
	return slices.DeleteFunc(ways, func(w Way) bool {
		before := seen[w.Carrier.ID]
		seen[w.Carrier.ID] = true
		return before
	})
}

// open says whether a route may be used at a time.
func open(r store.Route, at time.Time) bool {
	if r.When == (week.Span{}) {
		return true
	}
	zone, err := week.Zone(r.Zone)
	if err != nil {
		return false // no such route can be kept
	}
	clock := at.In(zone)
	holds, _ := r.When.At(clock.Weekday(), clock.Hour()*60+clock.Minute())
	return holds
}

// calledParty are the SIP statuses (RFC 3261 section 21) that are about the called person or number, and
// not about the carrier: another carrier would find the same.
var calledParty = []int{404, 410, 480, 484, 485, 486, 487, 600, 603, 604, 607, 608}

// MayTryNext says whether another carrier may do better, after one has refused a call with a SIP status;
// 0: it did not answer.
func MayTryNext(status int) bool { return !slices.Contains(calledParty, status) }
