package jambonz

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/jambonz/control"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Ring makes the call of a dial verb.
func (l controlledCall) Ring(r interp.Ring) (store.CallID, error) {
	a, c, me := l.app, l.call, l.Call()
	state := interp.AppState{Known: store.NewCallID(), Parent: me.Known, Application: me.Application, Program: r.Confirm}
	state.Hooks, state.Background = r.Hooks, r.Background
	state.Choose(r.To)
	in := outbound.Invitation{
		Room: r.Room, Origin: dialplan.FromApplication, To: destinationOf(r.To), Shown: r.Shown, By: "call " + string(me.ID),
		Actor: r.Actor, Over: r.Over, Reason: outbound.CancelReason(c, r.AnsweredElsewhere), Parallel: r.Parallel,
		App:     appState(&state, call.Readable(r.Name), r.Headers),
		Waiting: outbound.Waiting{RingTime: c.Node.RingTime, Progress: c.Progress()},
	}
	state.Payload, state.Capture, state.Watched = r.Payload, r.Capture, r.Watched
	state.Payload.From, state.Payload.To = call.Readable(r.Payload.From), call.Readable(r.Payload.To) // they go into checkpoints
	in.Room.Forward.Hops, in.Room.Forward.Trusted, in.Room.Language = c.Party.Hops, r.Trusted, c.Target.Language
	err := l.inTurn(func() error {
		l.member.AwaitPeer()
		in.Room.Forward.AudioCodec = l.member.Identity.Codecs()
		in.Caller, in.Room.FromConference = c.Forwarded(), c.Party.FromConference
		state.Ordered = r.Actor.IsEmployee() && c.Outgoing() && !c.Party.Ordered // its other party is a callee too
		if c.Outgoing() {
			_, in.Caller.Outside = c.Numbers()
		}
		return nil
	})
	if err != nil {
		return state.Known, err
	}
	ctx, cancel := a.node.StoreContext(context.Background())
	defer cancel()
	if r.Shown != "" && r.To.Type == "phone" && a.config.Dialer.OwnNumber(ctx, r.Shown, r.Room.CustomerID) == "" {
		if country := a.node.Country; !in.Caller.Asserted || country.Read(r.Shown).Key() != country.Read(in.Caller.Number).Key() {
			l.Note("dial", "callerId is not shown: it is no number of the customer")
		}
	}
	if in.Caller.IMS != nil && r.To.Type == "phone" && r.Shown+r.Name+r.To.Trunk != "" {
		l.Note("dial", "ignored for a call that returns to the IMS: callerId, callerName, target.trunk")
	}
	unwatch := a.watch(state.Known, r.Responded)
	in.Report(func(e store.Ending) {
		unwatch()
		r.OnOutcome(state.Known, e)
	})
	if _, err = a.config.Dialer.Invite(ctx, in); err != nil {
		unwatch()
	}
	return state.Known, err
}

// checkTarget refuses a command whose dial verb would be refused. The verb finds that out only after it has released the other party.
func (l controlledCall) checkTarget(ctx context.Context, k control.Command) error {
	if err := l.CheckRoutable(); err != nil {
		return err
	}
	in := outbound.Invitation{Room: control.PairOf(l.Call(), ""), Actor: k.Actor.OfVerbs(), To: destinationOf(k.To)}
	err := l.inTurn(func() error {
		in.Room.Forward.Trusted, in.Caller = l.program.Trusted, l.call.Forwarded()
		return nil
	})
	if err != nil {
		return err
	}
	return l.app.checkCall(ctx, in)
}

func destinationOf(to verb.Target) dialplan.Destination {
	switch to.Type {
	case "phone":
		return dialplan.Number(to.Number)
	case "user":
		return dialplan.User(to.Name)
	}
	return dialplan.URI(to.SIPURI)
}

// Make makes a call that the API has asked for. Its errors are those of outbound.Dialer.Invite.
func (a *Application) Make(ctx context.Context, o control.CallRequest, vacant func() (control.Outcome, error)) (control.Outcome, error) {
	return a.done.Once(ctx, o.Key, a.node.Clock.Now(), func() (control.Outcome, error) {
		if made, err := vacant(); err != nil || made.Call != "" {
			return made, err
		}
		if err := a.checkOrderedDial(ctx, o); err != nil {
			return control.Outcome{}, err
		}
		id, err := a.originate(ctx, o)
		if errors.Is(err, rights.ErrRefused) {
			err = outbound.CommandError(o.Actor, err)
		}
		return control.Outcome{Call: id}, err
	})
}

// checkOrderedDial refuses an employee's call before its phone rings, if the dial that is to follow would be refused.
func (a *Application) checkOrderedDial(ctx context.Context, o control.CallRequest) error {
	if !o.Actor.IsEmployee() || len(o.Verbs) == 0 {
		return nil
	}
	dial, is := o.Verbs[0].Does.(*verb.Dial)
	if !is {
		return nil
	}
	bridge := control.PairOf(callinfo.Call{Customer: o.Account.CustomerID, Account: o.Account.ID}, "")
	return a.checkCall(ctx, outbound.Invitation{Room: bridge, Actor: o.Actor.OfVerbs(), To: destinationOf(dial.Targets[0])})
}

