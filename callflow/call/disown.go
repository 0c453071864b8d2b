package call

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// replicatedStays tracks the stays that a node would find in the call's checkpoint if it took the call over. That node charges them.
// A stay that has begun while this node was cut off from its site is in no checkpoint, so this node must charge it.
type replicatedStays struct {
	pending   time.Time   // of the checkpoint that the site has not confirmed yet
	confirmed time.Time   // of the last one that it has confirmed
	ended     []endedStay // the stays that have ended since, and that one of the two may have as open
}

type endedStay struct {
	service      store.Service
	began, ended time.Time
}

func (s endedStay) openAt(t time.Time) bool { return !s.began.After(t) && s.ended.After(t) }

// saved notes a checkpoint, which replaces the pending one.
func (r *replicatedStays) saved(at time.Time) {
	r.pending = at
	r.ended = slices.DeleteFunc(r.ended, func(s endedStay) bool { return !s.openAt(r.confirmed) })
}

func (r *replicatedStays) noteEnd(stay *billing.Stay, at time.Time) {
	if s := (endedStay{stay.Participant.Rate.Service, stay.Began(), at}); s.openAt(r.confirmed) || s.openAt(r.pending) {
		r.ended = append(r.ended, s)
	}
}

// has reports whether the confirmed checkpoint has a stay that is still open.
func (r *replicatedStays) has(stay *billing.Stay) bool { return !stay.Began().After(r.confirmed) }

// hasPredecessorOf reports whether the confirmed checkpoint has an earlier stay of the same service as open. The new owner continues
// that stay through the time of the given one.
func (r *replicatedStays) hasPredecessorOf(stay *billing.Stay) bool {
	return slices.ContainsFunc(r.ended, func(s endedStay) bool { return s.service == stay.Participant.Rate.Service && s.openAt(r.confirmed) })
}

// noteReplication runs at each tick, and before each checkpoint.
func (ch *Charge) noteReplication() {
	if r := &ch.replicated; !r.pending.IsZero() && ch.call.Failover.custody().IsReplicated(ch.call.Row.ID) {
		r.confirmed, r.pending = r.pending, time.Time{}
	}
}

// disown ends the stays of a call that another node has taken away.
func (ch *Charge) disown() {
	c, now := ch.call, ch.call.Now()
	ch.noteReplication()
	for stay := range ch.stays {
		if !c.Answered() || c.Failover.custody() == nil || ch.replicated.has(stay) {
			stay.Disown()
			continue
		}
		e := ch.evidence(now, store.CauseMoved)
		e.Stay.Secondary = stay != ch.Stay
		if extra := ch.extras[stay.Participant.Rate.Service]; extra != nil {
			e.Stay = extra.evidence()
		}
		if quiet, _ := c.Leg.Quiet(); quiet > now.Sub(c.answeredAt) || ch.replicated.hasPredecessorOf(stay) {
			e = ending.Evidence{} // the caller was never heard here, or pays for this time at the other node
		} else {
			e.SilentSince = Earliest(e.SilentSince, now.Add(-quiet))
		}
		stay.DisownUnreplicated(e)
	}
}
