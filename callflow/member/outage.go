package member

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

const (
	// linkTimeout is how long the media link to the other party may be down before that counts.
	linkTimeout = time.Second
	// failoverTime is how long it may take until a room has its next focus, or a local conference.
	failoverTime = 5 * time.Second
	// steadyTime is how long a caller must be back before the next interruption is a new outage: a new link looks good at first.
	steadyTime = 2 * linkTimeout
	// afterTime is how soon a call that an application controls must end after its bridge, for the outage to count.
	afterTime = 3 * time.Second
)

// outage is a time in which the caller is without its conference, or without the other party of its bridge. A call that gets over it
// is charged for it, unless it was long. One that ends in it is charged until its beginning.
type outage struct {
	member *Member
	since  time.Time // zero if there is none
	back   time.Time // when it seemed to be over; zero while it lasts
	leftAt time.Time // when the caller left the conference, or zero

	ours, oursBeyond unserved
	connection       connection

	transferAt time.Time // when the caller last began a transfer
	peerSilent time.Time // since when the other party's endpoint has sent no RTP, or zero
	probe      silenceProbe
	term       *uint64 // of the call's last stay; see noteTerm

	saved bool // the call's checkpoint has it
	told  bool // the other party knows that the bridge has ended
	// These are set while the other party knows of an outage or a silence on this call's own side.
	reported, reportedSilence, reportedOurs bool
}

// Outage returns since when the caller has been without its conference or its other party, or zero.
func (m *Member) Outage() time.Time {
	if o := &m.outage; o.lasts() && m.call.Now().Sub(o.since) >= ending.MinOutage {
		return o.since
	}
	return time.Time{}
}

// Hairpin is the part of a call that is one end of a hairpin.
type Hairpin interface {
	call.Part
	// OutageBeyond returns the beginning of the other end's outage, or zero. It counts for this call and for its other party.
	OutageBeyond() time.Time
	// OurFaultBeyond is OurFault for the other end.
	OurFaultBeyond() time.Time
}

// beyond returns the beginning of an outage on the way to the endpoint, or zero.
func (o *outage) beyond() time.Time {
	if h, is := call.Find[Hairpin](o.member.call); is {
		return h.OutageBeyond()
	}
	return o.probe.unreachableSince(o.member.call)
}

// ownSide returns how long the endpoint may have been gone, or 0. The other party cannot see that, because the bridge works.
func (o *outage) ownSide() time.Duration {
	lasted := o.member.call.Failover.Outage()
	if since := o.beyond(); !since.IsZero() {
		lasted = max(lasted, o.member.call.Now().Sub(since))
	}
	if lasted < ending.MinOutage {
		return 0
	}
	return lasted
}

// report returns ownSide, the endpoint's silence and ourShare, for a message to the other party.
func (o *outage) report() (lasted, silence, ours time.Duration) {
	lasted, silence, ours = o.ownSide(), o.member.call.Failover.Silence(), o.ourShare()
	o.reported, o.reportedSilence, o.reportedOurs = lasted > 0, silence > 0, ours > 0
	return lasted, silence, ours
}

// outdated reports whether the other party needs a new report.
func (o *outage) outdated() bool {
	return o.reported != (o.ownSide() > 0) || o.reportedOurs != (o.ourShare() > 0) ||
		o.hadPeer() && o.reportedSilence != (o.member.call.Failover.Silence() > 0)
}

// announce tells the other party when an outage or a silence on this call's own side has begun or ended.
func (o *outage) announce() {
	if o.hadPeer() {
		o.probe.tick(o.member.call)
	}
	if o.outdated() {
		o.member.Identity.announce()
	}
}

// notePeerSilence takes the other party's report. The checkpoint needs it, because both parties may lose their nodes together.
func (o *outage) notePeerSilence(silence time.Duration) {
	if o.peerSilent.IsZero() == (silence == 0) {
		return
	}
	o.peerSilent = time.Time{}
	if silence > 0 {
		o.peerSilent = o.member.call.Now().Add(-silence)
	}
	o.member.call.Failover.Save()
}

func (o *outage) hadPeer() bool {
	return o.member.State().Connected || o.member.State().PeerLost || o.member.peer.callee.seated
}

// lingers reports whether a room's caller still hears those on its side, as in a local conference, while it looks for the next focus.
// If that takes longer than a failover, the conference is unavailable.
func (o *outage) lingers() bool {
	m := o.member
	return m.audio.lingering != nil && !m.Policy().TwoParty && m.route.journey.Took(m.call.Now()) < failoverTime
}

func (o *outage) lasts() bool { return !o.since.IsZero() && o.back.IsZero() }

