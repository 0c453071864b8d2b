package callflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/conclave-voice/conclave/callflow/browser"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/emergency"
	"github.com/conclave-voice/conclave/callflow/ims"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// senderOf returns whose share of the node a new call uses under overload: the customer of its login or its number, or else its trunk.
func (e *Engine) senderOf(ctx context.Context, in *signaling.Invite) string {
	if e.Directory.HasLogins() {
		if _, customer := e.Directory.Logins.User(e.Directory.Realm, e.claimedUser(in.Origin)); customer != "" {
			return string(customer)
		}
	}
	// A number that was not found names nobody.
	number, _ := e.Node.Billing.AuthorizeNumber(ctx, e.Node.Called(in))
	return cmp.Or(string(e.ownerOf(ctx, dialplan.HandlerOf(number))), in.Source().Addr().String())
}

// ownerOf returns the customer that gets all calls to a number, or "" if customers share it.
func (e *Engine) ownerOf(ctx context.Context, number dialplan.Handler) store.CustomerID {
	customer := number.CustomerID
	switch {
	case customer != "":
	case number.RoomID != "":
		room, _ := e.Directory.Room(ctx, store.Scope{}, number.RoomID)
		customer = room.CustomerID
	case number.Forwarding.AccountID != "":
		account, _ := e.Directory.Account(ctx, store.Scope{}, number.Forwarding.AccountID)
		customer = account.CustomerID
	case number.ApplicationID != "":
		application, _ := e.admission.Applications.Application(ctx, store.Scope{}, string(number.ApplicationID))
		customer = application.CustomerID
	}
	return customer
}

// admit screens an INVITE by the call rules and, where they ask for one, the caller's password. It sets the call's party and number.
func (e *Engine) admit(ctx context.Context, c *call.Call, in *signaling.Invite) (rejection *call.Rejection) {
	if in.Flow().Internal() {
		return e.hairpins.Admit(c, in)
	}
	defer func() {
		if rejection != nil {
			e.qualifyRefused(c, in.Origin)
		}
	}()
	ctx, cancel := e.Node.StoreContext(ctx)
	defer cancel()
	caller := e.callerOf(in.Origin, e.Node.Called(in))
	rules, err := e.rulesFor(ctx, caller)
	if err != nil {
		return c.StoreFailed("rule", err)
	}
	if user, found := e.PBXs.At(ctx, in); found {
		return e.admitByAddress(ctx, c, in, user, rules)
	}
	action, rule := screening.Decide(rules, caller)
	detail := "no rule matches"
	if rule != nil {
		detail = fmt.Sprintf("rule %d: %s", rule.Position, action)
	}
	var barred *call.Rejection
	if !admits(action) {
		barred, action = &call.Rejection{Status: 403, Step: "rule", Detail: detail}, store.RuleDigest
		// The rules have let a registered phone in, and one for some numbers must not bar its emergency calls.
		if !store.IsUrgent(ctx) || !e.isRegistered(ctx, in) || browser.IsPage(in) || browser.IsVisitor(in) {
			return barred
		}
	}
	c.Step("rule", call.OK, detail)
	if in.Flow().WebSocket() {
		browser.WatchMediaPath(c)
	}
	if _, replacing := in.Replaces(); browser.IsPage(in) && !replacing {
		c.Party.Guesser = e.guesserOf(c, in, false)
		return e.Browsers.Admit(ctx, c, in)
	} else if browser.IsVisitor(in) && !replacing {
		c.Party.Guesser = e.guesserOf(c, in, false)
		return e.Browsers.AdmitVisitor(ctx, c, in)
	}
	fromTrusted := screening.FromTrusted(rules, caller)
	if action == store.RuleDigest {
		if rejection = e.authenticate(ctx, c, in, fromTrusted); rejection != nil {
			return rejection
		}
	}
	c.Party.Trusted = (action == store.RuleTrust || fromTrusted) && !pbx.Calls(c)
	if c.Party.Trusted {
		e.identifyAsserted(c, in)
	}
	c.Party.Guesser = e.guesserOf(c, in, fromTrusted)
	e.Registrar.Track(c, cmp.Or(c.Party.User, e.claimedUser(in.Origin)), in.Flow())

	return e.route(ctx, c, in, screened{action, fromTrusted, barred})
}

// isRegistered reports whether an INVITE has come by the flow of a phone or a PBX that its From names.
func (e *Engine) isRegistered(ctx context.Context, in *signaling.Invite) bool {
	return e.Emergency.IsRegistered(in) || e.PBXs.Registered(ctx, in) != ""
}

// screened is the verdict of the call rules on a caller.
type screened struct {
	action      store.RuleAction
	fromTrusted bool
	barred      *call.Rejection // unless it makes an emergency call
}

