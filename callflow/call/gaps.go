package call

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/store"
)

const (
	// minService is how long a call must be served between two outages for them to count separately.
	minService = time.Second
	// maxUnserved is how long an outage suspends the credit control, while a carrier may still charge for the call. It outlasts the
	// wait for a conference or another party.
	maxUnserved = 2 * time.Minute
	// turnLag bounds the time from a call's last turn to the beginning of a stall.
	turnLag = 2 * time.Second
)

// interruptions are the times in which a fault of ours has kept a call from being served: a slow failover, a stall of this node, or
// the loss of its service address, its conference or its other party.
type interruptions struct {
	gaps   store.Gaps              // those that are free, by this node's clock
	latest intern.Value[store.Gap] // it may be too short so far
	// replicated is the sum of the gaps when meterGaps last took a checkpoint.
	replicated time.Duration
	// savedOpen is set if the last checkpoint has an outage that had not ended.
	savedOpen bool
	// orphaned is since when a restored call has had no node. Unlike Failover.LastAlive it ignores the
	// endpoint's silence, which is no fault of ours.
	orphaned time.Time
	// addressLost is since when the call's service address is missing, or zero.
	addressLost time.Time
	// By the media engine's clock: when such a call has arrived, and the end of the last stall that has been noted.
	arrived, thawed time.Duration
}

// Interrupted notes an outage that the call has survived. A long one is free.
func (ch *Charge) Interrupted(from, until time.Time) {
	if from.IsZero() {
		return
	}
	i := &ch.interruptions
	latest, _ := store.Gap{From: from, Until: until}.Join(i.latest.Get(), minService)
	i.latest.Set(latest)
	if latest.Length() >= ending.MinGap {
		i.gaps = i.gaps.With(latest)
	}
}

// noteAddress follows the outages in which the call's service address is missing. quiet is the time since the endpoint's last RTP.
func (ch *Charge) noteAddress(missing bool, quiet time.Duration, now time.Time) {
	i := &ch.interruptions
	if missing {
		i.addressLost = Earliest(i.addressLost, now.Add(-min(quiet, turnLag)))
		return
	}
	ch.Interrupted(i.addressLost, now)
	i.addressLost = time.Time{}
}

// AddressLost returns since when the service address of an answered call is missing, or zero.
func (ch *Charge) AddressLost() time.Time { return ch.interruptions.addressLost }

// Interruptible is a Part that reports outages to Charge.Interrupted when they end.
type Interruptible interface {
	Part
	// UnservedSince returns the beginning of one that still lasts, or zero.
	UnservedSince() time.Time
}

// unservedSince returns the beginning of an outage that has not ended yet, or zero.
func (ch *Charge) unservedSince(now time.Time) time.Time {
	since := Earliest(ch.call.Leg.Presence().WithheldSince(), ch.AddressLost())
	if p, found := Find[Interruptible](ch.call); found {
		since = Earliest(since, p.UnservedSince())
	}
	if since.IsZero() || now.Sub(since) > maxUnserved {
		return time.Time{}
	}
	open, _ := store.Gap{From: since, Until: now}.Join(ch.interruptions.latest.Get(), minService)
	return open.From
}

// SavedGap is an outage in a checkpoint. Its times count from the call's answer.
type SavedGap struct {
	From  time.Duration `json:"From"`
	Until time.Duration `json:"Until"`
	// Open is set if it had not ended. Its end then causes another checkpoint.
	Open bool `json:"Open,omitempty"`
}

// saveGaps includes an outage that still lasts.
func (ch *Charge) saveGaps(now time.Time) (saved []SavedGap) {
	c := ch.call
	if !c.Answered() {
		return nil
	}
	for _, g := range ch.interruptions.gaps {
		saved = append(saved, SavedGap{From: g.From.Sub(c.answeredAt), Until: g.Until.Sub(c.answeredAt)})
	}
	since := ch.unservedSince(now)
	ch.interruptions.savedOpen = !since.IsZero()
	if !since.IsZero() {
		saved = append(saved, SavedGap{From: since.Sub(c.answeredAt), Until: now.Sub(c.answeredAt), Open: true})
	}
	return saved
}

// saveOpenGap takes a checkpoint when an outage has begun or ended.
func (ch *Charge) saveOpenGap(since, now time.Time) {
	f, i := &ch.call.Failover, &ch.interruptions
	begun, ended := !i.savedOpen && !since.IsZero() && now.Sub(since) >= ending.MinOutage, i.savedOpen && since.IsZero()
	if (begun || ended) && ch.call.Answered() && f.Outage() == 0 {
		i.savedOpen = begun
		f.Save()
	}
}

// restoreGaps follows orphan. An open outage has lasted until its node was lost, unless the checkpoint is a stale copy.
func (ch *Charge) restoreGaps(s *Snapshot) {
	answeredAt := ch.call.answeredAt
	for _, g := range s.Gaps {
		if g.Open && !s.Migration.Stale {
			g.Until = max(g.Until, min(ch.interruptions.orphaned.Sub(answeredAt), g.From+maxUnserved))
		}
		ch.Interrupted(answeredAt.Add(g.From), answeredAt.Add(g.Until))
	}
}

// orphan notes since when a restored call has had no node. A node or a site that hands a call over has served it so far.
func (ch *Charge) orphan(s *Snapshot, signs ending.Signs) {
	since := signs.UnservedSince(ch.call.Now())
	if !s.Migration.IsPending() && ch.call.Node.Replication.Run(s.Call.Node, s.Run).Alive {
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

// Stalled is Failover.Outage, but counts from the last audio instead of the call's last turn.
func (ch *Charge) Stalled() time.Duration {
	since := ch.call.Failover.stalledSince()
	if since.IsZero() {
		return 0
	}
	if exact := ch.noteStall().Since; exact.After(since) && exact.Sub(since) <= turnLag {
		since = exact
	}
	return ch.call.Now().Sub(since)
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
	f, i := &ch.call.Failover, &ch.interruptions
	if f.Outage() == 0 && (ch.storeGaps() || i.replicated != i.gaps.Total()) {
		i.replicated = i.gaps.Total()
		ch.call.Flush()
		f.Save()
	}
}
