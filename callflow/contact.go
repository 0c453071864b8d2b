package callflow

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/routing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// The telephone of an account, to which the calls to its number are forwarded, is called by its SIP URI. It may
// redirect them to whom the account trusts. Nobody pays for that: the caller's part is charged.

// callContact calls it. caller is who is shown.
func (e *Engine) callContact(in Invitation, caller string) {
	in.Contact = in.Room.Forward.Contact
	c := e.contactCall(in.callID(), caller, in)
	if err := c.beginContact(); err != nil {
		e.config.Logger.Info("call to a SIP address refused", "account", in.Room.AccountID, "reason", err)
		in.unanswered(c.now(), store.CauseLimit)
		in.Told(store.CauseLimit)
		return
	}
	c.flush()
	c.dialOut()
}

// contactCall is a call to such a telephone, or to a registered one, before it is made.
func (e *Engine) contactCall(id store.CallID, caller string, in Invitation) *call {
	now := e.config.Clock.Now()
	c := makeCall(e, store.Call{ID: id, CustomerID: in.Room.CustomerID, Direction: "out", From: caller, To: in.Contact, Node: e.config.Place, StartedAt: now.UTC()})
	c.room, c.role, c.invitation, c.talk = &in.Room, in.Room.GuestRole, &in, talkWith(in.Room)
	c.steerBy(in.Steering)
	c.follow(e.config.Tracer.Call(c.row))
	c.step("invitation", ok, in.By)
	if c.stay = in.stay; c.stay == nil {
		c.stay = e.config.Billing.Unpaid(e.config.outgoing(in.Room, id, c.role, caller, in.Contact))
	}
	return c
}

// beginContact counts such a call in, within the limits of the node and of the account.
func (c *call) beginContact() error {
	release := func() {}
	if in := c.invitation; in.phone != nil || in.Steering != nil {
		var err error
		if release, err = c.engine.sipCalls.Take(in.Room.AccountID, 1); err != nil {
			return errSIPCalls
		}
	}
	if c.carried = release; !c.engine.begin(c) {
		release()
		return fmt.Errorf("%w: it has as many as it may", ErrNodeBusy)
	}
	return nil
}

// contactAnswered has the stay of such a call begin.
func (c *call) contactAnswered(ctx context.Context) {
	c.isPickedUp(c.leg.Agreement())
	ctx = context.WithoutCancel(ctx) // it ends with the ringing
	if take := c.invitation.takeStay; take != nil {
		c.stay = take(ctx, c.stay.Participant, c.answeredAt)
		return
	}
	c.stay.Answered(ctx, c.answeredAt, store.Carriage{})
}

// ringContact calls the telephone, and then whom it redirects the call to.
func (c *call) ringContact(ctx context.Context) bool {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer c.engine.config.Clock.AfterFunc(ringTime, func() { cancel(trunk.ErrRung) }).Stop()
	if c.invitation.phone != nil {
		return c.ringPhone(ctx)
	}
	uri, trusted := c.invitation.Contact, routing.Redirected(c.invitation.Contact, c.room.Forward.Trusted)
	for {
		err := c.leg.Dial(ctx, c.toContact(uri), nil)
		if err == nil {
			c.step("contact", string(trunk.Answered), uri)
			c.contactAnswered(ctx)
			return true
		}
		outcome, status, reason := trunk.OutcomeOf(err)
		c.row.SIPStatus, c.row.Cause = status, causes[outcome]
		contacts := signaling.Redirects(err)
		if len(contacts) == 0 {
			c.step("contact", string(outcome), uri+": "+reason)
			return false
		}
		if uri = c.redirected(trusted, contacts); uri == "" {
			return false
		}
	}
}

// toContact is the call as the telephone gets it.
func (c *call) toContact(uri string) signaling.DialRequest {
	r := signaling.DialRequest{Target: uri, From: signaling.Party{User: c.row.From}, MaxForwards: c.room.Forward.Hops}
	if c.row.From == "" { // RFC 3323 section 4.1.1.3
		r.From = signaling.Party{User: "anonymous", Host: "anonymous.invalid"}
	}
	return r
}

