package jambonz

import (
	"encoding/json"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/outbound"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/store"
)

// appState wraps the state of a new call for the dialer.
func appState(s *interp.AppState, name string, headers []store.Header) *outbound.AppState {
	choices := outbound.AppChoices{Known: s.Known, Trunk: s.Trunk, Auth: outbound.AppLogin(s.Auth)}
	return &outbound.AppState{AppChoices: choices, Name: name, Headers: headers, Value: s}
}

// stateOf is the inverse of appState.
func stateOf(app *outbound.AppState) (s interp.AppState, err error) {
	switch v := app.Value.(type) {
	case *interp.AppState:
		s = *v
	case json.RawMessage:
		err = json.Unmarshal(v, &s)
	}
	return s, err
}

// ExtendOutbound gives a call that a customer application makes its controller.
func (a *Application) ExtendOutbound(c *call.Call, in *outbound.Invitation) error {
	if in.App == nil {
		return nil
	}
	state, err := stateOf(in.App)
	if err != nil {
		return fmt.Errorf("read the application state from another node: %w", err)
	}
	a.controllerOf(c).load(state)
	return nil
}
