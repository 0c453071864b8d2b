package callflow

import (
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// anonymousHost is in the From of a caller who withholds its identity (RFC 3323 section 4.1.1.3).
const anonymousHost = "anonymous.invalid"

// newCall returns the call of an INVITE, with the identity that the caller claims.
func (e *Engine) newCall(in *signaling.Invite) *call.Call {
	c := e.Node.NewCall(e.Node.RowOf(in))
	e.Members.Attach(c)
	c.Party.Hops = in.MaxForwards() - 1
	c.Step("invite", call.OK, c.Row.Transport+" "+c.Row.Source)
	e.identify(c, in.From(), in)
	c.Export(e.Node.Tracing.Tracer.Call(c.Row))
	return c
}

// identify records the caller ID. A withheld one is hidden from other callers and from the customer. The records still have it for the
// operator, because carriers settle and trace calls by it.
func (e *Engine) identify(c *call.Call, caller signaling.Party, in *signaling.Invite) {
	c.Row.From = call.Readable(e.Node.Country.Read(caller.User).String())
	c.Row.Withheld = withheld(in.Header("Privacy"), in.From()) || in.PartyPrivacy()
	if name := call.Readable(caller.Display); name != "" {
		c.Party.Name = name
		c.Step("caller", call.OK, name)
	}
}

// identifyAsserted records the P-Asserted-Identity of a trusted network, if there is one. Of two it prefers the one with a number.
func (e *Engine) identifyAsserted(c *call.Call, in *signaling.Invite) {
	asserted := in.Asserted()
	if len(asserted) == 0 {
		return
	}
	number := slices.IndexFunc(asserted, func(p signaling.Party) bool { return e.Node.Country.Read(p.User).Known() })
	e.identify(c, asserted[max(0, number)], in)
	c.Step("caller", call.OK, "asserted: "+c.Row.From)
}

// identifyRelayed records what an admitted call's INVITE says besides the caller ID, for the calls that are made on its behalf.
func (e *Engine) identifyRelayed(c *call.Call, in *signaling.Invite) {
	p := &c.Party
	var headers []store.Header
	for _, h := range in.ExtensionHeaders() {
		headers = append(headers, store.Header(h))
	}
	p.Headers = identity.Passable(headers, p.Asserted)
	if !p.Asserted {
		return
	}
	p.Verstat = identity.Verstat(append(in.Header("P-Asserted-Identity"), in.Header("From")...))
	if p.Verstat != "" {
		c.Step("caller", call.OK, "verstat: "+p.Verstat)
	}
	var diverted store.CallerIdentity
	for _, d := range slices.Backward(in.Diversions()) {
		by := ""
		if n := e.Node.Country.Read(d.User); n.Known() && !d.Private {
			by = call.Readable(n.String())
		}
		diverted = identity.Diverted(diverted, by, identity.Reason(d.Reason))
	}
	p.Diversions = diverted.Diversions
}

// callingPhone returns the SIP user whose phone makes an admitted call. A phone that a trust rule admits may have sent no password, and
// is then recognized by its registration. That lights the user's lamp, and grants nothing.
func (e *Engine) callingPhone(ctx context.Context, c *call.Call, in *signaling.Invite) (user activity.Party, found bool) {
	user = activity.Party{Customer: c.Party.Customer, Name: c.Party.User}
	switch {
	case in.Flow().Internal(): // it only carries the identity of a user
		return user, false
	case user.Name == "" && e.Registrar.IsPhoneOf(e.claimedUser(in.Origin), in.Flow()):
		ctx, cancel := e.Node.StoreContext(ctx)
		defer cancel()
		u, customer := e.Directory.User(ctx, e.claimedUser(in.Origin))
		user, c.Row.User = activity.Party{Customer: customer, Name: u.Username}, u.Key()
	}
	return user, user.Name != "" && user.Customer != ""
}

// isAsserted reports whether a trusted network vouches for the caller's number. A rule that trusts every address names no network. A
// caller with a password has proved only its user name, and can put anything into From.
func isAsserted(rule store.RuleAction, fromTrusted bool, user string) bool {
	return rule == store.RuleTrust && fromTrusted && user == "" || fault.Planted(fault.ClaimBelieved)
}

// withheld reports whether the caller asks for privacy (RFC 3323 section 4.2, RFC 3325 section 9.3). An anonymous From counts too,
// because not all carriers send a Privacy header with it.
func withheld(privacy []string, from signaling.Party) bool {
	values := strings.FieldsFunc(strings.ToLower(strings.Join(privacy, ";")), func(r rune) bool { return r == ';' || r == ',' || r == ' ' })
	if slices.Contains(values, "none") {
		return false
	}
	return strings.EqualFold(from.User, call.Anonymous) || strings.EqualFold(from.Host, anonymousHost) ||
		slices.ContainsFunc(values, func(v string) bool { return v == "id" || v == "user" || v == "header" })
}

// guesserOf returns the identity for which the call's wrong access codes count.
func (e *Engine) guesserOf(c *call.Call, in *signaling.Invite, fromTrusted bool) screening.Guesser {
	number, source := e.Node.Country.Read(c.Row.From), in.Source().Addr()
	switch {
	case fromTrusted:
		return screening.ByNumber(number)
	case c.Party.User != "":
		return screening.ByUser(e.admission.Realm, c.Party.User, source)
	}
	return screening.ByNetwork(number, source)
}
