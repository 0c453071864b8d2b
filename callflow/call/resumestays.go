package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/billing"
)

// resumeStays takes the stays over, even if the database is unavailable. began is the start of the failover.
func (f *Failover) resumeStays(s *Snapshot, began time.Time) {
	c, saved := f.call, f.call.Node.Replication.savedAt(s)
	c.Charge.Stay = f.resumeStay(*s.Stay, saved)
	if s.Conferencing != nil {
		c.Charge.Conferencing = f.resumeStay(*s.Conferencing, saved)
	}
	for _, st := range s.Extras {
		c.Charge.addExtra(f.resumeStay(st, saved), began, failoverPause)
	}
	c.Charge.inherited, c.Charge.replicated.confirmed = s.Leaving != "", c.Now()
	c.Emit(StayResumed{})
}

func (f *Failover) resumeStay(st billing.StayState, saved time.Time) *billing.Stay {
	c := f.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	stay, err := c.Node.Billing.Resume(ctx, st, saved, c.Node.Place, c.Node.Incarnation)
	if err != nil {
		c.Log().Error("recording the stay's new node in the database failed; it will be retried", "error", err)
	}
	return stay
}

func (f *Failover) claimStays() {
	c := f.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	for stay := range c.Charge.stays {
		if err := stay.Claim(ctx); err != nil {
			c.Log().Error("recording the stay's node in the database failed; it will be retried", "error", err)
		}
	}
}
