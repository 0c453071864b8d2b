package outbound

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxRedirects bounds the users that redirect or forward one call, and the contacts of one redirect that are considered.
const maxRedirects = 5

// redirected returns the invitation for the target of a redirect by a number or a user.
func (in Invitation) redirected(to dialplan.Destination, by, reason string) Invitation {
	in.CausedBy(cmp.Or(in.User, in.passed.causer))
	in.Origin, in.To, in.User, in.Contact, in.forked.phone = dialplan.FromRedirect, to, "", "", nil
	in.Actor, in.Waiting.dialled, in.Waiting.asNew = rights.Actor{}, false, false
	in.Caller = identity.Diverted(in.Caller, store.ShownName(by), cmp.Or(reason, identity.Deflection))
	in.passed.users = append(slices.Clone(in.passed.users), by)
	return in
}

// redirectedBy is redirected for a user, whose account pays and who needs the right to call the target.
func (in Invitation) redirectedBy(user store.SIPUser, to dialplan.Destination, reason string) Invitation {
	next := in.redirected(to, user.Username, reason)
	next.User, next.Caller.Outside = user.Username, cmp.Or(user.Number, next.Caller.Outside)
	return next
}

// checkPath refuses the target of a redirected call that would close a loop, or has been redirected too often.
func (in Invitation) checkPath(t dialplan.Target) error {
	switch {
	case in.hasPassed(t):
		return routing.ErrLoop
	case len(in.passed.users) > maxRedirects:
		return routing.ErrTooMany
	}
	return nil
}

// hasPassed reports whether a target is a user, a group or a forwarded number that has passed the call on already.
func (in Invitation) hasPassed(t dialplan.Target) bool {
	if t.Kind == dialplan.SIPUser || t.Kind == dialplan.Group {
		return slices.Contains(in.passed.users, t.Name)
	}
	// A number without a fixed target, such as a menu, may send the call elsewhere the second time.
	return t.Handler.Forwarding.Contact != "" && slices.ContainsFunc(in.Caller.Diversions, func(d store.Diversion) bool {
		return d.Reason == identity.Unconditional && strings.TrimPrefix(d.Number, "+") == t.Name
	})
}

// noteRedirect keeps the contacts and the reason of a phone's final response, if that is a redirect.
func (a *attempt) noteRedirect(err error) {
	contacts := signaling.Redirects(err)
	if len(contacts) == 0 {
		return
	}
	a.call.Row.Cause = store.CauseNoAnswer
	for _, to := range contacts[:min(len(contacts), maxRedirects)] {
		a.call.Step("redirect", "asked", call.Readable(to.URI))
		a.redirects = append(a.redirects, to.URI)
	}
	if response, _ := errors.AsType[*signaling.StatusError](err); response.Diverted != "" {
		a.diverted = identity.Reason(response.Diverted)
	}
}

// followPhone calls the first usable contact of a phone's redirect, at the cost of the phone's user. The new call reports the outcome.
func (d *Dialer) followPhone(in Invitation, user store.SIPUser, r Rung) (following bool) {
	if in.Caller.Emergency.IsCallback() {
		return false
	}
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	for _, uri := range r.Redirects[:min(len(r.Redirects), maxRedirects)] {
		next := in.redirectedBy(user, dialplan.Any(uri), r.Diverted)
		next.By = "call " + string(r.Call) + ", which was redirected"
		target, err := d.Check(ctx, next)
		if err = cmp.Or(err, next.checkPath(target)); err == nil {
			if _, err = d.Invite(ctx, next); err == nil {
				return true
			}
		}
		d.node.Logger.Warn("redirect refused", "call", r.Call, "user", user.Username, "to", call.Readable(uri), "reason", err)
	}
	return false
}

// followHost returns the first trusted contact of a SIP host's redirect, or "" to end the call. If the forwarding allows it, a new call
// goes to an untrusted contact's user part, as if a phone had dialled that.
func (a *attempt) followHost(visited *routing.Redirects, from string, contacts []signaling.Contact) (uri string) {
	c, in := a.call, a.in
	c.Row.Cause = store.CauseError
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	for _, to := range contacts {
		r := dialplan.Request{Origin: dialplan.FromRedirect, To: dialplan.URI(to.URI), Trusted: in.Room.Forward.Trusted}
		_, err := a.dialer.Resolve(ctx, r)
		if err == nil && usesTLS(from) && !usesTLS(to.URI) {
			err = errLeavesTLS
		}
		if err == nil || errors.Is(err, dialplan.ErrUntrusted) {
			err = visited.Follow(to.URI, to.Host)
		}
		if err == nil {
			c.Step("redirect", call.OK, to.URI)
			return to.URI
		}
		c.Step("redirect", call.Refused, to.URI+": "+err.Error())
		c.Log().Warn("redirect refused", "to", call.Readable(to.URI), "reason", err)
		elsewhere := errors.Is(err, routing.ErrUntrusted) || errors.Is(err, dialplan.ErrNumberAtCarrier)
		if elsewhere && in.Room.Forward.Elsewhere && a.callInstead(ctx, to) {
			break
		}
	}
	return ""
}

func (a *attempt) callInstead(ctx context.Context, to signaling.Contact) (calling bool) {
	c := a.call
	next := a.in.redirected(dialplan.Any(to.User), "", "")
	next.Actor.Role = rights.Endpoint
	// The forwarded number is the latest diversion that a carrier knows, so the host adds none.
	next.Caller, next.By = a.in.Caller, "call "+string(c.Row.ID)+", which was redirected"
	id, err := a.dialer.Invite(ctx, next)
	if err != nil {
		c.Step("redirect", call.Refused, err.Error())
		return false
	}
	c.Step("redirect", call.OK, "the account calls the number: call "+string(id))
	a.in.OnOutcome = nil // the new call reports
	return true
}

// mayFollowCarrier returns the paying account if it may call the number to which a carrier redirects.
func (a *attempt) mayFollowCarrier(ctx context.Context, number string) (store.Account, error) {
	d := a.dialer
	if d.node.Billing.DecidesExternally() {
		return store.Account{}, errors.New("the RADIUS server has authorized only the dialled number")
	}
	ctx, cancel := d.node.StoreContext(ctx)
	defer cancel()
	next := *a.in
	next.Origin, next.To = dialplan.FromRedirect, dialplan.Number("+"+number)
	if stay := a.call.Charge.Stay; stay != nil { // a rerouted call has lost its actor, who need not have the room's account
		next.Room.AccountID = stay.Participant.AccountID
	}
	payer, target, err := d.plan(ctx, &next)
	switch {
	case err != nil:
		return payer, err
	case target.Kind != dialplan.Carrier || target.Name != number:
		return payer, errors.New("it is not an outside number")
	}
	return payer, d.Gate.Check(ctx, payer, target)
}
