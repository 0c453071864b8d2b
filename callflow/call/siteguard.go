package call

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Standby is a node's view of its standby site; standby.Guard implements it. Only Offer blocks.
type Standby interface {
	Site() string
	// Outcome returns the outcome of a call with a Migration.Term.
	Outcome(call store.CallID, term uint64) SiteOutcome
	// Evacuates reports whether calls must leave the site, and the standby site takes them.
	Evacuates() bool
	// Offer asks the standby site to take a call over within a time. It returns nil if the call has moved.
	Offer(ctx context.Context, call store.CallID, checkpoint []byte, within time.Duration) error
	// Follows reports whether the standby site takes over the service addresses too.
	Follows() bool
}

// SiteOutcome is the standby site's answer about a call. The zero value means that it has not touched the call.
type SiteOutcome struct {
	Moved bool
	// Attempt grows with each takeover of the call that has failed.
	Attempt uint64
	// Lapse identifies the current time without contact, in which it may take any call over. It is 0 while there is contact.
	Lapse uint64
	// Early is set at the beginning of a lapse, before a takeover can have begun.
	Early bool
	// Pending is set during a lapse just after a start or a stall of this node, while an answer may still come.
	Pending bool
}

// siteGuard keeps a call from having an owner at each of two sites. Except for the atomic fields, the call's turn owns it.
type siteGuard struct {
	call      *Call
	migration Migration // constant, and without the fields of a takeover
	attempt   uint64    // the last SiteOutcome.Attempt that was undone
	floor     uint32    // the CSeq of the last fence, which the checkpoint must have before the endpoint
	fencing   bool      // a fence has no response yet
	withheld  bool      // the standby site gets no copy of the checkpoint
	defended  uint64    // the last SiteOutcome.Lapse in which a fence was sent
	arrivedAt time.Time // when the call came from another site; zero once it is fenced against that

	// These are the last SiteOutcome.Lapse in which the endpoint has accepted a fence, and in which the call began without a copy.
	fenced, uncopied atomic.Uint64
}

// MigratedFrom returns the site from which the call has come, or "".
func (f *Failover) MigratedFrom() string { return f.site.migration.From }

func (g *siteGuard) standby() Standby { return g.call.Node.Replication.Standby }

func (g *siteGuard) outcome() SiteOutcome {
	if g.standby() == nil {
		return SiteOutcome{}
	}
	return g.standby().Outcome(g.call.Row.ID, g.migration.Term)
}

// arrived makes this site outrank the call's old one.
func (g *siteGuard) arrived(s *Snapshot) {
	for _, stay := range []*billing.StayState{s.Stay, s.Conferencing} {
		if stay != nil {
			stay.Participant.IngressTerm += termLeap
		}
	}
	for i := range s.Extras {
		s.Extras[i].Participant.IngressTerm += termLeap
	}
	g.uncopied.Store(g.outcome().Lapse)
	if s.Migration.Offered == 0 {
		g.arrivedAt = g.call.Now()
	}
}

// saving completes a checkpoint. isNew is set for the first one of a call, which needs no fence if the standby site never gets it.
func (g *siteGuard) saving(s *Snapshot, isNew bool) {
	s.Migration, s.Dialog.LocalCSeq = g.migration, max(s.Dialog.LocalCSeq, g.floor)
	if g.standby() == nil {
		return
	}
	lapse := g.outcome().Lapse
	if isNew {
		g.uncopied.Store(lapse)
	}
	g.withheld = lapse != 0 && (lapse == g.defended || lapse == g.uncopied.Load())
	if !g.withheld {
		s.Migration.Standby = g.standby().Site()
	}
	if s.Dialog.Network != signaling.Internal {
		g.call.Leg.Dialog().WithholdBye(g.doubtful)
	}
}

// doubtful reports whether the call may be the standby site's. Any goroutine may call it.
func (g *siteGuard) doubtful() bool {
	f, there := &g.call.Failover, g.outcome()
	if there.Moved || there.Lapse == 0 || there.Early || there.Lapse == g.uncopied.Load() || !f.answered.Load() {
		return there.Moved
	}
	if there.Lapse == g.fenced.Load() { // the endpoint may ignore the CSeq, or the standby site have passed it
		return g.call.Leg.HasStopped()
	}
	quiet, _ := g.call.Leg.Quiet()
	return quiet > freshTime || !f.reclaimable.Load()
}

func (g *siteGuard) tick(now time.Time) {
	c, f := g.call, &g.call.Failover
	if !f.answered.Load() || c.state == ended {
		return
	}
	switch there := g.outcome(); {
	case there.Moved:
		g.lose("the standby site has taken it over")
	case g.withheld && there.Lapse == 0:
		f.Save()
	case !c.Active() || f.Recovery != nil: // such an endpoint chooses its node itself
	case g.fencing: // another request might overtake that one
	case !g.arrivedAt.IsZero():
		if now.Sub(g.arrivedAt) >= settleTime {
			g.arrivedAt = time.Time{}
			g.fence(signaling.ArrivalLeap, func(error) {})
		}
	case there.Lapse == 0 && there.Attempt > g.attempt:
		g.attempt = there.Attempt
		f.reclaimed()
	case there.Lapse == 0 || there.Lapse == g.uncopied.Load():
	case there.Lapse != g.fenced.Load() || c.Leg.HasStopped():
		g.defend(there)
	}
}

// defend fences a call that is certainly still here. A fence could steal any other back, so its endpoint is only asked.
func (g *siteGuard) defend(there SiteOutcome) {
	c := g.call
	const overtaken = "its endpoint talks to another site"
	quiet, _ := c.Leg.Quiet()
	here := there.Early || quiet < freshTime && c.Failover.Outage() == 0 // RTP may have waited during a stall
	followsAddress := g.standby().Follows() && c.Leg.ServiceAddress().IsValid()
	switch {
	case here && !followsAddress && g.defended != there.Lapse: // once, because more leaps would pass the other site's
		g.defended = there.Lapse
		g.fence(signaling.FenceLeap, func(err error) {
			if err == nil {
				g.fenced.Store(there.Lapse)
			} else if errors.Is(err, signaling.ErrOvertaken) && c.Leg.HasStopped() && g.doubtful() {
				g.lose(overtaken)
			}
		})
	case quiet > freshTime:
		c.Leg.IfTakenOver(func() {
			if g.doubtful() {
				g.lose(overtaken)
			}
		})
	}
}

// fence sends a re-INVITE with a CSeq that leaps ahead, so that the endpoint refuses the other site's requests. It waits until this
// site has the new CSeq, because it must not shut out a failover within the site.
func (g *siteGuard) fence(leap uint32, done func(error)) {
	c, f := g.call, &g.call.Failover
	g.fencing, g.floor = true, c.Leg.Dialog().State().LocalCSeq+leap
	f.Save()
	c.Leg.Takeover().Fence(g.floor, func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, ownerTime)
		defer cancel()
		return f.custody().Replicated(ctx, c.Row.ID)
	}, func(err error) {
		g.fencing = false
		done(err)
	})
}

func (g *siteGuard) lose(why string) {
	c := g.call
	if c.state != ended {
		c.Node.Outcomes.departed(false)
		c.Failover.discard()
		c.Failover.Lose(why)
	}
}

// offer is Custody.Offer for the standby site.
func (g *siteGuard) offer(ctx context.Context, within time.Duration) error {
	c := g.call
	state, err := c.Failover.encode()
	if err == nil {
		err = g.standby().Offer(ctx, c.Row.ID, state, within)
	}
	if err == nil {
		c.Failover.discard()
	}
	return err
}
