package call

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// minService is how long a call must be served between two outages for them to count separately.
const minService = time.Second

// interruptions are the times in which a fault of ours has kept a call from being served: a slow failover, a stall of this node, or
// the loss of its conference or its other party.
type interruptions struct {
	gaps   store.Gaps // those that are free, by this node's clock
	latest store.Gap  // it may be too short so far
	// orphaned is since when a restored call has had no node. Unlike Failover.LastAlive it ignores the
	// endpoint's silence, which is no fault of ours.
	orphaned time.Time
	// By the media engine's clock: when such a call has arrived, and the end of the last stall that has been noted.
	arrived, thawed time.Duration
}

// Interrupted notes an outage that the call has survived. A long one is free.
func (ch *Charge) Interrupted(from, until time.Time) {
	if from.IsZero() {
		return
	}
	i := &ch.interruptions
	i.latest, _ = store.Gap{From: from, Until: until}.Join(i.latest, minService)
	if i.latest.Length() >= ending.MinGap {
		i.gaps = i.gaps.With(i.latest)
	}
}

// orphan notes since when a restored call has had no node. A node or a site that hands a call over has served it so far.
func (ch *Charge) orphan(s *Snapshot, signs ending.Signs) {
	since := signs.UnservedSince(ch.call.Now())
	if !s.Migration.pending() && ch.call.Node.Replication.Run(s.Call.Node, s.Run).Alive {
		since = ch.call.Now()
	}
	if s.Migration.Offered == 0 {
		ch.interruptions.orphaned = since
	}
}

// arrive notes that the stalls of this node affect a restored call from now on.
func (ch *Charge) arrive() { ch.interruptions.arrived = ch.call.Node.Legs.Media.Now() }

// takenOver notes the time for which a restored call has had no node.
func (ch *Charge) takenOver() {
	ch.Interrupted(ch.interruptions.orphaned, ch.call.Now())
	ch.excludeGaps()
	ch.storeGaps()
}

// noteStall returns the node's latest stall, unless the call was at another node then.
func (ch *Charge) noteStall() ending.Stall {
	i, media := &ch.interruptions, ch.call.Node.Legs.Media
	last := media.LastStall()
	if last.Until <= i.arrived {
		return ending.Stall{}
	}
	origin := ch.call.Now().Add(-media.Now())
	stall := ending.Stall{Since: origin.Add(last.Since), Until: origin.Add(last.Until)}
	if last.Until > i.thawed {
		i.thawed = last.Until
		ch.Interrupted(stall.Since, stall.Until)
	}
	return stall
}

// excludeGaps passes the gaps on to the stays. One that begins later needs them too, because its voice call is charged from the answer.
func (ch *Charge) excludeGaps() {
	gaps, changed := ch.interruptions.gaps, false
	if len(gaps) == 0 || !ch.call.Answered() {
		return
	}
	for stay := range ch.stays {
		changed = stay.Exclude(gaps) || changed
	}
	if last := gaps[len(gaps)-1]; changed {
		ch.call.Step("outage", OK, last.Length().Round(time.Second).String()+" are not charged")
	}
}

// storeGaps reports whether a stay had new gaps.
func (ch *Charge) storeGaps() (changed bool) {
	for stay := range ch.stays {
		changed = stay.StoreGaps() || changed
	}
	return changed
}

// meterGaps applies new gaps at once, so that they use up no funds. After a stall it replicates them only when the call is known to go
// on here.
func (ch *Charge) meterGaps() {
	ch.noteStall()
	ch.excludeGaps()
	if f := &ch.call.Failover; f.Outage() == 0 && ch.storeGaps() {
		ch.call.Flush()
		f.Save()
	}
}
