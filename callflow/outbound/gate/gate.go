package gate

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// ErrHops refuses a call that is probably in a loop.
var ErrHops = errors.New("the call was passed on too often")

// Gate authorizes the calls of a node.
type Gate struct{ Billing *billing.Service }

// Request is a call that the dial plan has resolved.
type Request struct {
	Target dialplan.Target
	// Stay is the record of the call's stay, which names the paying account. Label names the service in the usage record.
	Stay  store.Participant
	Label string
	// Hops is how often the call may still be passed on.
	Hops int
	// TwoParty marks one of two legs that end together.
	TwoParty bool
	// Counted makes a free call count toward the account's concurrent calls, as all others do.
	Counted bool
	// Covered means that the caller's leg has a usage record, so that a free call needs none.
	Covered bool
	// Payer is needed only for an emergency call. Callback marks the call to the phones of its caller. Both pass every check.
	Payer    store.Account
	Callback bool
}

// Permit allows one call to one target.
type Permit struct {
	target dialplan.Target
	stay   *billing.Stay
}

// Target returns the callee.
func (p *Permit) Target() dialplan.Target { return p.target }

// Stay returns the call's stay, which its holder must end, or nil if the call has no usage record.
func (p *Permit) Stay() *billing.Stay { return p.stay }

// Authorize reserves the money for a call. Its errors are ErrHops, the refusals of package billing, or the database's.
func (g Gate) Authorize(ctx context.Context, r Request) (*Permit, error) {
	if r.Hops <= 0 {
		return nil, ErrHops
	}
	p := &Permit{target: r.Target}
	var err error
	r.Stay.Caller = r.Target.Label()
	switch t := r.Target; {
	case r.Callback: // the caller's leg has the usage record
	case t.IsEmergency():
		p.stay = billing.EmergencyCall{Billing: g.Billing, Account: r.Payer, Service: store.ServiceOutgoing}.Begin(ctx, r.Stay, r.Label)
	case t.RouteKind() == store.RouteShort:
		p.stay, err = billing.ShortCall{Billing: g.Billing, Number: t.Name}.Authorize(ctx, r.Stay, r.Label, r.TwoParty)
	case t.Kind == dialplan.Carrier:
		p.stay, err = g.Billing.AuthorizeCall(ctx, r.Stay, r.Label, r.TwoParty)
	case t.Kind == dialplan.OwnNumber, t.Kind == dialplan.OwnRoom:
		p.stay, err = g.Billing.AuthorizeInside(ctx, r.Stay, r.Label, r.TwoParty, pricingOf(r.Target))
	default:
		if r.Covered {
			err = g.Billing.MayCallFree(ctx, r.Stay.AccountID)
		} else if r.Stay.CalledOut = r.Counted; !fault.Planted(fault.SIPCallsUnchecked) {
			p.stay, err = g.Billing.AuthorizeFree(ctx, r.Stay, r.Label)
		}
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

// Check returns the refusals that are known before dialling. It reserves nothing, so Authorize may still refuse the call.
func (g Gate) Check(ctx context.Context, payer store.Account, t dialplan.Target) error {
	switch {
	case t.IsEmergency():
		return nil
	case t.RouteKind() == store.RouteShort:
		return billing.ShortCall{Billing: g.Billing, Number: t.Name}.Check(ctx, payer)
	case t.Kind == dialplan.Carrier:
		return g.Billing.MayCall(ctx, payer, t.Name)
	case t.Kind == dialplan.OwnNumber, t.Kind == dialplan.OwnRoom:
		return g.Billing.MayCallInside(ctx, payer, t.Name, pricingOf(t))
	}
	return g.Billing.MayCallFree(ctx, payer.ID)
}

// pricingOf returns how a call to one of our own numbers or rooms is priced.
func pricingOf(t dialplan.Target) billing.Inside {
	switch {
	case !t.Dialled:
		return billing.AsOutgoing
	case t.Foreign:
		return billing.AsOnNet
	}
	return billing.AsFree
}

// Delegated returns the permit for a call that another node has authorized, and asks this one to make. That node sends the stay along.
func Delegated(t dialplan.Target) *Permit { return &Permit{target: t} }
