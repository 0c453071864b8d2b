package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// drainTime is how long it takes as a rule to read the packets that have waited in the sockets during a stall.
	drainTime = 100 * time.Millisecond
	// ownerTimeout bounds one query for a call's owner.
	ownerTimeout = time.Second
	// StallInterval is how often an outbound call that rings must call Failover.Awake.
	StallInterval = time.Second
)

// Awake notes that the node runs. An outbound call has no turn until its answer, and would miss a stall in which another node has
// ended it. Only the goroutine that waits for the answer may call it.
func (f *Failover) Awake() {
	now := time.Now()
	if gap := now.Sub(f.awake); !f.awake.IsZero() && gap > StallGrace {
		f.note(ownership.Paused{Since: f.call.Now().Add(-gap)})
	}
	f.awake = now
}

// Thawed notes that the node has not run since a time. It returns when the call's owner is known.
func (f *Failover) Thawed(since time.Time) {
	f.call.Charge.noteStall() // another one may replace it during the wait
	if f.custody() == nil {
		f.note(ownership.Paused{Since: since})
	} else {
		f.step(ownership.Thawed{Since: since})
	}
	f.call.Charge.excludeGaps()
	for stay := range f.call.Charge.stays {
		stay.Thawed(f.call.Now())
	}
}

// stalledSince returns the beginning of a stall of this node, or zero if the call is known to have survived all.
func (f *Failover) stalledSince() time.Time {
	since, _ := f.owner().Stall()
	return since
}

// Outage returns how long ago a stall of this node began, or 0 if the call is known to have survived all.
func (f *Failover) Outage() time.Duration {
	if since := f.stalledSince(); !since.IsZero() {
		return f.call.Now().Sub(since)
	}
	return 0
}

// Silence returns how long ago an endpoint's RTP has stopped, or 0 if that is too short to count. It means nothing for one that has
// never sent any.
func (f *Failover) Silence() time.Duration {
	c := f.call
	if silence := c.Leg.Presence().Absence(c.Node.MediaTimeout); silence >= ownership.SilentTime && c.Leg.Live().Stats().Received > 0 {
		return silence
	}
	return 0
}

// absence returns how long the endpoint may have been gone, or 0.
func (f *Failover) absence() time.Duration { return max(f.Silence(), f.Outage()) }

// absenceChanged reports whether the endpoint's presence differs from the checkpoint's. Most endpoints are heard soon after a stall, and
// a node that thaws must not replicate all its calls.
func (f *Failover) absenceChanged() bool {
	if absent := f.absence() > 0; absent == f.absent {
		return false
	}
	_, thawed := f.owner().Stall()
	return f.absent || f.call.Now().Sub(thawed) > ownership.SilentTime
}

func (f *Failover) withholdAudio(until time.Duration) {
	if media := f.call.Leg.Live(); media != nil {
		media.Withhold(until)
	}
}

func (f *Failover) askOwner() ownership.Owner {
	ctx, cancel := context.WithTimeout(context.Background(), ownerTimeout)
	defer cancel()
	switch f.custody().Owner(ctx, f.call.Row.ID) {
	case custody.Mine:
		return ownership.ThisNode
	case custody.Moved:
		return ownership.OtherNode
	}
	return ownership.Undecided
}

func (f *Failover) endAsHungUp() {
	c := f.call
	c.Step("media", Failed, "no RTP, and the endpoint does not know the call")
	legEvents{c}.Ended(signaling.End{By: signaling.ByPeer, Cause: signaling.CauseGone, Status: 481}, c.Now())
	c.Leg.Dialog().Abandon()
}
