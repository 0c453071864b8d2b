package outbound

import (
	"context"
	"net/netip"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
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

// CallbackNumber returns the best one for an emergency call, or "". It is never another customer's. A query that fails only leaves a
// candidate out.
func (d *Dialer) CallbackNumber(ctx context.Context, customer store.CustomerID, user store.SIPUser, at store.Location) string {
	for _, set := range []string{at.Number, user.Number} {
		if own := d.OwnNumber(ctx, set, customer); own != "" {
			return own
		}
	}
	some, forwarded, _ := d.config.Trunks.NumberOf(ctx, customer, d.config.Directory.AddressOf(user.Username))
	if forwarded {
		return some
	}
	account, _ := d.config.Directory.Account(ctx, store.Scope{}, user.AccountID)
	if shown, _ := d.config.Trunks.Shown(ctx, store.Room{CustomerID: customer}, account); shown != "" && shown == account.Calls.From {
		return shown
	}
	return some
}

// explainEmergency says what the service would learn of a desk phone whose network has no location.
func (d *Dialer) explainEmergency(ctx context.Context, customer store.CustomerID, user store.SIPUser) []string {
	office := d.config.Directory.Settings(ctx, customer).Emergency
	location, callback := "no location", "NO callback number: give the customer an access number"
	at, located := office.Locations[office.Locate(user.Username, netip.Addr{}, false)]
	if located {
		location = "the location " + at.String()
		if id := at.CarrierIDs.Location; id != "" {
			location += " with the id " + id
		}
	}
	if number := d.CallbackNumber(ctx, customer, user, at); number != "" {
		callback = "the callback number +" + number
	}
	return []string{"unless the phone or its network says otherwise, the call has " + location + ", and " + callback}
}
