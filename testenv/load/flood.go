package load

import (
	"context"
	"time"
)

// Flood begins calls at Options.Rate for a time, in the seats that are free, and hangs each up Options.Stay after its answer. It
// returns when all have ended. Fewer calls begin if there are too few seats, or the callers' processor cannot keep up.
func (c *Crowd) Flood(ctx context.Context, d time.Duration) error {
	const step = 5 * time.Millisecond
	began, dialled := time.Now(), 0
	for {
		if err := Sleep(ctx, step); err != nil {
			return err
		}
		now := time.Now()
		c.phone.repeat(now)
		leaving, calls := c.phone.answeredBefore(now.Add(-c.options.Stay))
		for _, s := range leaving {
			c.phone.hangUp(s)
		}
		if now.Sub(began) >= d && calls == 0 {
			return nil
		}
		for due := int(min(now.Sub(began), d).Seconds() * c.options.Rate); dialled < due; dialled++ {
			if s := c.seats[dialled%len(c.seats)]; !c.phone.busy(s) {
				c.phone.dial(s)
			}
		}
	}
}

// answeredBefore returns the seats whose calls were answered before a time, and the number of all calls.
func (p *phone) answeredBefore(t time.Time) (seats []*seat, calls int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.calls {
		if c.state == talking && c.answered.Before(t) {
			seats = append(seats, c.seat)
		}
	}
	return seats, len(p.calls)
}
