package outbound

import (
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/routing"
	"github.com/conclave-voice/conclave/callflow/signaling"
)

// chosenRoutes returns the routes of the carrier that the application has named. It can only narrow the number's routes. As in
// jambonz, a name that does not match leaves them as they are.
func (a *attempt) chosenRoutes() []routing.Way {
	all, steering := a.target.Routes, a.in.Steering
	if steering == nil || steering.Trunk == "" {
		return all
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(w routing.Way) bool { return !strings.EqualFold(w.Carrier.Name, steering.Trunk) })
	if len(chosen) == 0 {
		a.call.Step("trunk", call.OK, fmt.Sprintf("ignored: %q is no carrier for this number", call.Readable(steering.Trunk)))
		return all
	}
	return chosen
}

// credentialsFor returns the application's credentials for its own target, and nil for that of a redirect.
func (a *attempt) credentialsFor(uri string) *signaling.Credentials {
	steering := a.in.Steering
	if steering == nil || steering.Auth.Username == "" || uri != a.target.URI {
		return nil
	}
	return &signaling.Credentials{Username: steering.Auth.Username, Password: steering.Auth.Password}
}
