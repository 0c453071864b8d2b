package jambonz

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/callflow/outbound"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// The checkpoint's golden file freezes that JSON.
func TestAppStateTravelsAsTheJSONOfItsValue(t *testing.T) {
	state := interp.AppState{Known: "call", Trunk: "carrier", Auth: verb.Auth{Username: "user", Password: "secret"}}
	sent := appState(&state, "", nil)
	state.Watched = true
	want, _ := json.Marshal(state)
	app := sent
	for hop := range 2 {
		text, err := json.Marshal(app)
		if err != nil || !bytes.Equal(text, want) {
			t.Fatalf("hop %d: sent %s, want %s: %v", hop, text, want, err)
		}
		app = new(outbound.AppState)
		if err := json.Unmarshal(text, app); err != nil || app.AppChoices != sent.AppChoices {
			t.Fatalf("hop %d: the dialer reads %+v: %v", hop, app.AppChoices, err)
		}
		if got, err := stateOf(app); err != nil || !reflect.DeepEqual(got, state) {
			t.Errorf("hop %d: the application reads %+v: %v", hop, got, err)
		}
	}
}
