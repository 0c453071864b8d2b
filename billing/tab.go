package billing

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// tab has a participant's chargeable items: the paid part of the stay, and its voice call if that is charged. Both end together, and share
// one reservation.
type tab struct {
	start time.Time // of the stay
	legs  []rating.Leg
	gaps  store.Gaps // the legs are rated as if these were cut out
}

func tabOf(p store.Participant) tab {
	stay := rating.Leg{Price: p.Rate.Price, Start: p.JoinedAt.Add(waited(p))}
	if p.Waited == store.StillWaits {
		stay = rating.Leg{Price: free(), Start: p.JoinedAt}
	}
	t := tab{start: p.JoinedAt, legs: []rating.Leg{stay}, gaps: p.Gaps}
	if !p.Leg.IsZero() {
		t.legs = append(t.legs, rating.Leg{Price: p.Leg.Rate.Price, Start: p.Leg.Since})
	}
	return t
}

// talking returns a waiting participant's tab as if it paid from the start, which is the amount held for it.
func talking(p store.Participant) tab {
	if p.Waited == store.StillWaits {
		p.Waited = 0
	}
	return tabOf(p)
}

// cost returns the total cost for a duration of the stay.
func (t tab) cost(lasts time.Duration) (money.Amount, error) {
	return rating.Sum(t.legs, t.ratedEnd(lasts))
}

// ratedEnd returns the time until which the legs are rated for a duration of the stay.
func (t tab) ratedEnd(lasts time.Duration) time.Time {
	return t.start.Add(min(t.gaps.Served(t.start, lasts), rating.MaxStay))
}

// covered returns the duration that reserved pays for. If that does not reach beyond the grace times, it returns the free time and false.
func (t tab) covered(reserved money.Amount) (lasts time.Duration, ok bool, err error) {
	end, ok, err := rating.MaxEnd(t.legs, reserved)
	if err != nil {
		return 0, false, err
	}
	return t.gaps.Elapsed(t.start, max(end.Sub(t.start), 0)), ok, nil
}

// shares returns the amounts to try reserving for a share of time beyond lasted: its full cost, then less and less, down to the minimum
// charge.
func (t tab) shares(lasted, share time.Duration) (sums []money.Amount, err error) {
	least := lasted + time.Second
	for _, l := range t.legs {
		least = max(least, t.gaps.Elapsed(t.start, l.Price.Grace+time.Second+l.Start.Sub(t.start)))
	}
	for d := max(lasted+share, least); ; d = max(lasted+(d-lasted)/2, least) {
		sum, err := t.cost(d)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(sums, sum) {
			sums = append(sums, sum)
		}
		if d == least {
			return sums, nil
		}
	}
}
