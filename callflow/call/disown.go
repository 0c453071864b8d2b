package call

import (
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// The node that takes a call over charges the stays of its checkpoint. A stay that has begun at a node that was cut off from its site is in
// no checkpoint, so that node must charge it.

// replicationTime exceeds the time in which a node notices that it has lost its site's leader.
const replicationTime = 5 * time.Second

// noteReplication runs at each tick. A silent endpoint may have been taken over before the leader has come back.
func (ch *Charge) noteReplication(now time.Time) {
	if c := ch.call; !c.Failover.isCutOff() && !c.Leg.HasStopped() {
		ch.replicatedAt = now
	}
}

// disown ends the stays of a call that another node has taken away.
func (ch *Charge) disown() {
	for stay := range ch.stays {
		stay.Disown(ch.evidenceOfUnreplicated(stay))
	}
}

// evidenceOfUnreplicated tells how long the caller was served here. It is empty if the other node charges that time.
func (ch *Charge) evidenceOfUnreplicated(stay *billing.Stay) ending.Evidence {
	c, now := ch.call, ch.call.Now()
	quiet, _ := c.Leg.Quiet()
	switch {
	case !c.Answered() || quiet > now.Sub(c.answeredAt), ch.replicatedAt.Sub(stay.Participant.JoinedAt) > replicationTime:
		return ending.Evidence{}
	case ch.hasSettled: // the other node may continue the stay that has ended here, through the time of this one
		return ending.Evidence{}
	}
	e := ch.evidence(now, store.CauseMoved)
	e.SilentSince, e.Stay.Secondary = Earliest(e.SilentSince, now.Add(-quiet)), stay != ch.Stay
	if extra := ch.extras[stay.Participant.Rate.Service]; extra != nil {
		e.Stay = extra.evidence()
	}
	return e
}
