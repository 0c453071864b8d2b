package outbound

import (
	"cmp"
	"context"
	"slices"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// TransferInvitation returns the invitation that calls the target of a transfer into a bridge.
func TransferInvitation(bridge conference.Spec, a conference.Attempt) Invitation {
	in := Invitation{Room: bridge, Origin: dialplan.FromTransfer, To: dialplan.Any(a.To), By: "participant " + string(a.Transferor)}
	in.Room.AccountID, in.Room.Forward.Trusted = a.Account, a.Trusted
	in.Waiting.dialled, in.Waiting.transferee = a.User != "", true
	in.Room.Forward.Hops = cmp.Or(a.Hops, in.Room.Forward.Hops)
	in.User, in.Actor.Received = a.User, a.Called
	if a.ByEndpoint {
		in.Actor.Role = rights.Endpoint
	}
	if a.Into != "" {
		in.To = dialplan.Admitted(a.Into, a.To)
	}
	if a.Replaces.URI != "" {
		in.To = dialplan.Any(a.Replaces.URI)
	}
	return in
}

// callTarget makes the call of a transfer.
func (d *Dialer) callTarget(want conference.CallOut) {
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	t := want.Transfer
	in := TransferInvitation(want.Room, t.Attempt)
	in.Room.Forward.AudioCodec = string(t.Media.Codecs)
	in.Over, in.OnOutcome = want.Over, func(e store.Ending) { t.Failed(e, "") }
	in.Waiting.cutOff = t.OnCutOff
	if t.Recall {
		in.To, in.Delivery = dialplan.User(t.User), DeliverBack
	}
	if t.Transferee.User == t.User { // a user gains no right by calling itself
		in.Actor.Received = false
	}
	target, err := d.Check(ctx, in)
	if err == nil {
		if t.Unbilled && (target.Kind == dialplan.SIPUser || target.Kind == dialplan.Group) {
			// It gets the stay of a dialled call when it has joined.
			in.Room.AccountID, in.Waiting.covered, in.Waiting.asNew = target.Account(), true, true
		}
		if t.Replaces.URI != "" && target.User.PBX.Enabled { // the other call is nowhere else
			in.Delivery = DeliverBack
		}
		in.Caller = d.transferee(ctx, t, target, in.Room.CustomerID)
		_, err = d.Invite(ctx, in)
	}
	if err != nil {
		t.Failed(refusalEnding(err), err.Error())
	}
}

// transferee returns the identity with which a transferee calls its target.
func (d *Dialer) transferee(
	ctx context.Context, t *conference.TransferCall, to dialplan.Target, payer store.CustomerID,
) store.CallerIdentity {
	id := t.Transferee
	if id.User != "" && id.Name+id.Outside == "" { // a phone that was called has not authenticated
		user, _ := d.config.Directory.User(ctx, id.User)
		id.Name, id.Outside = user.Name, user.Number
	}
	if t.Replaces.URI != "" && (to.Kind == dialplan.SIPHost || to.User.PBX.Enabled) {
		id.Headers = append(slices.Clone(id.Headers), store.Header{Name: identity.Replaces, Value: t.Replaces.Dialog})
	}
	if t.User != "" && !t.Recall {
		id.Headers = append(slices.Clone(id.Headers), referredBy(d.config.Directory.AddressOf(t.User)))
		if id.User == "" || id.Outside == "" { // a colleague keeps its own number
			transferor, _ := d.config.Directory.User(ctx, t.User)
			id.Outside = cmp.Or(transferor.Number, id.Outside)
		}
	}
	// Outside the customer, a number that is not the payer's is presented only for a diverted call. Any name stands for the payer there.
	if id.Asserted && to.IsNumber() && cmp.Or(to.Handler.CustomerID, to.Room.CustomerID) != payer {
		id = identity.Diverted(id, "transferor", identity.Deflection)
	}
	return id
}

// referredBy returns the header that names a transferor (RFC 3892).
func referredBy(address string) store.Header {
	return store.Header{Name: "Referred-By", Value: "<" + address + ">"}
}
