package member

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// unserved follows the outages that are our fault, which may be free even if the call survives them. The silence of an endpoint is
// none of them, because that endpoint may still listen.
type unserved struct{ since time.Time }

// observe takes the beginning of such an outage while it lasts, and otherwise zero and its end.
func (u *unserved) observe(c *call.Call, since, end time.Time) {
	if !since.IsZero() {
		u.since = call.Earliest(u.since, since)
	} else if !u.since.IsZero() {
		c.Charge.Interrupted(u.since, end)
		u.since = time.Time{}
	}
}

// OurFault returns since when a member's Outage is that of a node or a link, or zero.
func (m *Member) OurFault() time.Time { return m.outage.ours.since }

// UnservedSince implements call.Interruptible.
func (m part) UnservedSince() time.Time {
	if m.state == outside {
		return time.Time{}
	}
	return call.Earliest(m.outage.ours.since, m.outage.oursBeyond.since)
}

// ourFaultBeyond returns the beginning of such an outage at the other end of a hairpin, or zero.
func (o *outage) ourFaultBeyond() time.Time {
	if h, is := call.Find[Hairpin](o.member.call); is {
		return h.OurFaultBeyond()
	}
	return time.Time{}
}

// ourShare returns the part of ownSide that is our fault.
func (o *outage) ourShare() time.Duration {
	if since := call.Earliest(o.ourFaultBeyond(), o.member.call.Charge.AddressLost()); !since.IsZero() {
		return min(o.member.call.Now().Sub(since), o.ownSide())
	}
	return 0
}

// connection is the time with the current other party. The link to that party's node is shared, and may have failed while the caller
// still talked to somebody else.
type connection struct {
	peer  store.ParticipantID
	since time.Time
	// downAt is the time of the last observation, if the link was down then, and otherwise zero.
	downAt time.Time
}

func (c *connection) observe(m *Member) {
	if peer := m.Identity.Peer().Participant; m.State().Connected && peer != "" && peer != c.peer {
		*c = connection{peer: peer, since: m.call.Now()}
	}
}

// restored returns when the link came back, if that was since the last observation, and otherwise now. The call's turn may have waited
// for seconds meanwhile. down and up are the link's present state.
func (c *connection) restored(now time.Time, down, up time.Duration) time.Time {
	last := c.downAt
	c.downAt = time.Time{}
	if down > linkTimeout {
		c.downAt = now
	} else if at := now.Add(-up); !last.IsZero() && at.After(last) {
		return at
	}
	return now
}

// backdate returns when an outage that has lasted so long began for this connection.
func (c *connection) backdate(now time.Time, lasted time.Duration) time.Time {
	return now.Add(-min(lasted, now.Sub(c.since)))
}
