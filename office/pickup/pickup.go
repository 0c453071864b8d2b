package pickup

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Application is a call.Factory.
type Application struct {
	node      *call.Node
	forks     outbound.Pickup
	directory directory.Directory
	cluster   *Cluster // nil outside a cluster
}

// New returns the application. In a cluster, call Join.
func New(node *call.Node, dialer *outbound.Dialer, names directory.Directory) *Application {
	return &Application{node: node, forks: outbound.Pickup{Dialer: dialer}, directory: names}
}

// Accept takes a ringing call only when the picker's media is agreed, so that a bad offer stops no phone from ringing.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	if err := a.node.Billing.MayCallFree(ctx, c.Target.Forwarding.AccountID); err != nil {
		return call.Acceptance{}, reject(outbound.StatusOf(err), err.Error())
	}
	s, rejection := a.selectionOf(ctx, c)
	if rejection != nil {
		return call.Acceptance{}, rejection
	}
	ringing := transfer.NarrowToReplaced(c, a.node.Activity.OfCustomer(c.Target.CustomerID))
	ringing = slices.DeleteFunc(ringing, func(d activity.Dialog) bool { return !d.Ringing() || !s.user(d.Name) })
	if len(ringing) == 0 && !transfer.NamedByReplaces(c) {
		return call.Acceptance{}, reject(404, "no call rings there").WithWarning("No call is ringing there.")
	}
	return call.Acceptance{Confirm: func(ctx context.Context) (call.Connected, *call.Rejection) { return a.pick(ctx, c, ringing, s) }}, nil
}

// Restore fails, because a call that has picked another one up fails over as an outbound call does.
func (a *Application) Restore(*call.Call, *call.Checkpoint) (call.App, error) {
	return nil, errors.New("the checkpoint of a pickup lacks the call that it has answered")
}

func reject(status int, detail string) *call.Rejection {
	return &call.Rejection{Status: status, Step: "pickup", Detail: detail}
}

// selection is the calls that a picker asks for.
type selection struct {
	user  func(name string) bool
	group string // the name of the one that the call must be for, or empty
}

func (a *Application) selectionOf(ctx context.Context, c *call.Call) (selection, *call.Rejection) {
	customer, dialled := c.Target.CustomerID, c.Target.Feature
	if dialled.Feature == store.FeatureGroupPickup {
		return a.pickupGroupOf(ctx, c.Party.User)
	}
	if user, found := a.directory.Colleague(ctx, customer, dialled.Argument); found {
		return selection{user: func(name string) bool { return name == user.Username }}, nil
	}
	if group, err := a.directory.Group(ctx, customer, dialled.Argument); err == nil {
		return selection{user: func(name string) bool { return slices.Contains(group.Members, name) }, group: group.Name}, nil
	}
	return selection{}, reject(404, "the customer has no such user or group")
}

func (a *Application) pickupGroupOf(ctx context.Context, picker string) (selection, *call.Rejection) {
	groups := map[string]string{}
	groupOf := func(name string) string {
		if _, known := groups[name]; !known {
			user, _ := a.directory.User(ctx, name)
			groups[name] = user.PickupGroup
		}
		return groups[name]
	}
	own := groupOf(picker)
	if own == "" {
		const detail = "the user has no pickup group; set one with conclave users edit --pickup-group"
		return selection{}, reject(403, detail).WithWarning("You are in no pickup group.")
	}
	return selection{user: func(name string) bool { return strings.EqualFold(groupOf(name), own) }}, nil
}

// pick answers the first of some calls that nobody else has answered.
func (a *Application) pick(ctx context.Context, c *call.Call, ringing []activity.Dialog, s selection) (call.Connected, *call.Rejection) {
	private := 0
	for _, d := range ringing {
		if ctx.Err() != nil || !a.stillRings(d) { // a loser must not ask about each phone of a large group
			continue
		}
		b, found := a.branchAt(ctx, d.Node, d.Call)
		if !found {
			continue
		}
		if s.group != "" && !isFor(b, s.group) {
			private++
			continue
		}
		switch connected, err := a.forks.Answer(c, b); {
		case err == nil:
			return connected, nil
		case errors.Is(err, rights.ErrRefused):
			private++
		case !errors.Is(err, outbound.ErrAnswered):
			return connected, reject(outbound.StatusOf(err), err.Error())
		}
	}
	if private > 0 && private == len(ringing) {
		return call.Connected{}, reject(404, "the phones ring for a conference, or not for the group")
	}
	return call.Connected{}, reject(486, outbound.ErrAnswered.Error())
}

func (a *Application) stillRings(d activity.Dialog) bool {
	return slices.ContainsFunc(a.node.Activity.Of(d.Party), func(now activity.Dialog) bool { return now.Call == d.Call && now.Ringing() })
}

// isFor reports whether a phone rings for a group, which is then the call's latest diversion.
func isFor(b *outbound.Branch, group string) bool {
	shown := b.Ringing.Shown
	return shown != nil && len(shown.Diversions) > 0 && shown.Diversions[0].Number == group
}
