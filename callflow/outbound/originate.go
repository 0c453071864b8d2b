package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/internal/fault"
)

// Invite originates a call. It returns when the call is authorized; the call's trace has the rest. The errors are refusals, or the
// database's.
func (d *Dialer) Invite(ctx context.Context, in Invitation) (store.CallID, error) {
	if _, open := d.config.Focus.Opening(&in.Room.Room, in.Role); !open {
		return "", ErrClosed
	}
	payer, target, err := d.plan(ctx, &in)
	if err != nil {
		return "", err
	}
	if id, forwarded := (callee{d, in, target.User}).forwardAlways(ctx, payer, target); forwarded {
		return id, nil
	}
	groupCall{d, in, target.Group}.log()
	if id, forwarded := (groupCall{d, in, target.Group}).followHours(ctx, payer, target); forwarded {
		return id, nil
	}
	if err := d.present(ctx, &in, payer, target); err != nil {
		return "", fmt.Errorf("call %s: %w", target.Name, err)
	}
	if !d.node.Tasks.TryAdd() {
		return "", fmt.Errorf("%w: it stops", ErrNodeBusy)
	}
	defer d.node.Tasks.Done()
	in.id, in.Role = in.newCallID(), cmp.Or(in.Role, in.Room.GuestRole)
	in.root = cmp.Or(in.root, in.Room.Root).OrFirst(in.id, "")
	stay := d.Participant(in.Room, in.id, in.Role, in.shown.Number, target.Label())
	stay.AccountID, stay.Concealed, stay.JoinedAt = payer.ID, in.Withheld, d.node.Clock.Now().Add(in.Waiting.ringTime())
	stay.User = in.recordUser(ctx, d.config.Directory, target)
	permit, err := d.Gate.Authorize(ctx, gate.Request{
		Target: target, Stay: stay, Label: in.Room.Name, Hops: in.hops(), TwoParty: conference.PolicyOf(in.Room).TwoParty,
		Counted: in.Origin == dialplan.FromAPI || in.Origin == dialplan.FromRoom, Covered: in.Waiting.covered,
		Payer: payer, Callback: in.shown.Emergency.IsCallback(),
	})
	if err != nil {
		return "", err
	}
	// A call belongs to its payer. An application's stays with the application, or else its verbs would run at the payer's cost.
	if permit.Stay() != nil && in.App == nil && !fault.Planted(fault.PayerNotOwner) {
		in.Room.AccountID = payer.ID
	}
	if len(in.passed.users) > 0 {
		in.Waiting.report(181)
	}
	if err := d.originate(permit, in); err != nil {
		return "", err
	}
	return in.id, nil
}

// Check returns the target of an invitation, or the refusals of Invite that are known before dialling. It reserves nothing.
func (d *Dialer) Check(ctx context.Context, in Invitation) (dialplan.Target, error) {
	payer, target, err := d.plan(ctx, &in)
	if err == nil {
		err = d.Gate.Check(ctx, payer, target)
	}
	return target, err
}

// plan returns the paying account and the target of a call that this node can make.
func (d *Dialer) plan(ctx context.Context, in *Invitation) (payer store.Account, target dialplan.Target, err error) {
	r, err := d.requestOf(ctx, in)
	if err != nil {
		return payer, target, err
	}
	if asker := r.Actor.OwnAccount(); asker != "" && r.Call.Setting == rights.InRoom { // a block holds although the room pays
		if err := d.node.Billing.MayCallFree(ctx, asker); err != nil {
			return payer, target, err
		}
	}
	if target, err = d.Resolve(ctx, r); err == nil {
		err = cmp.Or(d.available(in, target), groupCall{d, *in, target.Group}.check())
	}
	if err != nil {
		return payer, target, err
	}
	target.Dialled = in.Waiting.dialled
	if payer, err = d.config.Directory.Account(ctx, store.Scope{}, target.Grant.Payer); err != nil {
		err = fmt.Errorf("call %s: %w", target.Name, err)
	}
	return payer, target, err
}

// available returns why this node cannot make a call now.
func (d *Dialer) available(in *Invitation, target dialplan.Target) error {
	if in.explained || in.emergencyTo(target) != nil {
		return nil
	}
	endpoint := !target.IsNumber() && target.Kind != dialplan.OwnRoom
	if why := d.node.Refusal(); why != "" && !(endpoint && in.Waiting.covered) { // a caller who is admitted gets through
		return fmt.Errorf("%w: %s", ErrNodeBusy, why)
	}
	return nil
}

