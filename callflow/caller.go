package callflow

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// rowOf is what an INVITE tells of a call.
func (e *Engine) rowOf(in *signaling.Invite) store.Call {
	return store.Call{
		ID: store.NewCallID(), SIPCallID: strings.Clone(in.CallID()), Direction: "in", To: readable(e.called(in).Key()),
		Source: in.Source().String(), Transport: transportOf(in.Flow()), Node: e.config.Place,
		StartedAt: e.config.Clock.Now().UTC(),
	}
}

func transportOf(f signaling.Flow) string { return strings.ToLower(f.Network) }

// newCall notes who calls whom, by the caller's own word.
func newCall(e *Engine, in *signaling.Invite) *call {
	c := makeCall(e, e.rowOf(in))
	if seat := seatOf(in); seat != "" {
		c.browser, c.overtaken = newBrowser(keptBrowser{Seat: seat}), newLatch()
	}
	c.hops = in.MaxForwards() - 1
	c.step("invite", ok, c.row.Transport+" "+c.row.Source)
	c.identify(in.From(), in)
	return c
}

// called is the number in the Request-URI. That of a tel URI has its parameters beside it.
func (e *Engine) called(in *signaling.Invite) telephone.Number {
	if uri := in.URI(); len(uri) > 4 && strings.EqualFold(uri[:4], "tel:") {
		return e.config.Country.Read(uri)
	}
	return e.config.Country.Read(in.RequestURI().User)
}

// identify notes who calls.
//
// Who wants to stay unknown is so to other callers and in the conference's history, which
// names its participants. The records of the call and the stay have the number all the same:
// carriers settle and trace calls by it, and who pays for a call that was free to its caller
// is told whose it was.
func (c *call) identify(who signaling.Party, in *signaling.Invite) {
	c.row.From = readable(c.engine.config.Country.Read(who.User).String())
	c.row.Withheld = withheld(in.Header("Privacy"), in.From())
	if name := readable(who.Display); name != "" {
		c.callerName = name
		c.step("caller", ok, name)
	}
}

// identifyAsserted notes who calls by the word of the network that the call came through, if
// it has said so. Of two identities it is the one with a number: calls are billed and traced
// by that.
func (c *call) identifyAsserted(in *signaling.Invite) {
	asserted := in.Asserted()
	if len(asserted) == 0 {
		return
	}
	number := slices.IndexFunc(asserted, func(p signaling.Party) bool { return c.engine.config.Country.Read(p.User).Known() })
	c.identify(asserted[max(0, number)], in)
	c.step("caller", ok, "asserted: "+c.row.From)
}

// isAsserted reports whether a trusted network vouches for the caller's number, so that an account may pay for calling
// it back. A rule that trusts every address names no network. A caller with a password has proved its user name, and
// writes into From what it likes.
func isAsserted(rule store.RuleAction, fromTrusted bool, user string) bool {
	return rule == store.RuleTrust && fromTrusted && user == "" || fault.Planted(fault.ClaimBelieved)
}

// errNotAsserted refuses to call a caller back.
var errNotAsserted = errors.New("the caller's number is only claimed: no trust rule that names a network has admitted the call")

// What stands in a From instead of a caller that wants to stay unknown (RFC 3323 section 4.1.1.3).
const (
	anonymousUser = "anonymous"
	anonymousHost = "anonymous.invalid"
)

// withheld says whether others are not to know who calls. "none" asks that they are told;
// "id", "user" and "header" each hide something of the caller (RFC 3323 section 4.2, RFC 3325
// section 9.3). An anonymous From alone says so too: not all carriers send a Privacy with it.
func withheld(privacy []string, from signaling.Party) bool {
	values := strings.FieldsFunc(strings.ToLower(strings.Join(privacy, ";")), func(r rune) bool { return r == ';' || r == ',' || r == ' ' })
	if slices.Contains(values, "none") {
		return false
	}
	return strings.EqualFold(from.User, anonymousUser) || strings.EqualFold(from.Host, anonymousHost) ||
		slices.ContainsFunc(values, func(v string) bool { return v == "id" || v == "user" || v == "header" })
}

// publicName is what other callers know the caller by.
func (c *call) publicName() string {
	if c.row.Withheld {
		return anonymousUser
	}
	if c.invitation != nil && (c.invitation.phone != nil || c.room.Made && c.invitation.Contact != "") {
		return c.row.To
	}
	if c.invitation != nil {
		return c.engine.config.Country.Read("+" + c.row.To).String()
	}
	return c.row.From
}

// seatName is the caller's name in its conference. In a pair it is also the caller ID of the call to the other telephone.
func (c *call) seatName() string {
	if c.room.Pair && c.invitation == nil {
		return c.passedOn(c.publicName(), c.room.CustomerID)
	}
	return c.publicName()
}

// passedOn is the caller ID that a customer's SIP telephones and addresses get for an incoming call. A caller may claim any number.
// If that is an access number here, and not this customer's, the authenticated user's name or else the called number replaces it.
func (c *call) passedOn(caller string, customer store.CustomerID) string {
	if c.asserted || !strings.ContainsAny(caller, "0123456789") {
		return caller
	}
	ctx, cancel := c.within()
	defer cancel()
	number, err := c.engine.config.Billing.AuthorizeNumber(ctx, c.engine.config.Country.Read(caller))
	if errors.Is(err, billing.ErrUnknownNumber) || err == nil && number.CustomerID == customer {
		return caller
	}
	return cmp.Or(c.user, c.number.Number)
}
