package attendant

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/conference/roster"
)

// Application is a call.Factory.
type Application struct{ Directory directory.Directory }

// Accept takes every call, because the dial plan has found the menu.
func (a Application) Accept(_ context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	return call.Acceptance{App: a.newSession(c, state{})}, nil
}

// Restore continues a transfer, or else repeats the greeting.
func (a Application) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	var s Saved
	if err := cp.Decode(&s); err != nil {
		return nil, err
	}
	return a.newSession(c, s.InMenu), nil
}

func (a Application) newSession(c *call.Call, s state) *session {
	c.Payer = call.PayerOf(c.Target)
	hairpin.Declare(c, roster.UseWaiting)
	return &session{call: c, directory: a.Directory, state: s}
}
