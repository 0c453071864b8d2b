package call

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// interruptions are the times in which a fault of ours has kept a call from being served: a slow failover, a stall of this node, or
// the loss of its conference or its other party.
type interruptions struct {
	gaps store.Gaps // those that are free, by this node's clock
	// orphaned is the last sign of life of the node that a restored call comes from. Unlike Failover.LastAlive it ignores the
	// endpoint's silence, which is no fault of ours.
	orphaned time.Time
	// By the media engine's clock: when such a call has arrived, and the end of the last stall that has been noted.
	arrived, thawed time.Duration
}

// Interrupted notes an outage that the call has survived. A long one is free.
func (ch *Charge) Interrupted(from, until time.Time) {
	if !from.IsZero() && until.Sub(from) >= ending.MinGap {
		ch.interruptions.gaps = ch.interruptions.gaps.With(store.Gap{From: from, Until: until})
	}
}

// orphan notes since when a restored call has had no node. A node or a site that hands a call over has served it so far.
func (ch *Charge) orphan(s *Snapshot, lastAlive time.Time) {
	if !s.Migration.pending() && ch.call.Node.Replication.Run(s.Call.Node, s.Run).Alive {
		lastAlive = ch.call.Now()
	}
	if s.Migration.Offered == 0 {
		ch.interruptions.orphaned = lastAlive
	}
}

// takenOver notes the time for which a restored call has had no node.
func (ch *Charge) takenOver() {
	ch.interruptions.arrived = ch.call.Node.Legs.Media.Now()
	ch.Interrupted(ch.interruptions.orphaned, ch.call.Now())
	ch.excludeGaps()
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

// excludeGaps passes the gaps on to the stays, and reports whether that has changed any. A stay that begins later needs them too,
// because its voice call is charged from the answer.
func (ch *Charge) excludeGaps() (changed bool) {
	gaps := ch.interruptions.gaps
	if len(gaps) == 0 || !ch.call.Answered() {
		return false
	}
	for stay := range ch.stays {
		changed = stay.Exclude(gaps) || changed
	}
	if last := gaps[len(gaps)-1]; changed {
		ch.call.Step("outage", OK, last.Until.Sub(last.From).Round(time.Second).String()+" are not charged")
	}
	return changed
}

// meterGaps replicates new gaps. After a stall it waits until the call is known to go on here.
func (ch *Charge) meterGaps() {
	ch.noteStall()
	if f := &ch.call.Failover; f.Outage() == 0 && ch.excludeGaps() {
		f.Save()
	}
}
