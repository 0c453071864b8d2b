package member

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/internal/fault"
)

// uncoveredTime is how long a call may be between two conferences before it needs a stay of its own.
const uncoveredTime = time.Second

// cover watches a call that has no usage record because the other party's covers it. When that one has gone, by a transfer or a
// command, the call gets a stay as if it had been dialled just then.
type cover struct {
	since time.Time // when it was first found without a cover, or zero
}

// isUncovered picks the later of two parties without a record, which is the target of their transfer.
func (m *Member) isUncovered() bool {
	switch c, peer := m.call, m.Identity.Peer(); {
	case c.Charge.Stay == nil || !c.Charge.Stay.Unpaid() || !c.Answered() || fault.Planted(fault.LegUnrecorded):
		return false
	case m.state == outside:
		return true
	case m.Policy().TwoParty:
		return m.Joined() && peer.Leg.Unbilled && peer.Participant < m.Participant()
	}
	return !m.Policy().ChargesStays
}

func (v *cover) tick(m *Member, now time.Time) {
	if !m.isUncovered() {
		v.since = time.Time{}
		return
	}
	v.since = call.Earliest(v.since, now)
	if now.Sub(v.since) < uncoveredTime && !m.Joined() {
		return
	}
	c, peer := m.call, m.Identity.Peer()
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	caller := peer.Number
	if peer.Withheld {
		caller = call.Anonymous
	}
	err := c.Charge.Cover(ctx, v.since, caller)
	if r := focus.RefusalOf(err); r.Err != nil {
		c.Step("authorize", call.Refused, err.Error())
		c.Release(r.Cause, r.Prompt)
	} else if err != nil {
		c.Log().Warn("authorizing the rest of a call failed; retrying", "error", err)
	} else {
		c.Step("authorize", call.OK, c.Charge.Stay.Promise())
		m.Identity.announce()
		c.Failover.Save()
	}
}
