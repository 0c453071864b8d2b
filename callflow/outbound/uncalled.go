package outbound

import (
	"errors"
	"regexp"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// A call that is never made has no trace. So the reason goes into the trace of the party that waits for it.

// aboutStay matches the context with which billing begins its errors.
var aboutStay = regexp.MustCompile(`^.*participant [0-9a-f-]{36}: `)

// traceRefusal records an error of Invite.
func (d *Dialer) traceRefusal(bridge conference.Spec, err error) {
	why := call.Readable(aboutStay.ReplaceAllString(err.Error(), ""))
	if StatusOf(err) == 503 && !errors.Is(err, ErrNodeBusy) { // customers read traces, and the error may name the database
		why = "technical problem; see the node's log"
	}
	d.node.AddStep(bridge.FirstParty, "dial", call.Refused, why)
}

// traceUnrung records why none of the user's phones rings.
func (c callee) traceUnrung(why string) {
	c.dialer.node.AddStep(c.in.Room.FirstParty, store.CalleeStep, why, c.user.Username)
}

// logUnrung puts the call into the user's call log, although no leg to its phones does.
func (c callee) logUnrung() {
	c.dialer.node.AddCourse(c.in.Room.FirstParty, store.CourseUser, c.user.Key())
}

// log puts the group into the call log, if there is one. A queue's offers to its agents are part of one visit.
func (g groupCall) log() {
	if g.group.ID != "" && g.in.Delivery != DeliverToAgent {
		g.dialer.node.AddCourse(g.in.Room.FirstParty, store.CourseGroup, string(g.group.ID))
	}
}
