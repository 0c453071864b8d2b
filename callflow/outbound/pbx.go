package outbound

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// How long a PBX may take for its first response. Over UDP the INVITE is sent three times within the shorter time.
const (
	pbxSilence     = 2 * time.Second
	lastPBXSilence = 6 * time.Second // if no other contact is left to try
)

// contactsOf returns the bindings that ring in parallel, by user name. A PBX has at most one, or its extension would ring twice; ringPBX
// tries the others in turn. If a PBX has only addresses, its binding has only the user.
func contactsOf(ctx context.Context, c *Config, users ...store.SIPUser) map[string][]registrar.Binding {
	all := c.Registrar.Phones(ctx, users)
	for _, u := range users {
		switch registered := all[u.Username]; {
		case !u.PBX.Enabled:
		case len(registered) > 0:
			all[u.Username] = registered[:1]
		case len(u.PBX.Addresses()) > 0:
			all[u.Username] = []registrar.Binding{{User: u.Username}}
		}
	}
	return all
}

// nodeOf returns the node that calls a result of contactsOf.
func (d *Dialer) nodeOf(b registrar.Binding) store.Place {
	if b.URI != "" {
		return d.config.Registrar.NodeOf(b)
	}
	if edge, behind := d.edge(); behind {
		return edge
	}
	return d.node.Place
}

// pbxContact is a registration or an address of a PBX.
type pbxContact struct {
	registrar.Binding
	registered bool
}

// pbxContacts returns the newest registration, one more for a PBX that is a pair of servers, and then the addresses.
func (a *attempt) pbxContacts() (all []pbxContact) {
	if newest := a.in.forked.phone; newest.URI != "" {
		all = append(all, pbxContact{*newest, true})
		others := registrar.Phones(a.pbx.SIPUser, a.dialer.config.Registrar.Bindings.Of(newest.User, a.call.Now()))
		if i := slices.IndexFunc(others, func(b registrar.Binding) bool { return b.Flow.Remote != newest.Flow.Remote }); i >= 0 {
			all = append(all, pbxContact{others[i], true})
		}
	}
	for _, at := range a.pbx.PBX.Addresses() {
		flow := signaling.Flow{Network: strings.ToUpper(at.Transport), Remote: at.AddrPort()}
		all = append(all, pbxContact{Binding: registrar.Binding{URI: "sip:" + at.String(), Flow: flow}})
	}
	return all
}

// ringPBX tries one contact after the other, until one speaks for the called extension.
func (a *attempt) ringPBX(ctx context.Context) (answered bool) {
	c, user := a.call, a.pbx.SIPUser
	if user.PBX.Channels > 0 && slices.ContainsFunc(a.in.shown.Headers, func(h store.Header) bool { return h.Name == identity.Replaces }) {
		user.PBX.Channels *= 2 // each call may be replaced by one, and then ends
	}
	if a.dialer.config.PBXs.TakeChannel(ctx, c, user) != nil {
		c.Row.Cause = store.CauseBusy
		c.Step(pbx.Step, call.Refused, pbx.NoChannel(a.pbx.PBX))
		return false
	}
	ctx, stop := a.withRingTimeout(ctx)
	defer stop()
	r, contacts := a.pbxRequest(), a.pbxContacts()
	c.ShowCallee(&r)
	c.Row.Cause = store.CauseError
	for i, last := 0, len(contacts)-1; i < len(contacts); i++ {
		to, silence := contacts[i], pbxSilence
		if i == last {
			silence = a.in.shown.Emergency.Timeout(lastPBXSilence)
		}
		err := a.dialPBX(ctx, r, to, silence)
		outcome, status, reason := trunk.OutcomeOf(err)
		if status == 403 || status == 433 { // the PBX works, and bars this caller
			outcome = trunk.Declined
		}
		if i == 0 && last > 0 && errors.Is(err, signaling.ErrTimeout) { // it may only have stalled
			contacts = append(contacts, to)
		}
		c.Row.Transport, c.Row.SIPStatus, c.Row.Cause = strings.ToLower(to.Flow.Network), status, CauseOf(outcome)
		c.Step(pbx.Step, string(outcome), strings.TrimSuffix(r.To.User+" at "+to.Flow.Remote.String()+": "+reason, ": "))
		if err == nil {
			return a.phoneAnswered(ctx, to.Flow)
		}
		a.noteRedirect(err)
		if c.Row.Cause != store.CauseError || ctx.Err() != nil {
			break
		}
	}
	return false
}

// pbxRequest returns the INVITE to a PBX, with the called number in To, and without a host.
func (a *attempt) pbxRequest() signaling.DialRequest {
	number := a.pbx.LocalName()
	if digits := a.takePBXNumber(); digits != "" {
		number = a.call.Node.Country.Stored(digits).String()
	}
	r := a.request("")
	r.To.User = number
	switch shown, caller := a.in.shown, a.in.Caller; {
	case shown.Private:
		r.Headers = append(r.Headers, signaling.Header{Name: "Privacy", Value: "id"})
	case caller.Asserted && caller.Number == shown.Number && shown.Verstat == "": // with a verdict it has the header already
		r.Headers = append(r.Headers, a.assertedCaller())
	}
	return r
}

// takePBXNumber returns the number of the PBX that was dialled, and removes it from the diversions: to the PBX that is a direct call.
// A call that has come another way, such as from a menu, goes to the main number.
func (a *attempt) takePBXNumber() string {
	shown, rules := &a.in.shown, a.dialer.config.PBXs
	ctx, cancel := a.call.Node.StoreContext(shown.Emergency.Context())
	defer cancel()
	dialled, earlier := "", shown.Diversions
	if shown.Emergency.IsCallback() {
		dialled = "+" + a.in.Caller.Outside
	} else if len(earlier) > 0 {
		dialled, earlier = earlier[0].Number, earlier[1:]
	}
	if own, _ := rules.OwnNumber(ctx, *a.pbx, dialled); own != "" { // after an error the main number is better than no call
		shown.Diversions = earlier
		return own
	}
	return rules.MainNumber(ctx, *a.pbx)
}

// dialPBX gives up on a contact that stays silent for a time.
func (a *attempt) dialPBX(ctx context.Context, r signaling.DialRequest, to pbxContact, silence time.Duration) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := a.call.Node.Clock.AfterFunc(silence, func() { cancel(signaling.ErrTimeout) })
	defer timer.Stop()
	r.Progress = func(int, []byte) { timer.Stop() }
	r.Target, r.To.Host = signaling.ContactFor(to.URI, r.To.User), cmp.Or(to.Domain, to.Flow.Remote.String())
	if to.registered {
		r.Flow, r.Path = &to.Flow, to.Path
	}
	return a.dialContact(ctx, r, to.Flow)
}

// showPBXNumber shows a colleague the number of the PBX's extension that calls. The name of the trunk could not be called back.
func (d *Dialer) showPBXNumber(ctx context.Context, in *Invitation) {
	if in.Caller.User == "" || in.Caller.Outside == "" || in.shown.Private || len(in.passed.users) > 0 { // a forwarder replaces Outside
		return
	}
	if u, _ := d.config.Directory.CurrentUser(ctx, in.Caller.User); u.PBX.Enabled {
		in.shown.Number = "+" + in.Caller.Outside
	}
}

// reported returns the ending that the caller gets. The failure of a PBX is not ours, and a 503 would make a carrier avoid this node.
func (c callee) reported(e store.Ending) store.Ending {
	if c.user.PBX.Enabled && e.Cause == store.CauseError {
		return store.Ending{Cause: store.CauseNoAnswer, Status: 480}
	}
	return e
}
