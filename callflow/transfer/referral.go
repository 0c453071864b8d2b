package transfer

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Referral is a customer application's request that the peer call somebody. A carrier charges us for that call, and we do not see it.
// So a number needs the operator's permission, and is authorized like an outbound call. Every referral has a usage record.
// Where the peer must not make the call, the error is a dialplan.DialInstead.
type Referral struct {
	service *Service
	app     store.Program
	room    conference.Spec // whose account pays
	callID  store.CallID
	local   string // the number by which the peer knows us
	user    store.RecordUser
	dialog  *signaling.Dialog
	// inside is set if the peer is one of our own phones or calls. It would dial the target in its own dial plan, at its own cost.
	inside bool
}

// NewReferral runs on the call's turn. Send does not.
func (s *Service) NewReferral(c *call.Call, app store.Program) *Referral {
	_, local := c.Numbers()
	r := &Referral{service: s, app: app, room: *member.Of(c).Room(), callID: c.Row.ID, local: local, dialog: c.Leg.Dialog()}
	r.user = c.Charge.User()
	r.inside = c.Peer().Internal || c.Party.User != "" && c.Party.IMS == nil
	return r
}

// Send authorizes the referral to a number, SIP user or SIP URI, and sends the REFER. Its results are those of program.Line.Refer.
// Only the peer's report that it has not called makes a referral free, because an application could end its call before any other.
func (r *Referral) Send(ctx context.Context, to string, headers []store.Header) (statuses <-chan int, over func(status int), err error) {
	if err := r.dialog.AwaitACK(ctx); err != nil {
		return nil, nil, err
	}
	permit, contact, err := r.authorize(to)
	if err != nil {
		return nil, nil, err
	}
	stay, clock := permit.Stay(), r.service.node.Clock
	if err := ctx.Err(); err != nil {
		stay.Unanswered(clock.Now(), store.CauseCancelled)
		return nil, nil, err
	}
	over = func(status int) {
		if status < 300 {
			stay.Referred(clock.Now())
			return
		}
		outcome, _, _ := trunk.OutcomeOf(&signaling.StatusError{Status: status})
		stay.Unanswered(clock.Now(), outbound.CauseOf(outcome))
	}
	statuses, err = r.dialog.Refer(ctx, contact, call.SIPHeaders(headers)...)
	if _, refused := errors.AsType[*signaling.StatusError](err); refused {
		stay.Unanswered(clock.Now(), store.CauseRefused)
	} else if err != nil {
		over(0)
	}
	return statuses, over, err
}

// Redirect authorizes a referral by a 3xx response, and has send make that with the Contact. The peer reports nothing about its call,
// so the referral is charged unless send fails.
func (r *Referral) Redirect(to string, send func(contact store.Header) error) error {
	permit, contact, err := r.authorize(to)
	if err != nil {
		return err
	}
	err = send(store.Header{Name: "Contact", Value: "<" + contact.URI + ">"})
	if now := r.service.node.Clock.Now(); err != nil {
		permit.Stay().Unanswered(now, store.CauseCancelled)
	} else {
		permit.Stay().Referred(now)
	}
	return err
}

// authorize resolves the target and begins the stay. The contact is for Refer-To.
func (r *Referral) authorize(to string) (permit *gate.Permit, contact signaling.Contact, err error) {
	s := r.service
	ctx, cancel := s.node.StoreContext(context.Background())
	defer cancel()
	want := dialplan.Request{
		Origin: dialplan.FromReferral, To: dialplan.Number(to), Customer: r.room.CustomerID, Trusted: r.app.Trusted,
		Actor: rights.Actor{RefersNumbers: r.app.ReferNumbers}, Call: rights.Call{Account: r.room.AccountID, Setting: rights.AdHoc},
	}
	if strings.Contains(to, ":") {
		want.To = dialplan.URI(to)
	}
	target, err := s.dialer.Resolve(ctx, want)
	if err == nil && r.staysInside(target) && !fault.Planted(fault.ReferralDialled) {
		return nil, contact, dialplan.DialInstead{Target: target}
	}
	if err == nil {
		contact, err = signaling.ReadContact(r.uriOf(target))
	}
	if err != nil {
		return nil, contact, err
	}
	if fault.Planted(fault.ReferUnchecked) {
		target.Kind = dialplan.SIPHost
	}
	stay := s.dialer.Participant(r.room, r.callID, store.RoleSpeaker, r.local, target.Label())
	stay.AccountID, stay.User = target.Grant.Payer, cmp.Or(r.user, target.User.ForRecords())
	permit, err = s.dialer.Gate.Authorize(ctx, gate.Request{Target: target, Stay: stay, Label: r.app.Name, Hops: 1})
	return permit, contact, err
}

// staysInside reports whether the node must call the target itself. Any peer might dial a group's name, or a user name of digits, as
// a telephone number.
func (r *Referral) staysInside(t dialplan.Target) bool {
	return r.inside || t.Kind == dialplan.Group || t.Kind == dialplan.SIPUser && dialplan.Address{User: t.Name}.Number() != ""
}

// uriOf returns the URI that the peer is to call. Our own users and numbers are at this node, so that no carrier is needed for them.
func (r *Referral) uriOf(t dialplan.Target) string {
	switch {
	case t.URI != "":
		return t.URI
	case t.Kind == dialplan.Carrier:
		return "sip:+" + t.Name + "@" + r.dialog.State().Peer.String() + ";user=phone"
	}
	return "sip:" + url.PathEscape(t.CallerID()) + "@" + r.dialog.Flow().Local.String()
}
