package selection

import "time"

const (
	// shedInterval leaves time to see whether the last step was enough.
	shedInterval = 3 * time.Second
	// The calm before a step back doubles each time that one has brought the overload back.
	minCalm, maxCalm = 5 * time.Second, 80 * time.Second
)

// Governor sheds video step by step while a resource is overloaded, and restores it slowly. The zero value is ready.
type Governor struct {
	limit             Limit
	calm              time.Duration
	nextShed, relaxAt time.Duration
	trialUntil        time.Duration // an overload until then is blamed on the last step back
}

// Observe takes the state of the resource, at least once a second.
func (g *Governor) Observe(overloaded bool, now time.Duration) {
	switch {
	case overloaded && now >= g.nextShed:
		if now < g.trialUntil {
			g.calm = min(2*g.calm, maxCalm)
		} else if g.limit == Unlimited {
			g.calm = minCalm
		}
		g.limit, g.nextShed, g.relaxAt, g.trialUntil = min(g.limit+1, NoVideo), now+shedInterval, now+g.calm, 0
	case overloaded:
		g.relaxAt = now + g.calm
	case g.limit > Unlimited && now >= g.relaxAt:
		g.limit, g.relaxAt, g.trialUntil = g.limit-1, now+minCalm, now+2*minCalm
	}
}

// Limit returns the limit in force.
func (g *Governor) Limit() Limit { return g.limit }
