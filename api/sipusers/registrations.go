package sipusers

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
)

type registrationResource struct {
	replica backend.Copy
	finder  *history.Finder
	realm   string
}

func registerRegistrations(s *rest.Server) {
	const doc = "Each node keeps its latest entries for up to 48 hours. Ordinary challenges are left out."
	h := registrationResource{replica: s.Copy, finder: s.Phones.History, realm: s.Realm}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/registrations", ID: "list-registrations",
		Tag: "Callers", Summary: "List when a SIP user's phones have registered, were refused, and went away", Doc: doc,
		Access: auth.Reader, Asks: true, Errors: []int{http.StatusNotFound}}, h.listOfUser)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/unknown-registrations", ID: "list-unknown-registrations",
		Tag: "Callers", Summary: "List attempts to register with unknown names", Doc: doc, Access: auth.Operator, Asks: true}, h.listUnknown)
}

func (h registrationResource) listOfUser(ctx context.Context, in *struct {
	lookup.InUser
	lookup.InRealm
}) (*rest.Reply[v1.RegistrationHistory], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, cmp.Or(in.Realm, h.realm), in.Username)
	if err != nil {
		return nil, err
	}
	if u.Realm != h.realm { // it cannot register, but may have the key of a user who can
		return registrationsReply(history.Result{}), nil
	}
	return registrationsReply(h.find(ctx, history.Owner{Customer: customer, Key: u.Key()})), nil
}

func (h registrationResource) listUnknown(ctx context.Context, _ *struct{}) (*rest.Reply[v1.RegistrationHistory], error) {
	return registrationsReply(h.find(ctx, history.Owner{})), nil
}

func (h registrationResource) find(ctx context.Context, owner history.Owner) history.Result {
	if h.finder == nil {
		return history.Result{}
	}
	return h.finder.Find(ctx, owner)
}

func registrationsReply(r history.Result) *rest.Reply[v1.RegistrationHistory] {
	return &rest.Reply[v1.RegistrationHistory]{Body: RegistrationsView(r)}
}

// RegistrationsView shows a history.
func RegistrationsView(r history.Result) v1.RegistrationHistory {
	v := v1.RegistrationHistory{Items: []v1.RegistrationEvent{}, CompleteSince: r.CompleteSince}
	for _, e := range r.Entries {
		v.Items = append(v.Items, v1.RegistrationEvent{At: e.Last, Since: e.First, Count: e.Count, Event: string(e.Event),
			Reason: string(e.Reason), Detail: e.Explanation(), Username: e.User, Agent: e.Agent, Source: e.Source.String(),
			Transport: strings.ToLower(e.Transport), Node: rest.PlaceView(e.Node)})
	}
	for _, a := range r.Silent {
		v.Silent = append(v.Silent, v1.SilentNode{Place: rest.PlaceView(a.Node), Problem: a.Problem})
	}
	return v
}
