package outbound

import (
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// continueEmergency adapts the second leg of an emergency call or its callback. It does nothing to any other.
func (in *Invitation) continueEmergency() {
	e := in.Caller.Emergency
	in.Waiting.RingTime = e.Timeout(in.Waiting.RingTime)
	switch {
	case e.IsCall():
		in.To = dialplan.Emergency(in.To.String(), e.Region)
	case e.IsCallback():
		in.Delivery = DeliverBack
	}
}

// emergencyTo returns the caller's Emergency if it holds for a target. No call that is passed on from there inherits the priority.
func (in *Invitation) emergencyTo(t dialplan.Target) *store.Emergency {
	if e := in.Caller.Emergency; t.IsEmergency() || e.IsCallback() && t.Kind == dialplan.SIPUser && in.Origin == dialplan.FromForwarding {
		return e
	}
	return nil
}

// presentEmergency shows an emergency service the callback number, whatever the caller has asked for.
func (in *Invitation) presentEmergency() {
	e := in.Caller.Emergency
	in.shown = identity.Presentation{Name: in.Caller.Name, Number: e.Number, Asserted: e.Number, Emergency: e}
}

// list adds the call to the node's table, and reports whether that had room.
func (a *attempt) list() bool {
	if a.call.Party.Emergency != nil {
		return a.call.Node.Calls.AddUrgent(a.call)
	}
	return a.call.Node.Calls.Add(a.call)
}

// phoneIn is the dialplan.Phone of a call that is only explained.
type phoneIn telephone.Region

func (p phoneIn) Region() telephone.Region { return telephone.Region(p) }
func (phoneIn) MayBeRouted(string) bool    { return true }