// begin continues the last outage, unless the caller was back for steadyTime. The next tick may not have noted that yet.
func (o *outage) begin(at time.Time) {
	if !o.back.IsZero() && at.Sub(o.back) >= steadyTime {
		o.since = time.Time{}
	}
	o.since, o.back = call.Earliest(o.since, at), time.Time{}
}

// due shortens the ticks during an outage, whose end may have to pass through several calls, a tick for each.
func (o *outage) due() time.Time {
	if o.lasts() || o.reported {
		return o.member.call.Now().Add(watchInterval)
	}
	return time.Time{}
}

// observe follows the member's state. Call it about once a second, and when that changes.
func (o *outage) observe() {
	m := o.member
	if m.state == outside || !m.HasJoined() {
		return
	}
	o.connection.observe(m)
	var down, up time.Duration
	if m.State().Connected && m.audio.mixed != nil {
		_, down, _ = m.audio.mixed.Peer()
		up = m.audio.mixed.PeerUp()
	}
	lasted, now := o.lasts(), m.call.Now()
	end := o.connection.restored(now, down, up)
	var ours time.Time
	switch {
	case down > linkTimeout:
		ours = o.connection.backdate(now, down)
	case m.Identity.Peer().Leg.Outage > 0:
		o.begin(now.Add(-m.Identity.Peer().Leg.Outage))
		if share := m.Identity.Peer().Leg.OurFault; share > 0 {
			ours = o.connection.backdate(now, share)
		}
	case m.state == joining && !o.lingers():
		ours = now.Add(-max(m.call.Charge.Stalled(), m.route.journey.Took(now)))
	case m.State().PeerLost: // after a stall, the node learns of it late
		ours = now.Add(-m.call.Charge.Stalled())
	case m.transfer != nil && m.transfer.CutOff && !m.State().Connected: // the transferor has left
		ours = now
	case o.lasts():
		o.back = end
	case now.Sub(o.back) >= steadyTime:
		o.since, o.back = time.Time{}, time.Time{}
	}
	if !ours.IsZero() {
		o.begin(ours)
	}
	if m.state == joining { // the link alone does not end this outage
		o.connection.downAt = time.Time{}
	}
	o.ours.observe(m.call, ours, end)
	o.oursBeyond.observe(m.call, o.ourFaultBeyond(), now)
	if unsaved := !o.saved && o.hadPeer() && !m.Outage().IsZero(); unsaved || o.saved && lasted && !o.lasts() {
		m.call.Failover.Save()
	}
}

// peerEnded takes the end of the seat, which may be that of the other party's call.
func (o *outage) peerEnded(r conference.Release) {
	if r.Outage > 0 {
		o.begin(r.At.Add(-r.Outage))
	}
	o.told = r.Outage > 0 || r.Cause == store.CausePeerLost
}

// evidence returns the outage for the end of the call's stay.
func (o *outage) evidence() ending.Outage {
	if !o.leftAt.IsZero() && o.member.call.Now().Sub(o.leftAt) > afterTime {
		return ending.Outage{}
	}
	e := ending.Outage{Since: call.Earliest(o.member.Outage(), o.beyond()), OfPeer: o.hadPeer()}
	if o.lasts() {
		e.Since = call.Earliest(e.Since, o.peerSilent)
	} else {
		e.PastSince, e.PastUntil = o.since, o.back
	}
	return e
}

// left notes that the caller has left its conference for good. In an outage, the other party of a bridge cannot see that.
func (o *outage) left(cause store.ReleaseCause) {
	m := o.member
	if !o.leftAt.IsZero() {
		return
	}
	o.leftAt = m.call.Now()
	o.ours.observe(m.call, time.Time{}, o.leftAt)
	o.oursBeyond.observe(m.call, time.Time{}, o.leftAt)
	transferred := cause == store.CauseMoved || cause == store.CauseLeft
	var since time.Time
	if stalled := m.call.Failover.Outage(); stalled > 0 { // the other party has given this node up, and is on its way back
		since = o.leftAt.Add(-stalled)
	}
	if o.lasts() && !o.told {
		since = call.Earliest(since, o.since)
	}
	cancelled := m.Policy().TwoParty && !m.call.Outgoing() && !m.call.Answered() && !m.call.Active() // its callee may have joined just now
	if !since.IsZero() && (o.hadPeer() || cancelled) && !transferred && m.route.where.Kind == store.KindMain {
		party := o.lostParty(since)
		party.hungUp = cause == store.CauseHangup
		m.service.node.Tasks.Go("lost party", func() { m.service.reportLostParty(party) })
	}
}
