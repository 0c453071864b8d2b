package bridge

import (
	"context"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/store"
)

// Application is a call.Factory and an outbound.Greeter.
type Application struct {
	catalogue directory.Catalogue
}

// New returns the application.
func New(catalogue directory.Catalogue) *Application { return &Application{catalogue} }

// Accept leaves the call unanswered until the account's phone answers.
func (a *Application) Accept(_ context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	return call.Acceptance{App: &forwarder{app: a, call: c}, EarlyMedia: true}, c.Party.CheckHops()
}

// Restore needs no state of its own.
func (a *Application) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	return &forwarder{app: a, call: c}, nil
}

// Greet takes the outbound calls that need neither a confirmation nor a destination.
func (a *Application) Greet(c *call.Call, _ *outbound.Invitation) call.App {
	m := member.Of(c)
	if m.Policy().ConfirmsDialOut || outbound.LacksDestination(m.Room()) {
		return nil
	}
	return &callee{member: m}
}

// callee is the call.App of an outbound call.
type callee struct {
	call.NopPart
	member *member.Member
}

func (c *callee) Start() { c.member.Join() }

// forwarder is the call.App of an inbound call. The conference that it joins calls the account's phone.
type forwarder struct {
	call.NopPart
	app  *Application
	call *call.Call
}

func (f *forwarder) Start() {
	m := member.Of(f.call)
	if err := f.authorize(m); err != nil {
		m.Refuse("authorize", err)
		return
	}
	m.Join()
}

func (f *forwarder) authorize(m *member.Member) error {
	c := f.call
	ctx, cancel := c.Node.StoreContext(c.Party.Emergency.Context())
	defer cancel()
	account, err := f.app.catalogue.Account(ctx, store.Scope{}, c.Target.Forwarding.AccountID)
	if err != nil {
		return err
	}
	room := outbound.ForwardingRoom(account, c.Target, c.Node.Place.Site)
	room.FromConference, room.Root, room.FirstParty = c.Party.FromConference, c.Root(), c.Row.ID
	number := c.Target.Forwarding.Number()
	dialled := number != "" && c.Target.ID == "" // by a SIP user
	if dialled {
		room.Name = c.Party.LocalName() + " to +" + number
		if len(number) <= store.MaxExtension {
			room.Name = c.Party.LocalName() + " to " + number
		}
	}
	if c.Party.Emergency == nil { // video is charged
		room.Forward.VideoCodecs = phonevideo.Codecs(c)
	}
	room.Video = len(room.Forward.VideoCodecs) > 0
	m.SetRoom(&room, store.RoleModerator)
	room.Forward.Hops, room.Forward.Caller = c.Party.Hops, new(c.Forwarded()) // that needs the payer
	room.Forward.Caller.Emergency = c.Party.Emergency
	c.Row.CustomerID = account.CustomerID
	answerWithin := c.Party.Emergency.Timeout(c.Node.RingTime) + outbound.JoinTimeout
	if dialled { // the outbound call has the usage record
		p := c.Charge.Participant(store.NewParticipantID())
		p.JoinedAt = c.Now().Add(answerWithin)
		c.Charge.Stay = c.Node.Billing.Unpaid(p)
		return nil
	}
	if c.Party.Emergency.IsCallback() {
		p := c.Charge.Participant(store.NewParticipantID())
		p.JoinedAt, p.User = c.Now().Add(answerWithin), c.Node.Users.UserAt(ctx, account.CustomerID, room.Forward.Contact)
		c.Charge.Stay = billing.EmergencyCall{Billing: c.Node.Billing, Account: account, Service: store.ServiceIncoming}.Begin(ctx, p, room.Name)
		return nil
	}
	return c.Charge.AuthorizeInbound(ctx, answerWithin)
}
