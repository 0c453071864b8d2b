package load

import (
	"context"
	"slices"
	"time"
)

const (
	// fillWindow is how many calls may wait for their answer, so that a busy node sets the pace.
	fillWindow = 8
	// fillLeaveRate is the BYEs a second after a fill, whose own rate is low so as not to overshoot.
	fillLeaveRate = 500
	// maxThinnings bounds the time that a fill takes on a node that never has good audio.
	maxThinnings = 3
)

// Filled is the outcome of Options.Fill.
type Filled struct {
	Admitted int
	Bad      float64 // share of the packets, with all of these callers
	Held     int     // callers during Report.Window
}

// fill dials until all seats are taken, or Options.Fill is over. A refused caller dials again, so that the rooms are full.
func (c *Crowd) fill(ctx context.Context) error {
	pace := time.NewTicker(time.Duration(float64(time.Second) / c.options.Rate))
	defer pace.Stop()
	for end := time.Now().Add(c.options.Fill); time.Now().Before(end) && c.Calls().Up < len(c.seats); {
		select {
		case now := <-pace.C:
			c.phone.repeat(now)
		case <-ctx.Done():
			return ctx.Err()
		}
		free := slices.IndexFunc(c.seats, func(s *seat) bool { return !c.phone.busy(s) })
		if free >= 0 && c.phone.pending() < fillWindow {
			c.phone.dial(c.seats[free])
		}
	}
	return nil
}

// thin finds how many callers a full node carries: while too many packets are bad, a tenth hang up, and it measures again.
// w is the measurement with all callers.
func (c *Crowd) thin(ctx context.Context, w Window) (_ Window, f Filled, err error) {
	up := c.Calls().Up
	f = Filled{Admitted: up, Bad: w.Bad(), Held: up}
	for range maxThinnings {
		if f.Admitted == len(c.seats) || w.Bad() < c.options.Bad {
			break
		}
		leaving := slices.DeleteFunc(slices.Clone(c.seats[f.Held*9/10:]), func(s *seat) bool { return !c.phone.busy(s) })
		if err := c.hangUp(ctx, leaving); err != nil {
			return w, f, err
		}
		if err := Sleep(ctx, time.Second); err != nil { // the node writes their records
			return w, f, err
		}
		f.Held = c.Calls().Up
		w, err = c.audio.measure(ctx)
		if err != nil {
			break
		}
	}
	return w, f, err
}
