package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan"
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

// Explain returns the target of a call and, as Check does, its refusal.
func (d *Dialer) Explain(ctx context.Context, q Query) (dialplan.Target, error) {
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
	if feature := target.Handler.Feature; feature.Feature == store.FeatureLeaveMessage {
		if _, found := d.config.Directory.Colleague(ctx, r.Customer, feature.Argument); !found {
			return target, fmt.Errorf("%w mailbox %.64q: write the name or extension of a SIP user", store.ErrInvalid, feature.Argument)
		}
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
	return target, err
}
