package conferencing

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/ivr/accesscode"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

// Application is a call.Factory and an outbound.Greeter.
type Application struct {
	codes  accesscode.Checker
	dialer *outbound.Dialer
	focus  *focus.Service
	menu   dialogue.Config
}

// New returns the application.
func New(codes accesscode.Checker, dialer *outbound.Dialer, focus *focus.Service, menu dialogue.Config) *Application {
	return &Application{codes: codes, dialer: dialer, focus: focus, menu: menu}
}

// Accept takes every call.
func (a *Application) Accept(_ context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	return call.Acceptance{App: a.newDialIn(c), Focus: true}, nil
}

// Restore asks a caller who had not joined yet for the access code again.
func (a *Application) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.Guesser != nil {
		c.Party.Guesser = *saved.Guesser
	}
	return a.newDialIn(c), err
}

// Greet takes the outbound calls of stored rooms.
func (a *Application) Greet(c *call.Call, in *outbound.Invitation) call.App {
	if !member.Of(c).Policy().ConfirmsDialOut {
		return nil
	}
	return a.newDialOut(c, in)
}

// wantsCallBack reports whether a completed call was lost in a room that calls its participants back.
func wantsCallBack(c *call.Call) bool {
	m := member.Of(c)
	lost := c.Row.Cause == store.CauseLost || c.Row.Cause == store.CauseMediaTimeout || c.Row.Cause == store.CauseNodeFailure
	return lost && m.Room().CallBack && m.HasJoined()
}

// callBack invites a participant again, with the role and mutes that it had. It does not wait.
func (a *Application) callBack(c *call.Call, number string) {
	m, node := member.Of(c), c.Node
	in := outbound.Invitation{
		Room: *m.Room(), Role: m.State().Role, Back: new(m.State().ForCheckpoint()), Origin: dialplan.FromRoom, To: dialplan.Number(number),
		Withheld: c.Row.Withheld, By: "call " + string(c.Row.ID) + ", which was lost",
	}
	node.Tasks.Go("call back", func() {
		ctx, cancel := node.StoreContext(context.Background())
		defer cancel()
		if _, err := a.dialer.Invite(ctx, in); err != nil {
			node.Logger.Info("calling a lost participant back failed", "room", in.Room.ID, "number", number, "reason", err)
		}
	})
}
