package jambonz

import (
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/control"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/store"
)

var _ control.Here = (*Application)(nil)

// Live returns the calls of this node that pass a filter.
func (a *Application) Live(_ context.Context, f callinfo.Filter) ([]callinfo.Call, error) {
	return a.node.Calls.Live(f), nil
}

// Control executes a command if its call is at this node, or repeats the outcome of an earlier one with the same idempotency key.
func (a *Application) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	execute := a.executorOf(ctx, k)
	if execute == nil {
		if o, err := a.done.Recall(k.Key); k.Key == "" || !errors.Is(err, callinfo.ErrUnsure) {
			return o, err
		}
		execute = func() (control.Outcome, error) { return control.Outcome{}, callinfo.ErrNoCall }
	}
	return a.done.Once(ctx, k.Key, a.node.Clock.Now(), execute)
}

// executorOf returns nil if the command's subject is not at this node.
func (a *Application) executorOf(ctx context.Context, k control.Command) func() (control.Outcome, error) {
	switch {
	case k.Verb == control.Attend:
		if conf := a.conferenceOf(k); conf != nil {
			return func() (control.Outcome, error) { return a.listen(ctx, conf, k) }
		}
		return nil
	case k.Verb == control.Reattend:
		return a.relisten(ctx, k)
	case k.Verb == control.Progress:
		return a.watches.executorOf(k)
	case k.Call == "":
		return nil
	}
	if absent := a.absentees.Get(k.Call); claims(k, absent) {
		return func() (control.Outcome, error) { return a.callAbsentee(ctx, absent, k) }
	}
	calls := a.node.Calls.Matching(callinfo.Filter{Scope: k.Scope, Account: k.Account, Call: k.Call})
	if len(calls) == 0 {
		return nil
	}
	answered := slices.IndexFunc(calls, func(c *call.Call) bool { return c.Live().Status == callinfo.Answered }) // of a fork
	return func() (control.Outcome, error) { return a.execute(ctx, calls[max(0, answered)], k) }
}

// mayCommand reports whether another call's verbs may send a command to a call.
func mayCommand(k control.Command, c *callinfo.Call) bool {
	switch k.Verb {
	case control.Claim:
		return k.Room != nil && conference.PolicyOf(*k.Room).AppControlled && k.Room.AccountID == c.Account
	case control.Deflect, control.Refer: // by the other party of its bridge
		return k.Room != nil && k.Room.ID == callinfo.BridgeOf(*c)
	case control.Ask, control.AskHold, control.Referred, control.Transcribed:
		return true
	case control.End:
		if k.Room != nil { // by the conference for which it rings
			return k.Room.ID == c.Invited || k.Room.ID == c.CalledBy
		}
	case control.Enter, control.Open:
		return false
	}
	return k.From != "" && k.From == c.Parent || k.Verb == control.Leave && k.Room != nil && k.Room.ID == c.Room
}

func (a *Application) execute(ctx context.Context, c *call.Call, k control.Command) (o control.Outcome, err error) {
	live := c.Live()
	if k.By == "" && !mayCommand(k, live) {
		return o, notNow("the requesting call did not create this call")
	}
	request, err := a.requestOf(ctx, k, *live)
	if err != nil {
		return o, err
	}
	if err := decide(request); err != nil {
		return o, err
	}
	k.Actor.Received = request.Actor.Received
	if o, handled, err := (officeCommand{a, c, *live, k}).execute(ctx); handled {
		return o, err
	}
	if live.Direction == call.Outbound && live.Status == callinfo.Ringing {
		if k.Verb != control.End {
			return o, notNow("it still rings")
		}
		c.Cancelled.Set()
		return control.Outcome{Call: live.Known}, nil
	}
	if request.Action == rights.Transfer { // no phone has passed the call on
		request.Action = rights.Redirect
	}
	var ctl *controller
	err = inTurn(c, func() error {
		request.Call.Intercom = member.Of(c).InIntercom() // the published view may be behind
		if err := decide(request); err != nil {
			return err
		}
		ctl = a.controllerOf(c)
		if k.By != "" {
			ctl.note("command", string(k.Verb)+" by "+k.By)
		}
		return nil
	})
	if err == nil && (request.Action == rights.Redirect || request.Action == rights.Deflect) {
		err = controlledCall{ctl}.checkTarget(ctx, k)
	}
	if err == nil {
		o, err = ctl.session.Do(ctx, k)
	}
	failedOver := pacing.IsClosed(c.Done()) && c.Live().Status != callinfo.Ended
	o.Call = live.Known
	switch {
	case errors.Is(err, interp.ErrEnded) && (k.Verb != control.End || failedOver):
		return o, callinfo.ErrNoCall
	case errors.Is(err, interp.ErrEnded):
		return o, nil
	case err == nil && k.Key != "":
		c.Do(func() { ctl.remember(k.Key) })
	}
	return o, err
}

// inTurn is call.Call.InTurn with the interpreter's error for an ended call.
func inTurn(c *call.Call, f func() error) error {
	err := c.InTurn(f)
	if errors.Is(err, call.ErrEnded) {
		return interp.ErrEnded
	}
	return err
}

// Made returns the outcome of the request for a call that had an idempotency key.
func (a *Application) Made(_ context.Context, key control.Key) (control.Outcome, error) {
	return a.done.Recall(key)
}

// recall learns the idempotency keys of commands that a call's previous node has executed.
func (a *Application) recall(keys []control.Key, id store.CallID) {
	outcome := func() (control.Outcome, error) { return control.Outcome{Call: id}, nil }
	for _, key := range keys {
		if _, err := a.done.Recall(key); errors.Is(err, callinfo.ErrNoCall) {
			_, _ = a.done.Once(context.Background(), key, a.node.Clock.Now(), outcome) // cannot fail
		}
	}
}