// checkCall returns the error of a command whose purpose is a call that cannot be made.
func (a *Application) checkCall(ctx context.Context, in outbound.Invitation) error {
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	_, err := a.config.Dialer.Check(ctx, in)
	return outbound.CommandError(in.Actor, err)
}

func (a *Application) originate(ctx context.Context, o control.CallRequest) (store.CallID, error) {
	app, err := a.applicationOf(ctx, o)
	if err != nil {
		return "", err
	}
	o.Ignored = slices.Concat(o.Ignored, a.withoutEffect(ctx, o))
	if o.To.Type == "phone" && o.To.Trunk != "" && !app.MayChoose(o.To.Trunk) {
		o.To.Trunk, o.Ignored = "", append(o.Ignored, "to."+interp.TrunkNotAllowed)
	}
	state := interp.AppState{Known: store.NewCallID(), Application: app.ID, TimeLimit: o.TimeLimit, Ignored: o.Ignored}
	state.Choose(o.To)
	state.Payload = callinfo.Payload{Dialect: app.Dialect, From: call.Readable(o.From), To: call.Readable(o.To.String())}
	if o.Key != "" {
		state.Keys = []control.Key{o.Key}
	}
	if o.Room == nil {
		o.Room = a.lobby(o.Account.CustomerID, o.Account.ID, app.Name)
		state.Program = &interp.State{Hook: o.Hook, StatusHook: o.StatusHook, Refer: o.ReferHook, Verbs: o.Verbs, Tag: o.Tag, Voice: o.Voice}
		state.Program.Token, state.Program.Actor, state.Ordered = o.Token, o.Actor.OfVerbs(), o.Actor.IsEmployee()
	}
	wanted, giveUp := context.WithCancel(context.Background())
	timeout := a.node.Clock.AfterFunc(cmp.Or(o.Rings, outbound.RingTimeout+outbound.JoinTimeout), giveUp)
	in := outbound.Invitation{
		Room: *o.Room, Origin: dialplan.FromAPI, To: destinationOf(o.To), Shown: o.From, By: o.By, Over: wanted.Done(),
		Actor: o.Actor, App: appState(&state, o.Name, o.Headers),
	}
	in.Room.Forward.Trusted, in.Room.CallbackOf = app.Trusted, o.CallbackOf
	if o.Inviter != "" {
		if u, customer := a.config.Directory.User(ctx, o.Inviter); customer == o.Account.CustomerID {
			in.Caller = store.CallerIdentity{Name: u.Name, Number: u.LocalName(), User: u.Username, Customer: customer, Outside: u.Number}
		}
	}
	conclude, unwatch := a.reportPlaced(o, app, &state)
	in.Report(func(e store.Ending) {
		timeout.Stop()
		unwatch()
		conclude(e)
	})
	if _, err = a.config.Dialer.Invite(ctx, in); err != nil {
		timeout.Stop()
		unwatch()
		giveUp()
	}
	return state.Known, err
}

// applicationOf returns the order's application, or one that stands in for it.
func (a *Application) applicationOf(ctx context.Context, o control.CallRequest) (store.Program, error) {
	app := store.Program{Name: "API"}
	switch {
	case o.Application != "":
		return a.config.Catalogue.Application(ctx, store.Scope{CustomerID: o.Account.CustomerID}, string(o.Application))
	case o.Hook.URL+o.StatusHook.URL == "":
		return app, nil
	}
	oldest, err := a.oldestApplication(ctx, o.Account.ID)
	app.Secret = oldest.Secret
	if o.Jambonz {
		app.Dialect = oldest.Dialect
	}
	return app, err
}

// oldestApplication has the secret that signs the hooks of a call without an application, as an account's secret does in jambonz. It
// is the zero value if the account has none.
func (a *Application) oldestApplication(ctx context.Context, account store.AccountID) (store.Program, error) {
	oldest, err := a.config.Catalogue.OldestApplication(ctx, account)
	if errors.Is(err, store.ErrNotFound) {
		return store.Program{}, nil
	}
	return oldest, err
}

// withoutEffect names the fields of an order that its call cannot use.
func (a *Application) withoutEffect(ctx context.Context, o control.CallRequest) (names []string) {
	if o.From != "" && a.config.Dialer.OwnNumber(ctx, o.From, o.Account.CustomerID) == "" {
		names = append(names, "from (it is no number of the customer)")
	}
	if o.Room != nil && o.StatusHook.URL != "" {
		names = append(names, "statusUrl (with join)")
	}
	if o.Room != nil && o.Tag != nil {
		names = append(names, "tag (with join)")
	}
	return names
}

// reportPlaced has the status hook of a call with verbs notified until conclude is called with the call's answer or failure.
func (a *Application) reportPlaced(
	o control.CallRequest, app store.Program, state *interp.AppState,
) (conclude func(store.Ending), unwatch func()) {
	if state.Program == nil {
		return func(store.Ending) {}, func() {}
	}
	id := state.Known
	placed := interp.NewPlaced(&a.config.Sessions, app, *state.Program, callinfo.Call{
		Known: id, Customer: o.Account.CustomerID, Account: o.Account.ID, Application: app.ID, Direction: call.Outbound,
		From: o.From, To: o.To.String(), Name: o.Name, Payload: intern.Of(state.Payload),
	})
	state.Watched = placed.Wanted()
	return func(e store.Ending) { a.node.Tasks.Go("program", placed.Conclude(id, e)) }, a.watch(id, placed.Responded)
}
