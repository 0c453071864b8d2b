package member

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
)

// unserved follows the outages that are our fault, which may be free even if the call survives them. The silence of an endpoint is
// none of them, because that endpoint may still listen.
type unserved struct{ since time.Time }

// observe takes the beginning of such an outage while it lasts, and otherwise zero.
func (u *unserved) observe(c *call.Call, since time.Time) {
	if !since.IsZero() {
		u.since = call.Earliest(u.since, since)
	} else if !u.since.IsZero() {
		c.Charge.Interrupted(u.since, c.Now())
		u.since = time.Time{}
	}
}

// OurFault reports whether a member's Outage is that of a node or a link.
func OurFault(m *Member) bool { return !m.outage.ours.since.IsZero() }

// ourFaultBeyond returns the beginning of such an outage at the other end of a hairpin, or zero.
func (o *outage) ourFaultBeyond() time.Time {
	if h, is := call.Find[Hairpin](o.member.call); is && h.OurFaultBeyond() {
		return h.OutageBeyond()
	}
	return time.Time{}
}
