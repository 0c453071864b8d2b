package explore

import (
	"cmp"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// maxDoubleAudio is how long the phone may get two streams while its own messages flow.
	maxDoubleAudio = 8 * time.Second
	// billingSlack is how far a record may be off: by a stall too short to notice, or the seconds after a long one.
	billingSlack = 3 * time.Second
)

// observer knows what no node does.
type observer struct {
	*world
	violation string
	first     *leg

	silenced    time.Duration
	doubleAudio time.Duration
	talking     time.Duration // the length of the current conversation
	talkedAt    time.Duration // the last moment of a conversation of billingSlack
	provenAt    time.Duration // likewise, while the site knew of it
	servedAt    time.Duration // the last moment at which the call was up at the phone and at a running owner, or its BYE was being lost
	released    bool
}

func (o *observer) fail(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	o.say("WRONG", text)
	o.violation = cmp.Or(o.violation, text)
}

// owns reports whether a node acts as the call's owner.
func (n *node) owns() bool { return n.leg != nil && n.leg.machine.Answered() && n.runs() }

func (o *observer) observe() {
	p, streams, served := &o.phone, 0, false
	o.checkSilenced()
	o.first = cmp.Or(o.first, p.target)
	for _, n := range o.nodes {
		if n.leg == p.target && n.runs() && (!p.over || o.has(responsesLost|aLosesPhone)) || n.owns() && !p.over {
			o.servedAt = o.now
		}
		if n.owns() && p.hears(n) && !n.leg.withheld && (n.leg == p.target || o.canTell(n.leg)) {
			streams++
			served = served || n.leg == p.target && n.leg.machine.State() != ownership.Stalled
		}
	}
	if o.talking += step; !served || !p.sendsRTP() {
		o.talking = 0
	} else if o.talking >= billingSlack || o.now <= 0 {
		if o.talkedAt = o.now; p.target.group.owner == p.target.node {
			o.provenAt = o.now
		}
	}
	if o.doubleAudio += step; streams < 2 || !p.sendsRTP() || o.has(badSIP) || p.movedAt == o.now {
		o.doubleAudio = 0
	} else if o.doubleAudio == maxDoubleAudio {
		o.fail("two streams: the phone has heard two nodes for %v", maxDoubleAudio)
	}
}

// checkSilenced allows a node one tick after it has found its site again.
func (o *observer) checkSilenced() {
	l := o.phone.target
	if l == nil || l.leg != l || o.phone.over || l.machine.State() != ownership.Yielding || !l.inSite() {
		o.silenced = 0
	} else if o.silenced += step; o.silenced == 2*time.Second {
		o.fail("silenced call: %s yields a call whose phone has stayed with it", l.name)
	}
}

// canTell reports whether a leg has any evidence that the phone has left it. With a phone that accepts any CSeq, that is only the end of
// a steady stream.
func (o *observer) canTell(l *leg) bool {
	return !o.phone.kind.acceptsAnyProbe() || o.all()&(muted|aLosesPhone) == 0 && l.streamed >= 2*step
}

// checkOwner runs when messages have flowed again for a while.
func (o *observer) checkOwner() {
	p := &o.phone
	for _, n := range o.nodes {
		if l := n.leg; l != nil && (p.over || l != p.target || !n.owns() || l.withheld) {
			o.fail("wrong owner: %s has the call (%v), and does not serve the phone", n.name, l.machine.State())
		}
	}
	o.released = !p.over && p.target.leg == p.target
	switch {
	case !o.released && !p.sentBye && !o.beyondSaving():
		o.fail("dropped call: a node could have reached the phone")
	case p.target != o.first && p.kind == strict && o.all()&^(linkCut|muted|onHold) == 0:
		o.fail("needless move: a partition has taken the call from its conference")
	}
}

// beyondSaving reports whether crashes have left no node that has the call's state and reaches the phone.
func (o *observer) beyondSaving() bool {
	if o.phone.kind == behindNAT {
		return o.has(a1Down)
	}
	return o.has(a1Down) && o.has(a2Down) && (o.phone.kind == loyal || o.all()&bDown != 0 || o.fenceOutlivesSite())
}

// fenceOutlivesSite reports whether the phone cannot show the end of its lease: it gets no probes, or has seen a CSeq beyond the lease,
// because the call has failed over within site a after its fence. The standby site then needs other calls, and this model has none.
func (o *observer) fenceOutlivesSite() bool {
	if o.phone.kind == proxied {
		return o.phone.cseq > o.standby.knownCSeq+signaling.RestoreLeap
	}
	watched := o.standby.watched
	return watched != nil && o.phone.cseq > watched.cseq+signaling.FenceLeap+signaling.RestoreLeap
}

// checkEnd runs after the last owner's release.
func (o *observer) checkEnd() {
	if o.released && !o.phone.over {
		o.fail("no BYE: the phone has not accepted that of its owner")
	}
	for _, n := range o.nodes {
		if n.runs() && n.group.owner != nil {
			o.fail("leak: the site of %s still has a checkpoint", n.name)
		}
	}
	if last := o.phone.target; last.began != last.run { // its node has crashed
		o.talkedAt = o.provenAt
	}
	for _, database := range []*node{o.a1, o.b} {
		switch end, settled := o.billedUntil(database); {
		case !settled:
			o.fail("no record: the stay is still open in a database at %s", database.name)
		case end > max(o.servedAt, o.phone.movedAt)+billingSlack:
			o.fail("overcharge: a database at %s bills until %v, and the call lasted until %v", database.name, end, o.servedAt)
		case end < o.talkedAt-step-time.Second:
			o.fail("undercharge: a database at %s bills until %v, and the caller talked until %v", database.name, end, o.talkedAt)
		}
	}
}
