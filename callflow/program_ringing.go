package callflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/routing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// Calls that programs have made: by the verb dial, or by the API. They are made as all others are, within the account's limits.

// allHops is the Max-Forwards of a call that passes on no other (RFC 3261 section 8.1.1.6).
const allHops = 70

// Ring is that of program.Line.
func (d *driver) Ring(r program.Ring) (store.CallID, error) {
	e, me := d.c.engine, d.Call()
	ctx, cancel := e.forStore(context.Background())
	defer cancel()
	in := Invitation{Room: r.Room, By: "call " + string(me.ID), Over: r.Over, Steering: &Steering{Known: store.NewCallID(), Parent: me.Known, Application: me.Application, Program: r.Confirm}}
	in.Room.Forward.Hops, in.Room.Language = cmp.Or(d.c.hops, allHops), d.c.number.Language
	in.tell(func(cause store.ReleaseCause) { r.Told(in.Steering.Known, cause) })
	own, other := me.To, d.c.passedOn(me.From, r.Room.CustomerID)
	if me.Direction == "out" {
		own, other = me.From, me.To
	}
	if in.Shown = e.ownNumber(ctx, cmp.Or(r.Shown, own), r.Room); in.Shown == "" && r.Shown != "" && r.To.Type == "phone" {
		d.Note("dial", "callerId is not shown: it is no number of the customer")
	}
	if other == anonymousUser {
		other = ""
	}
	return in.Steering.Known, e.callTarget(ctx, in, r.To, other, r.Trusted)
}

// tell has somebody told once what has come of an invitation: the empty cause if the called person is in.
func (in *Invitation) tell(told func(store.ReleaseCause)) {
	var once sync.Once
	in.Told = func(cause store.ReleaseCause) { once.Do(func() { told(cause) }) }
	in.Joined = func() { once.Do(func() { told("") }) }
}

// ownNumber is a number as it is shown, if it is one of a room's customer; else empty.
func (e *Engine) ownNumber(ctx context.Context, typed string, of store.Room) string {
	if typed == "" {
		return ""
	}
	number, err := e.config.Billing.AuthorizeNumber(ctx, e.config.Country.Read(typed))
	if err != nil || number.CustomerID != of.CustomerID {
		return ""
	}
	return number.Number
}

// callTarget calls somebody. It returns when the call is allowed. caller is who is shown to SIP telephones.
func (e *Engine) callTarget(ctx context.Context, in Invitation, to verb.Target, caller string, trusted []string) error {
	if to.Type == "phone" {
		in.Number = to.Number
		_, err := e.Invite(ctx, in)
		return err
	}
	callee, ring, err := e.ringerOf(ctx, &in, to, caller, trusted)
	if err != nil {
		return err
	}
	if why := e.refuses(); why != "" || !e.enlist() {
		return fmt.Errorf("%w: %s", ErrNodeBusy, cmp.Or(why, "it stops"))
	}
	if err := in.authorizeSIP(ctx, &e.config, caller, callee); err != nil {
		e.gone.Done()
		return err
	}
	go func() {
		defer e.gone.Done()
		ctx, cancel := e.forStore(context.Background())
		defer cancel()
		_ = contain.Do("call out", e.config.Logger, func() error { ring(ctx); return nil })
	}()
	return nil
}

// ringerOf finds a SIP user or a SIP address. ring calls it, and returns when that has come to something.
func (e *Engine) ringerOf(ctx context.Context, in *Invitation, to verb.Target, caller string, trusted []string) (
	callee string, ring func(context.Context), err error,
) {
	if to.Type == "user" {
		user, customer := e.userNamed(ctx, strings.TrimSuffix(to.Name, "@"+e.config.Realm))
		if customer != in.Room.CustomerID {
			return "", nil, fmt.Errorf("%w SIP user %.64q: the customer has none of this name", store.ErrInvalid, to.Name)
		}
		return user.Username, func(ctx context.Context) { e.ringUser(ctx, *in, caller, user) }, nil
	}
	contact, err := trustedContact(to.SIPURI, trusted)
	if err == nil {
		err = e.mayCallFree(ctx, contact)
	}
	if err != nil {
		return "", nil, err
	}
	in.Room.Forward.Contact, in.Room.Forward.Trusted = contact.URI, trusted
	if edge, behind := e.edge(); behind {
		return contact.URI, func(ctx context.Context) { e.ringAll(ctx, *in, caller, map[*registrar.Binding]store.Place{nil: edge}) }, nil
	}
	return contact.URI, func(context.Context) { e.callContact(*in, caller) }, nil
}

