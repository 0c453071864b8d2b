package call

import (
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// A takeover that is part of a handover differs from a failover: the old node is well, and no call is lost if its endpoint hangs up.

// creditOldNode follows a response of the endpoint. A node that offers a call serves it until then, so that time is no outage.
func (t *takeover) creditOldNode() {
	c, s := t.call, t.saved
	if !s.Serving || s.Absent > 0 || s.Answering != nil {
		return
	}
	until := t.endedAt
	if r := c.Node.Replication; !r.predecessor(s).Alive {
		until = Earliest(until, r.signs(s).Last())
	}
	if served := (Served{c.Failover.lastAlive, Earliest(until, t.began.Add(ownership.OfferTime))}); served.Until.After(served.Since) {
		c.Failover.lastAlive = served.Until
		c.broadcast(served)
	}
}

// bye returns the BYE with which the endpoint has ended the last attempt of a handover. One that the offering node has passed on
// does not count, because that node has taken the call back and settled it.
func (t *takeover) bye() (_ signaling.End, got bool) {
	ended, is := errors.AsType[*signaling.EndedError](t.err)
	if !is || t.saved.Handover == "" || t.saved.Migration.IsPending() {
		return signaling.End{}, false
	}
	end := ended.End
	return end, end.By == signaling.ByPeer && end.Cause == signaling.CauseBye && !(end.PassedOn && t.saved.Serving)
}

// giveUp ends a call whose endpoint has not accepted this node. hungUp is set if the endpoint has denied the call, or sent a BYE.
func (t *takeover) giveUp(hungUp bool) {
	n, s := t.call.Node, t.saved
	switch bye, got := t.bye(); {
	case got:
		t.endByBye(bye, t.endedAt)
	case hungUp && s.Handover == ownership.ForAddress && n.Legs.Ports.Service.Has(s.ServiceAddress): // the BYE has crossed the move
		t.endByBye(signaling.End{By: signaling.ByPeer, Cause: signaling.CauseBye}, t.began)
	default:
		t.unreached(hungUp)
		if hungUp && s.Serving && n.Replication.predecessor(s).Alive { // that node has had the BYE, or it would have taken the call back
			t.outcome = withdrawn
		}
	}
}

// endByBye ends the call as any other whose endpoint hangs up.
func (t *takeover) endByBye(bye signaling.End, at time.Time) {
	c, s := t.call, t.saved
	t.outcome = moved
	if s.Stay != nil {
		c.Failover.resumeStays(s, t.began)
	}
	c.Charge.takenOver()
	c.Step("take-over", OK, s.origin())
	legEvents{c}.Ended(bye, at)
}