// redirected is the first contact that is trusted; empty: there is none, and the call ends, unless the account
// calls the number that the first one is.
func (c *call) redirected(trusted *routing.Redirects, contacts []signaling.Contact) (uri string) {
	c.row.Cause = store.CauseError
	ctx, cancel := c.engine.forStore(context.Background())
	defer cancel()
	for _, to := range contacts {
		err := trusted.Follow(to.URI, to.Host)
		if err == nil {
			err = c.engine.mayCallFree(ctx, to)
		}
		if err == nil {
			c.step("redirect", ok, to.URI)
			return to.URI
		}
		c.step("redirect", refused, to.URI+": "+err.Error())
		c.log().Warn("a telephone has redirected a call, which was not followed", "to", readable(to.URI), "reason", err)
		payable := errors.Is(err, routing.ErrUntrusted) || errors.Is(err, errNumberAtCarrier)
		if payable && c.room.Forward.Elsewhere && c.callElsewhere(to.User) {
			return ""
		}
	}
	return ""
}

// callElsewhere has the account call a number in place of its telephone, and says whether it does.
func (c *call) callElsewhere(number string) bool {
	in := *c.invitation
	in.Contact, in.Number, in.By = "", c.engine.config.Country.Read(number).String(), "call "+string(c.row.ID)+", which was redirected"
	done := false
	_ = contain.Do("redirect", c.engine.config.Logger, func() error {
		ctx, cancel := c.engine.forStore(context.Background())
		defer cancel()
		id, err := c.engine.Invite(ctx, in)
		if done = err == nil; done {
			c.step("redirect", ok, "the account calls the number: call "+string(id))
			c.invitation.Told = nil // the new call tells
		} else {
			c.step("redirect", refused, err.Error())
		}
		return nil
	})
	return done
}

// forwarded has the caller of an account's number hear the account's telephone ring. The call is answered when that
// is.
func (c *call) forwarded() error {
	f := c.number.Forwarding
	f.Hops = c.hops
	ctx, cancel := c.within()
	defer cancel()
	account, err := c.engine.config.Catalogue.Account(ctx, store.Scope{}, f.AccountID)
	if err != nil {
		return err
	}
	room := pairOf(account, c.number.Number, c.engine.config.Place.Site)
	room.Forward, room.Language = f, c.number.Language
	c.room, c.role = &room, store.RoleModerator
	c.row.CustomerID = account.CustomerID
	return c.payAsForwarded(ctx, ringTime)
}

// payAsForwarded has the room's account pay for the call that has come in, which is answered within a time.
func (c *call) payAsForwarded(ctx context.Context, within time.Duration) (err error) {
	room, since := c.room, c.now().Add(within)
	if c.isAnswered() {
		since = c.answeredAt
	}
	c.stay, err = c.engine.config.Billing.AuthorizeForwarded(ctx, store.Participant{ID: store.NewParticipantID(), RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID,
		CallID: c.row.ID, Role: c.role, Caller: c.row.From, Called: c.number.Number, Ingress: c.engine.config.Place, Focus: c.engine.config.Place,
		Incarnation: c.engine.config.Incarnation, JoinedAt: since}, room.Name)
	return err
}

// connected: the other telephone of two has been answered, and so is the caller who waits for it.
func (c *call) connected() {
	if c.answerAndPay() {
		c.step("connect", ok, "")
		c.flush()
	}
}

// answerAndPay is answerAtLast for a call that has a stay, which costs from then on.
func (c *call) answerAndPay() bool {
	late := !c.isAnswered()
	if !c.answerAtLast() {
		return false
	}
	if late && c.stay != nil {
		ctx, cancel := c.within()
		defer cancel()
		c.stay.Answered(ctx, c.answeredAt, store.Carriage{})
		c.keep()
	}
	return true
}

// statuses are the final responses to a call that was forwarded and not answered.
var statuses = map[store.ReleaseCause]int{store.CauseBusy: 486, store.CauseNoAnswer: 480, store.CauseNoNumber: 404, store.CauseFunds: 402,
	store.CauseProgram: 603, store.CauseProgramFailed: 480}