// trustedContact reads a SIP URI that a program has given. Carriers trust our nodes, so only the operator says which hosts it may name.
func trustedContact(uri string, trusted []string) (signaling.Contact, error) {
	contact, err := signaling.ReadContact(uri)
	if err == nil && strings.ContainsFunc(uri, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`<>"?`, r) }) {
		err = errors.New("it has a letter that no plain address has")
	}
	if err == nil && routing.Redirected("", trusted).Follow(contact.URI, contact.Host) != nil {
		err = errors.New("its host is not among those that the operator trusts the application with")
	}
	if err != nil {
		return contact, fmt.Errorf("%w SIP URI %.64q: %w", store.ErrInvalid, uri, err)
	}
	return contact, nil
}

// Make makes a call that the API has asked for. It is that of control.Here; the errors are those of Invite.
func (e *Engine) Make(ctx context.Context, o control.Order, vacant func() (control.Outcome, error)) (control.Outcome, error) {
	if err := e.Steers(); err != nil {
		return control.Outcome{}, err
	}
	return e.done.Once(ctx, o.Key, e.config.Clock.Now(), func() (control.Outcome, error) {
		if made, err := vacant(); err != nil || made.Call != "" {
			return made, err
		}
		id, err := e.make(ctx, o)
		return control.Outcome{Call: id}, err
	})
}

func (e *Engine) make(ctx context.Context, o control.Order) (store.CallID, error) {
	app := store.Program{Name: "API"}
	if o.Application != "" {
		var err error
		if app, err = e.config.Applications.Application(ctx, store.Scope{CustomerID: o.Account.CustomerID}, string(o.Application)); err != nil {
			return "", err
		}
	}
	s := &Steering{Known: store.NewCallID(), Application: app.ID}
	if o.Key != "" {
		s.Keys = []control.Key{o.Key}
	}
	if o.Room == nil {
		o.Room = e.lobbyOf(o.Account.CustomerID, o.Account.ID, app.Name)
		s.Program = &program.State{Hook: o.Hook, StatusHook: o.StatusHook, Verbs: o.Verbs, Tag: o.Tag}
	}
	wanted, giveUp := context.WithCancel(context.Background())
	timer := e.config.Clock.AfterFunc(cmp.Or(o.Rings, ringTime+joinTime), giveUp)
	in := Invitation{Room: *o.Room, By: o.By, Over: wanted.Done(), Steering: s, Shown: e.ownNumber(ctx, o.From, *o.Room)}
	in.Room.Forward.Hops = allHops
	in.tell(func(cause store.ReleaseCause) {
		if timer.Stop(); cause != "" && s.Program != nil {
			call := control.Call{Known: s.Known, Account: o.Account.ID, Application: app.ID, Direction: "out", From: o.From, To: o.To.String(), Status: control.Ended, Cause: cause}
			e.inform(func(context.Context) { program.TellUnanswered(e.programs, app, *s.Program, call) })
		}
	})
	caller, err := in.Shown, error(nil)
	if caller == "" && o.To.Type != "phone" && o.Account.Calls.From != "" {
		caller, err = e.config.Trunks.Shown(ctx, in.Room, o.Account)
	}
	if err == nil {
		err = e.callTarget(ctx, in, o.To, caller, app.Trusted)
	}
	if err != nil {
		timer.Stop()
		giveUp()
	}
	return s.Known, err
}

// callID is that of the call that is made for an invitation.
func (in Invitation) callID() store.CallID {
	if in.Steering != nil {
		return in.Steering.Known
	}
	return store.NewCallID()
}
