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

// requestOf returns the dial plan's request for an invitation, with the facts that package rights needs. It also gives the invitation
// the name of an employee's SIP user, for the usage record.
func (d *Dialer) requestOf(ctx context.Context, in *Invitation) (r dialplan.Request, err error) {
	r = dialplan.Request{
		Origin: in.Origin, To: in.To, Customer: in.Room.CustomerID, Trusted: in.Room.Forward.Trusted, IMS: in.Caller.IMS,
		Call:  rights.Call{Account: in.Room.AccountID, Setting: in.setting()},
		Wants: rights.Marks{Withheld: in.Caller.Withheld, Intercom: in.wantsIntercom()},
	}
	if r.Actor, err = d.actorOf(ctx, in); err != nil {
		return r, err
	}
	if r.Actor.User != nil {
		in.User = r.Actor.User.Username
	}
	if r.Actor.Role == rights.Moderator {
		r.Call.Owner, err = d.config.Directory.OwnerOf(ctx, in.Room.Room)
	}
	return r, err
}

func (d *Dialer) actorOf(ctx context.Context, in *Invitation) (rights.Actor, error) {
	actor := in.Actor
	if in.User == "" {
		return d.config.Directory.WithUser(ctx, in.Room.CustomerID, actor)
	}
	user, customer := d.config.Directory.User(ctx, in.User)
	if customer != in.Room.CustomerID {
		return actor, fmt.Errorf("%w SIP user %.64q: it is not a user of the customer", store.ErrInvalid, in.User)
	}
	actor.Role, actor.User = cmp.Or(actor.Role, rights.User), &user
	return actor, nil
}

func (in *Invitation) setting() rights.Setting {
	switch policy := conference.PolicyOf(in.Room); {
	case in.Waiting.asNew:
		return rights.NewCall
	case policy.TwoParty:
		return rights.TwoParty
	case policy.AppControlled:
		return rights.AdHoc
	}
	return rights.InRoom
}

// wantsIntercom holds only for the very call that a colleague has dialled. The room keeps its mark, but a forwarding, a redirect or a
// transfer has another origin.
func (in *Invitation) wantsIntercom() bool {
	return in.Room.Forward.Intercom && in.Origin == dialplan.FromForwarding && in.Waiting.dialled && in.Caller.IMS == nil
}
