package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Query asks where a call would go. It may name either the account that calls, or the SIP user that dials.
type Query struct {
	Dialled string
	Account store.AccountID
	User    string
	// Forwarding asks whether the user, or a group of the account, can forward calls to the destination.
	Forwarding bool
}

var errToItself = fmt.Errorf("%w destination: a user cannot forward calls to itself", store.ErrInvalid)

// Explain returns the target of a call and, as Check does, its refusal. It takes each leg through the steps of a real call.
func (d *Dialer) Explain(ctx context.Context, q Query) (dialplan.Target, error) {
	target, err := d.explainDialled(ctx, q)
	if err != nil || q.Forwarding || target.Handler.Forwarding.Contact == "" {
		return target, err
	}
	caller := identity.Diverted(store.CallerIdentity{}, target.CallerID(), identity.Unconditional)
	_, next, err := d.secondLeg(ctx, target.Handler, caller)
	if err != nil {
		return target, fmt.Errorf("%s is forwarded to %s: %w", target.Name, target.Handler.Forwarding.Contact, err)
	}
	target.Notes = append(target.Notes, "it is forwarded: "+next.String())
	return target, nil
}

// explainDialled is Explain up to the target that was dialled.
func (d *Dialer) explainDialled(ctx context.Context, q Query) (dialplan.Target, error) {
	r := dialplan.Request{To: dialplan.Number(q.Dialled), Call: rights.Call{Account: q.Account}}
	if q.User != "" {
		user, customer := d.config.Directory.User(ctx, q.User)
		if customer == "" {
			return dialplan.Target{}, fmt.Errorf("SIP user %q: %w", q.User, store.ErrNotFound)
		}
		r.Origin, r.To, r.Actor = dialplan.FromPhone, dialplan.Any(q.Dialled), rights.OfUser(user)
	}
	if q.Forwarding {
		r.Origin, r.To = dialplan.FromRedirect, dialplan.Any(q.Dialled)
	}
	if r.Account() == "" {
		return d.Resolve(ctx, r)
	}
	account, err := d.config.Directory.Account(ctx, store.Scope{}, r.Account())
	if err != nil {
		return dialplan.Target{}, fmt.Errorf("account %s: %w", r.Account(), err)
	}
	r.Customer = account.CustomerID
	if r.Origin == dialplan.FromPhone {
		r.Phone = phoneIn(cmp.Or(d.config.Directory.Settings(ctx, r.Customer).Emergency.HomeRegion(q.User), d.node.Country.Region()))
	}
	target, err := d.Resolve(ctx, r)
	if q.Forwarding && q.User != "" && target.User.Username == q.User {
		return target, errToItself
	}
	if err := d.checkMailbox(ctx, r.Customer, target); err != nil {
		return target, err
	}
	target.Notes = callee{d, Invitation{Room: conference.Spec{Room: store.Room{CustomerID: r.Customer}}}, target.User}.explain(ctx)
	if target.Kind == dialplan.Group {
		target.Notes = groupCall{dialer: d, group: target.Group}.explain(ctx)
	}
	if target.IsEmergency() && r.Actor.User != nil {
		target.Notes = d.explainEmergency(ctx, r.Customer, *r.Actor.User)
	}
	target.Dialled = r.Origin == dialplan.FromPhone
	if err == nil {
		err = d.Gate.Check(ctx, account, target)
	}
	if err != nil || q.Forwarding || target.IsEmergency() || !target.IsBridged() {
		return target, err
	}
	return d.withCallerID(ctx, r.Actor.User, account, target)
}

// withCallerID checks the leg that goes to a target, and adds what it presents. user is nil unless a phone dials.
func (d *Dialer) withCallerID(ctx context.Context, user *store.SIPUser, a store.Account, t dialplan.Target) (dialplan.Target, error) {
	var err error
	in := Invitation{Room: TwoPartyRoom(a, "", d.node.Place.Site)}
	if user == nil {
		err = d.present(ctx, &in, a, t)
	} else {
		number := user.Number
		if user.PBX.Enabled {
			number = d.config.PBXs.MainNumber(ctx, store.OwnedUser{SIPUser: *user, CustomerID: a.CustomerID})
		}
		in, _, err = d.secondLeg(ctx, d.BridgeTo(t), store.CallerIdentity{
			Name: user.Name, Number: user.LocalName(), User: user.Username, Customer: a.CustomerID,
			Outside: number, Withheld: t.Grant.Withheld,
		})
	}
	if err != nil || !t.IsNumber() {
		return t, err
	}
	t.Presented = call.Anonymous
	if in.shown.Number != "" {
		t.Presented = "+" + in.shown.Number
	}
	if in.lacksCallerID(t) {
		t.Notes = append(t.Notes, noCallerID)
	}
	return t, nil
}

// secondLeg prepares the call that a forwarding handler would make for a caller, and returns its target or its refusal.
func (d *Dialer) secondLeg(ctx context.Context, h dialplan.Handler, caller store.CallerIdentity) (Invitation, dialplan.Target, error) {
	account, err := d.config.Directory.Account(ctx, store.Scope{}, h.Forwarding.AccountID)
	if err != nil {
		return Invitation{}, dialplan.Target{}, fmt.Errorf("account %s: %w", h.Forwarding.AccountID, err)
	}
	h.Forwarding.Caller = &caller
	in := d.invitationOf(conference.CallOut{Room: ForwardingRoom(account, h, d.node.Place.Site), Number: h.Forwarding.Number()})
	in.explained = true
	payer, target, err := d.plan(ctx, &in)
	if err == nil {
		err = cmp.Or(d.Gate.Check(ctx, payer, target), d.present(ctx, &in, payer, target))
	}
	return in, target, err
}
