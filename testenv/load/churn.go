package load

import (
	"context"
	"math/rand/v2"
	"time"
)

const (
	// churnStep is the interval of checks for due joins and leaves. At most one call begins per step.
	churnStep = 20 * time.Millisecond
	// vacantTime is how long a seat is empty between two callers.
	vacantTime = time.Second
	// redialDelay is the wait after a caller was refused or hung up on.
	redialDelay = 5 * time.Second
)

// Churn replaces callers until ctx is done, and then returns nil. Call Enter first. Each caller stays a random time, and the next takes
// its seat soon after.
func (c *Crowd) Churn(ctx context.Context) error {
	tick := time.NewTicker(churnStep)
	defer tick.Stop()
	turns, now := make([]seatTurn, len(c.seats)), time.Now()
	for i := range turns {
		turns[i] = seatTurn{taken: true, until: now.Add(c.stay())}
	}
	for {
		select {
		case now = <-tick.C:
		case <-ctx.Done():
			return c.settled(context.WithoutCancel(ctx))
		}
		c.phone.repeat(now)
		mayDial := true
		for i, s := range c.seats {
			if c.churn(s, &turns[i], now, mayDial) {
				mayDial = false
			}
		}
	}
}

// seatTurn says until when a seat is taken, or empty.
type seatTurn struct {
	taken bool
	until time.Time
}

// churn performs a seat's due action, and reports whether it dialled.
func (c *Crowd) churn(s *seat, t *seatTurn, now time.Time, mayDial bool) (dialled bool) {
	busy := c.phone.busy(s)
	switch {
	case t.taken && !busy: // refused, or hung up on
		*t = seatTurn{until: now.Add(redialDelay)}
	case now.Before(t.until):
	case t.taken:
		c.phone.hangUp(s)
		*t = seatTurn{until: now.Add(vacantTime)}
	case !busy && mayDial:
		c.phone.dial(s)
		*t = seatTurn{taken: true, until: now.Add(c.stay())}
		return true
	}
	return false
}

// stay returns a stay's length: enough to hear the room, plus a memoryless random time.
func (c *Crowd) stay() time.Duration {
	least := c.options.Settle + 2*shortestHeard
	return least + time.Duration(rand.ExpFloat64()*float64(max(0, c.options.Stay-least)))
}
