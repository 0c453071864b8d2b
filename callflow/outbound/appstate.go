package outbound

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// AppState belongs to a call that a customer application makes. Between nodes it is the JSON of Value, whose other keys the dialer does
// not read.
type AppState struct {
	AppChoices
	// Name is the display name, unless the call is anonymous, and Headers are for the INVITE. They reach other nodes as part of
	// identity.Presentation.
	Name    string
	Headers []store.Header
	// Value is the application's own state, or a json.RawMessage if it has come from another node. It has the keys of AppChoices.
	Value any
}

// AppChoices is the dialer's share of an application's state.
type AppChoices struct {
	Known store.CallID `json:"Known"` // see callinfo.Call
	Trunk string       `json:"Trunk"` // the carrier to use
	Auth  AppLogin     `json:"Auth"`
}

// AppLogin answers the digest challenge of a SIP host.
type AppLogin struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

func (s AppState) MarshalJSON() ([]byte, error) { return json.Marshal(s.Value) }

func (s *AppState) UnmarshalJSON(text []byte) error {
	s.Value = json.RawMessage(bytes.Clone(text))
	return json.Unmarshal(text, &s.AppChoices)
}

// chosenRoutes returns the routes of the carrier that the application has named. It can only narrow the number's routes. As in
// jambonz, a name that does not match leaves them as they are.
func (a *attempt) chosenRoutes() []routing.Route {
	all, app := a.target.Routes, a.in.App
	if app == nil || app.Trunk == "" {
		return all
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(w routing.Route) bool { return !strings.EqualFold(w.Carrier.Name, app.Trunk) })
	if len(chosen) == 0 {
		a.call.Step("trunk", call.OK, fmt.Sprintf("ignored: %q is no carrier for this number", call.Readable(app.Trunk)))
		return all
	}
	return chosen
}

// credentialsFor returns the application's credentials for its own target, and nil for that of a redirect.
func (a *attempt) credentialsFor(uri string) *signaling.Credentials {
	app := a.in.App
	if app == nil || app.Auth.Username == "" || uri != a.target.URI {
		return nil
	}
	return &signaling.Credentials{Username: app.Auth.Username, Password: app.Auth.Password}
}