// route sets the number of a screened call.
func (e *Engine) route(ctx context.Context, c *call.Call, in *signaling.Invite, s screened) (rejection *call.Rejection) {
	var err error
	if isAsserted(s.action, s.fromTrusted, c.Party.User) {
		if rejection = (ims.Server{Peers: e.admission.IMSPeers, Directory: e.Directory}).Admit(ctx, c, in); rejection != nil {
			return rejection
		}
	}
	calledBack := isAsserted(s.action, s.fromTrusted, c.Party.User) && e.Emergency.AdmitCallback(ctx, c, in)
	// A replica may be behind, so the database confirms a refusal.
	store.Confirm(ctx, func(ctx context.Context) (refused bool) {
		if !calledBack {
			rejection, err = e.resolve(ctx, c, in, s.fromTrusted)
		}
		return err != nil && outbound.StatusOf(err) != 503
	})
	switch status := outbound.StatusOf(err); {
	case s.barred != nil && c.Party.Emergency == nil:
		return s.barred
	case rejection != nil:
		return rejection
	case errors.Is(err, dialplan.ErrUnknown) && c.Party.User == "":
		return &call.Rejection{Status: 404, Step: "number", Detail: "not an access number"}
	case err != nil && status != 503:
		rejection = &call.Rejection{Status: status, Step: "number", Detail: err.Error()}
		if warning := outbound.RefusalWarning(err); warning != "" && c.Party.User != "" {
			return rejection.WithWarning(warning)
		}
		return rejection
	case err != nil:
		return c.StoreFailed("number", err)
	}
	c.Party.Asserted = isAsserted(s.action, s.fromTrusted, c.Party.User)
	e.identifyRelayed(c, in)
	c.Step("number", call.OK, string(c.Target.Application))
	if c.Row.Withheld && (c.Party.User != "" || c.Target.ShowsWithheld) { // its record will not be concealed
		c.NoteCourse(store.CourseWithheld, "")
	}
	return e.PBXs.Admit(ctx, c)
}

func admits(action store.RuleAction) bool {
	return action == store.RuleTrust || action == store.RuleDigest
}

// callerOf returns a request as the call rules see it.
func (e *Engine) callerOf(from signaling.Origin, called telephone.Number) screening.Caller {
	own := e.admission.Own != nil && e.admission.Own(from.Source().Addr())
	return screening.Caller{Source: from.Source(), Transport: from.Transport(), Certified: from.Certified(), Called: called, Own: own}
}

// rulesFor reads the call rules. The database confirms rules that refuse the caller.
func (e *Engine) rulesFor(ctx context.Context, caller screening.Caller) (rules []store.CallRule, err error) {
	store.Confirm(ctx, func(ctx context.Context) bool {
		rules, err = e.Directory.ListCallRules(ctx)
		action, _ := screening.Decide(rules, caller)
		return err == nil && !admits(action)
	})
	return rules, err
}

