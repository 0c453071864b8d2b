package outbound

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// ringHost rings a URI, and then the trusted targets of its redirects.
func (a *attempt) ringHost(ctx context.Context) bool {
	c := a.call
	ctx, stop := a.withRingTimeout(ctx)
	defer stop()
	visited := routing.Redirected(a.target.URI, a.in.Room.Forward.Trusted)
	for uri := a.target.URI; uri != ""; {
		r := a.request(uri)
		r.Credentials = a.credentialsFor(uri)
		err := a.offerProfiles(ctx, r, hostProfiles(a.target.URI, uri))
		if err == nil {
			c.Step("contact", string(trunk.Answered), uri)
			a.endpointAnswered(ctx)
			return true
		}
		outcome, status, reason := trunk.OutcomeOf(err)
		c.Row.SIPStatus, c.Row.Cause = status, CauseOf(outcome)
		contacts := signaling.Redirects(err)
		if len(contacts) == 0 {
			c.Step("contact", string(outcome), uri+": "+reason)
			return false
		}
		uri = a.followHost(visited, uri, contacts)
	}
	return false
}

// request returns the INVITE to a phone or a SIP host.
func (a *attempt) request(uri string) signaling.DialRequest {
	shown, realm := a.in.shown, a.dialer.config.Directory.Realm
	uriOf := func(number string) string { return "sip:" + url.PathEscape(number) + "@" + realm }
	r := signaling.DialRequest{Target: uri, From: signaling.Party{User: shown.Number, Display: shown.Name}, MaxForwards: a.in.hops()}
	if shown.Emergency != nil {
		r.Emergency = &signaling.Location{}
	}
	if shown.Emergency.IsCallback() { // RFC 7090
		r.Headers = append(r.Headers, signaling.Header{Name: "Priority", Value: "psap-callback"})
	}
	if shown.Number == "" { // RFC 3323 section 4.1.1.3
		r.From = signaling.Party{User: call.Anonymous, Host: "anonymous.invalid"}
	}
	if shown.Verstat != "" {
		r.Headers = append(r.Headers, a.assertedCaller())
	}
	if a.in.forked.phone != nil { // its Contact may be long, and says nothing about the call
		uri = uriOf(store.LocalName(a.in.forked.phone.User))
	}
	r.Headers = append(r.Headers, call.SIPHeaders(shown.SIPHeaders(uriOf, uri))...)
	return r
}

// assertedCaller returns the P-Asserted-Identity for a phone, a SIP host or a PBX. It repeats the name, because many phones show this
// header instead of From.
func (a *attempt) assertedCaller() signaling.Header {
	shown := a.in.shown
	user := url.PathEscape(cmp.Or(shown.Asserted, shown.Number))
	if shown.Verstat != "" {
		user += ";verstat=" + shown.Verstat
	}
	uri := "sip:" + user + "@" + a.dialer.config.Directory.Realm + ";user=phone"
	return signaling.Header{Name: "P-Asserted-Identity", Value: signaling.NameAddr(shown.Name, uri)}
}

func (a *attempt) endpointAnswered(ctx context.Context) {
	c := a.call
	c.MarkAnswered(c.Leg.Agreement(), func() { a.in.forked.beginStay(context.WithoutCancel(ctx), c) }) // ctx ends with the ringing
}

// ringPhone reports whether a registered phone has answered before the user's other phones.
func (a *attempt) ringPhone(ctx context.Context) bool {
	c, phone := a.call, a.in.forked.phone
	if a.in.Delivery == DeliverToAgent {
		release, free := a.dialer.agents.reserve(c, a.in.Room.ID)
		if !free {
			c.Row.Cause = store.CauseBusy
			c.Step("telephone", string(trunk.Busy), "the agent has another call")
			return false
		}
		defer release()
	}
	if a.pbx != nil {
		return a.ringPBX(ctx)
	}
	if a.dialer.config.Registrar.IsStale(*phone) {
		c.Row.Cause = store.CauseError
		c.Step("telephone", string(trunk.Failed), "the app sleeps")
		return false
	}
	ctx, stop := a.withRingTimeout(ctx)
	defer stop()
	c.Row.Transport = strings.ToLower(phone.Flow.Network)
	r := a.request(phone.URI)
	r.To, r.Flow, r.Path = phone.Party(phone.Flow.Local.String()), &phone.Flow, phone.Path
	if phone.Push != nil {
		ctx, stop = a.withWakeTimeout(ctx)
		defer stop()
		r.CallID = c.Row.SIPCallID
	}
	c.ShowCallee(&r)
	r.Alerting = func(talk signaling.Talk) { a.alerting.set(c, talk) }
	if !phone.Flow.WebSocket() {
		a.dialer.config.Video.Offer(c, a.in.Room.Forward.VideoCodecs)
	}
	if err := a.dialContact(ctx, r, phone.Flow); err != nil {
		outcome, status, reason := trunk.OutcomeOf(err)
		c.Row.SIPStatus, c.Row.Cause = status, CauseOf(outcome)
		c.Step("telephone", string(outcome), phone.Flow.Remote.String()+": "+reason)
		a.noteRedirect(err)
		return false
	}
	c.Step("telephone", string(trunk.Answered), phone.Flow.Remote.String())
	return a.phoneAnswered(ctx, phone.Flow)
}

// dialContact calls a phone or a PBX, by a new connection if that of its registration has closed.
func (a *attempt) dialContact(ctx context.Context, r signaling.DialRequest, flow signaling.Flow) error {
	err := a.offerProfiles(ctx, r, phoneProfiles(flow))
	if errors.Is(err, signaling.ErrTransport) && r.Flow != nil && registrar.MayReconnect(ctx, r) {
		r.Flow = nil
		err = a.offerProfiles(ctx, r, phoneProfiles(flow))
	}
	return err
}

// phoneAnswered reports whether an answer is the first of its fork.
func (a *attempt) phoneAnswered(ctx context.Context, flow signaling.Flow) bool {
	c := a.call
	c.ShowLifted()
	if !a.winsFork() {
		return false
	}
	a.dialer.config.Registrar.Track(c, a.in.forked.phone.User, flow)
	a.endpointAnswered(ctx)
	return true
}

func (a *attempt) waitsForFork() bool {
	return !a.call.Leg.HungUp() && !a.call.Stopping.IsSet() && !a.call.Cancelled.IsSet()
}

// winsFork reports an answer to the call's fork, and hangs up if the call is not wanted any more.
func (a *attempt) winsFork() bool {
	c := a.call
	why := a.in.forked.refusal(a.waitsForFork)
	if why != nil {
		c.Row.Cause = store.CauseCancelled
		if why.Protocol == signaling.ProtocolQ850 {
			c.Row.Q850 = store.Q850(why.Cause)
		}
		c.Disconnect(*why)
	}
	return why == nil
}