// present decides what the callee is shown.
func (d *Dialer) present(ctx context.Context, in *Invitation, account store.Account, target dialplan.Target) (err error) {
	if target.IsEmergency() {
		in.presentEmergency()
		return nil
	}
	payer := identity.Payer{Customer: account.CustomerID}
	session := returnsToIMS(in.Caller.IMS, target)
	if session == nil { // otherwise the caller's identity stays, and a chosen number would only hide the diversions
		payer.Chosen = d.OwnNumber(ctx, in.Shown, account.CustomerID)
	}
	audience := identity.Carrier
	switch target.Kind {
	case dialplan.SIPUser, dialplan.Group, dialplan.Service:
		audience = identity.Phone
	case dialplan.SIPHost:
		audience = identity.Host
	}
	if audience == identity.Carrier || in.Caller.Number+in.Caller.User == "" {
		payer.Default = d.OwnNumber(ctx, in.Caller.Outside, account.CustomerID)
		if payer.Default == "" {
			payer.Default, err = d.config.Trunks.Shown(ctx, in.Room.Room, account)
		}
	}
	in.shown = identity.Present(in.Caller, audience, payer)
	if audience != identity.Carrier && in.Caller.Customer == payer.Customer {
		d.showPBXNumber(ctx, in)
	}
	if audience == identity.Phone && in.Caller.User == "" {
		in.shown.Name = cmp.Or(d.config.Directory.ContactName(ctx, payer.Customer, d.node.Country.Read(in.shown.Number)), in.shown.Name)
	}
	in.shown.IMS, in.shown.Emergency = session, in.emergencyTo(target)
	in.Waiting.intercom = target.Grant.Intercom
	if in.Waiting.intercom {
		in.shown.Headers = identity.WithIntercom(in.shown.Headers)
	}
	inside := target.Kind == dialplan.OwnNumber || target.Kind == dialplan.OwnRoom
	if inside {
		if owner := target.Handler.CustomerID; in.Caller.User != "" && owner != account.CustomerID { // the phone may claim any name
			user, _ := d.config.Directory.User(ctx, in.Caller.User)
			in.Caller.Name = user.Name
		}
		in.Caller = identity.Inside(in.Caller, cmp.Or(target.Handler.CustomerID, target.Room.CustomerID), payer)
	}
	in.customize(inside)
	return err
}

// noCallerID is what traces and explanations say of a call that lacksCallerID.
const noCallerID = "the call has no caller ID, and many carriers refuse anonymous calls: " +
	"set the user's --number or the account's --calls-from"

// lacksCallerID reports whether a carrier gets an anonymous call although the caller has not asked for that.
func (in *Invitation) lacksCallerID(to dialplan.Target) bool {
	return to.Kind == dialplan.Carrier && in.shown.Number == "" && !in.shown.Private && in.shown.IMS == nil
}

// customize adds a customer application's display name and headers to what the callee is shown. One of our own numbers is shown Caller.
func (in *Invitation) customize(inside bool) {
	custom := in.App
	if custom == nil {
		return
	}
	in.shown.Headers = identity.WithCustom(in.shown.Headers, custom.Headers)
	if in.shown.Number != "" && in.shown.IMS == nil {
		in.shown.Name = cmp.Or(custom.Name, in.shown.Name)
	}
	if !inside {
		return
	}
	in.Caller.Headers = identity.WithCustom(in.Caller.Headers, custom.Headers)
	if !in.Caller.Withheld {
		in.Caller.Name = cmp.Or(custom.Name, in.Caller.Name)
	}
}

// originate begins to ring, and does not wait. It ends the permit's stay if no call takes it.
func (d *Dialer) originate(permit *gate.Permit, in Invitation) error {
	target := permit.Target()
	edge, behind := d.edge()
	switch group := (groupCall{d, in, target.Group}); {
	case group.waits():
		in = group.toQueue()
	case target.Kind == dialplan.Group:
		d.node.Tasks.Go("call out", func() { group.ring(permit) })
		return nil
	case target.Kind == dialplan.SIPUser:
		d.node.Tasks.Go("call out", func() { d.callUser(permit, in) })
		return nil
	case target.Kind == dialplan.SIPHost && behind:
		in.Room.Forward.Contact = target.URI
		d.node.Tasks.Go("call out", func() { d.fork(permit, in, []branch{{node: edge}}) })
		return nil
	}
	a, err := d.newAttempt(permit, in)
	if err == nil {
		go a.dial() // the node's table of calls owns it
		return nil
	}
	d.endStay(permit, store.CauseLimit)
	if target.Kind == dialplan.SIPHost && in.OnOutcome != nil { // as for a phone of a fork
		d.node.Logger.Info("call to a SIP address refused", "account", in.Room.AccountID, "reason", err)
		d.node.Tasks.Go("call out", func() { in.OnOutcome(store.Ending{Cause: store.CauseLimit}) })
		return nil
	}
	return err
}

// endStay ends the stay of a permit that no call has taken over.
func (d *Dialer) endStay(permit *gate.Permit, cause store.ReleaseCause) {
	if stay := permit.Stay(); stay != nil {
		stay.Unanswered(d.node.Clock.Now(), cause)
	}
}
