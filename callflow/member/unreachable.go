package member

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
)

// silenceProbe asks a party whose RTP has stopped whether it is still there. One that is cut off from its node cannot send its BYE,
// and the other party would pay until it gives up. One that is only muted responds.
type silenceProbe struct {
	sent     time.Time // in this silence, or zero
	answered bool
}

// tick sends one probe in each silence.
func (p *silenceProbe) tick(c *call.Call) {
	if c.Failover.Silence() == 0 || c.Leg.Dialog() == nil || c.Peer().Internal {
		*p = silenceProbe{}
		return
	}
	if !p.sent.IsZero() {
		return
	}
	sent := c.Now()
	p.sent = sent
	c.Leg.Presence().Ping(func() { p.answered = p.answered || p.sent.Equal(sent) })
}

// unreachableSince returns when an endpoint that does not respond was last heard, or zero.
func (p *silenceProbe) unreachableSince(c *call.Call) time.Time {
	if p.sent.IsZero() || p.answered || c.Now().Sub(p.sent) < ending.MinOutage || c.Failover.Silence() == 0 {
		return time.Time{}
	}
	return c.Now().Add(-c.Failover.Silence())
}
