package outbound

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// returnsToIMS returns the session by whose Route a call goes, or nil if it goes to a carrier, a registered phone or a service of ours.
func returnsToIMS(s *store.IMSSession, t dialplan.Target) *store.IMSSession {
	if t.Kind == dialplan.Carrier || t.Kind == dialplan.SIPUser && s.Delivers(t.Name) {
		return s
	}
	return nil
}

// imsBranch is the one branch of a call to the served user, whose devices only the S-CSCF knows.
func (d *Dialer) imsBranch() []branch {
	if edge, behind := d.edge(); behind {
		return []branch{{node: edge}}
	}
	return []branch{{node: d.node.Place}}
}

// ringIMS sends a call back to the S-CSCF. No carrier is tried if that fails, because the call would miss its other application servers.
func (a *attempt) ringIMS(ctx context.Context) bool {
	c, toUser := a.call, a.target.Kind == dialplan.SIPUser
	if edge, behind := a.dialer.edge(); behind && !toUser {
		c.Row.Cause = store.CauseError
		a.ringByEdge(ctx, edge)
		return false
	}
	ctx, stop := a.withRingTimeout(ctx)
	defer stop()
	r := a.imsRequest()
	if toUser {
		c.ShowCallee(&r)
	}
	if err := a.offerProfiles(ctx, r, []offeranswer.Profile{plainRTP}); err != nil {
		outcome, status, reason := trunk.OutcomeOf(err)
		c.Row.SIPStatus, c.Row.Cause = status, CauseOf(outcome)
		c.Step("ims", string(outcome), r.Target+": "+reason)
		if toUser {
			a.noteRedirect(err)
		}
		return false
	}
	c.Step("ims", string(trunk.Answered), r.Target)
	if toUser && !a.winsFork() { // it has been diverted or picked up meanwhile
		return false
	}
	a.endpointAnswered(ctx)
	return true
}

// imsRequest returns the INVITE that continues the session. It keeps the Request-URI unless the callee is another, because the S-CSCF
// takes a change for a diversion (3GPP TS 24.229 section 5.4.3.3).
func (a *attempt) imsRequest() signaling.DialRequest {
	shown, s := a.in.shown, a.in.shown.IMS
	r := signaling.DialRequest{
		Target: s.RequestURI, Route: s.Route, From: signaling.Party{Display: shown.Name}, FromAddress: s.From, MaxForwards: a.in.hops(),
	}
	if a.target.Kind == dialplan.Carrier && a.target.Name != s.Called {
		r.Target = s.URIOf(a.target.Name)
	}
	uriOf := func(name string) string {
		if digits := strings.TrimPrefix(name, "+"); strings.Trim(digits, "0123456789") == "" {
			return s.URIOf(digits)
		}
		return "sip:" + url.PathEscape(name) + "@" + a.dialer.config.Directory.Realm
	}
	r.Headers = call.SIPHeaders(slices.Concat(s.Headers, shown.SIPHeaders(uriOf, r.Target)))
	return r
}