// resolve sets the call's number by the dial plan. It challenges a caller whose target only SIP users reach.
func (e *Engine) resolve(ctx context.Context, c *call.Call, in *signaling.Invite, fromTrusted bool) (*call.Rejection, error) {
	if s := c.Party.IMS; s != nil && s.Terminating { // the served user is the callee
		return nil, nil
	}
	name, _ := url.PathUnescape(in.RequestURI().User)
	to := dialplan.Called(call.Readable(name), e.Node.Called(in))
	if s := c.Party.IMS; s != nil {
		if dialled, is := ims.HomeLocal(s); is {
			to = dialplan.Called(call.Readable(dialled), e.Node.Country.Read(dialled))
		}
	}
	if named, replacing := in.Replaces(); replacing {
		var rejection *call.Rejection
		if to, rejection = e.replaced(ctx, c, in, named, fromTrusted); rejection != nil {
			return rejection, nil
		}
	}
	r := e.requestOf(ctx, c.Party.User, to)
	r.IMS = c.Party.IMS
	target, phone, err := e.resolveFrom(ctx, in, r)
	if errors.Is(err, dialplan.ErrUnknown) && c.Party.User == "" && e.needsPassword(ctx, in, to) {
		if rejection := e.authenticate(ctx, c, in, fromTrusted); rejection != nil {
			return rejection, nil
		}
		r = e.requestOf(ctx, c.Party.User, to)
		target, phone, err = e.resolveFrom(ctx, in, r)
	}
	if unrouted, is := errors.AsType[dialplan.NoEmergencyRoute](err); is {
		phone.Admit(c, unrouted.Number, false)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	e.Dialer.NoteDialled(r, target)
	if target.Grant.Emergency {
		phone.Admit(c, target.Name, true)
		return nil, nil
	}
	c.Party.Customer = r.Customer
	if target.Grant.Withheld {
		c.Row.Withheld, c.Row.To = true, target.Label()
	}
	if target.IsBridged() {
		return nil, e.connect(ctx, c, r, target)
	}
	if r.Actor.User != nil && !fault.Planted(fault.BlockedUsesServices) {
		if err := e.Node.Billing.MayCallFree(ctx, r.Account()); err != nil {
			c.Row.From, c.Row.CustomerID = c.Party.LocalName(), r.Customer
			return nil, err
		}
	}
	switch {
	case target.Kind == dialplan.OwnRoom:
		c.Row.To = target.Name
	case target.Kind == dialplan.Service && target.Handler.CustomerID != "":
		c.Row.From, c.Row.To = c.Party.LocalName(), target.Label()
	case target.Kind == dialplan.OwnNumber && r.Actor.User != nil && target.Handler.CustomerID != r.Customer:
		if !pbx.Calls(c) || c.Party.Outside == "" {
			c.Party.Outside = e.callerIDOf(ctx, r)
		}
		c.ShowAsGuest(target.Handler.CustomerID)
	}
	c.Target = target.Handler
	return nil, nil
}

// resolveFrom runs the dial plan for an INVITE. The phone is nil unless that is a user's. An IMS routes emergency calls itself.
func (e *Engine) resolveFrom(ctx context.Context, in *signaling.Invite, r dialplan.Request) (dialplan.Target, *emergency.Phone, error) {
	var phone *emergency.Phone
	if r.Actor.User != nil && r.IMS == nil {
		phone = e.Emergency.PhoneOf(ctx, in, *r.Actor.User, r.Customer)
		r.Phone, r.Wants.Intercom = phone, identity.AsksForIntercom(in.Header)
	}
	target, err := e.Dialer.Resolve(ctx, r)
	return target, phone, err
}

// replaced returns the destination of an INVITE with Replaces, whatever its Request-URI is. Only a SIP user may send one.
func (e *Engine) replaced(
	ctx context.Context, c *call.Call, in *signaling.Invite, named signaling.Replacement, fromTrusted bool,
) (to dialplan.Destination, _ *call.Rejection) {
	_, customer := e.Directory.User(ctx, cmp.Or(c.Party.User, e.claimedUser(in.Origin)))
	if customer == "" {
		return to, transfer.RefuseReplaces(in)
	}
	if c.Party.User == "" {
		if rejection := e.authenticate(ctx, c, in, fromTrusted); rejection != nil {
			return to, rejection
		}
		_, customer = e.Directory.User(ctx, c.Party.User)
	}
	return transfer.ResolveReplaces(c, named, e.Directory.Settings(ctx, customer))
}

// callerIDOf returns the number that other customers see of a request's user: its own, or else its account's, or "". A number may have
// gone to another customer since it was set.
func (e *Engine) callerIDOf(ctx context.Context, r dialplan.Request) string {
	if own := e.Dialer.OwnNumber(ctx, r.Actor.User.Number, r.Customer); own != "" {
		return own
	}
	account, err := e.Directory.Account(ctx, store.Scope{}, r.Account())
	if err != nil {
		return ""
	}
	return e.Dialer.OwnNumber(ctx, account.Calls.From, r.Customer)
}

// requestOf returns the dial plan's request for an INVITE of a user, or of nobody in particular.
func (e *Engine) requestOf(ctx context.Context, name string, to dialplan.Destination) dialplan.Request {
	if name != "" {
		if user, customer := e.Directory.User(ctx, name); customer != "" {
			return dialplan.Request{Origin: dialplan.FromPhone, To: to, Customer: customer, Actor: rights.OfUser(user)}
		}
	}
	return dialplan.Request{Origin: dialplan.FromNetwork, To: to, Actor: rights.Actor{Role: rights.Outsider}}
}

// needsPassword reports whether a destination is a SIP user, or one that the user who the caller claims to be could reach. A source
// address does not say which user calls.
func (e *Engine) needsPassword(ctx context.Context, in *signaling.Invite, to dialplan.Destination) bool {
	if _, customer := e.Directory.User(ctx, to.String()); customer != "" || store.IsUrgent(ctx) { // its From may be anonymous
		return true
	}
	_, _, err := e.resolveFrom(ctx, in, e.requestOf(ctx, e.claimedUser(in.Origin), to))
	return !errors.Is(err, dialplan.ErrUnknown) || e.PBXs.Registered(ctx, in) != ""
}

// connect gives a SIP user's call to a colleague, a group, another customer or an outside number to the application that forwards
// calls. The second leg is authorized when it is made. The check here lets the phone show a refusal before it has heard a ringback.
func (e *Engine) connect(ctx context.Context, c *call.Call, r dialplan.Request, target dialplan.Target) error {
	c.Row.From, c.Row.To, c.Row.CustomerID = c.Party.LocalName(), target.Label(), r.Customer // whatever its From says
	account, err := e.Directory.Account(ctx, store.Scope{}, r.Account())
	if err != nil {
		return err
	}
	target.Dialled = true
	c.Target = e.Dialer.BridgeTo(target)
	return e.Dialer.Gate.Check(ctx, account, target)
}

// limitInbound counts a call toward its payer's limit of inbound calls. An account that cannot be read is left to billing.
func (e *Engine) limitInbound(ctx context.Context, c *call.Call) error {
	account, _ := e.Directory.Account(ctx, store.Scope{}, c.Payer.Account)
	return e.Limits.Admit(ctx, c, concurrency.Limit{Key: string(account.ID), Name: "the limit of inbound calls", Most: account.MaxInbound})
}
