package sipusers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// presences has the handlers of presence. They read the replica and the node's memory, so they work without the database.
type presences struct {
	source  backend.Presence
	replica backend.Copy
	realm   string
}

func registerPresence(s *rest.Server) {
	h := presences{source: s.Presence, replica: s.Copy, realm: s.Realm}
	const doc = "It is composed from registrations, calls, do not disturb, and the state that phones publish. " +
		"The event presence.changed reports changes."
	errs := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/presence", ID: "list-presence", Tag: "Office",
		Summary: "List the presence of SIP users", Doc: doc, Access: auth.Reader, Asks: true, Errors: errs}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/presence", ID: "get-presence", Tag: "Office",
		Summary: "Show the presence of a SIP user", Doc: doc, Access: auth.Reader, Asks: true, Errors: errs}, h.get)
}

func (h presences) view(customer store.CustomerID, u store.SIPUser) v1.Presence {
	p := h.source.Of(customer, u)
	return v1.Presence{Username: u.Username, Extension: u.Extension, Name: u.Name, Status: string(p.Status), Note: p.Note}
}

func (h presences) get(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.Presence], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Presence]{Body: h.view(customer, u)}, nil
}

func (h presences) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	After string `query:"after" maxLength:"300" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Presence]], error) {
	users, err := h.replica.SIPUsersOf(ctx, scope, store.Page{After: in.After, Limit: in.Limit})
	if err != nil {
		return nil, err
	}
	page, customers := v1.Page[v1.Presence]{Items: []v1.Presence{}}, map[store.AccountID]store.CustomerID{}
	for _, u := range users {
		if u.Realm != h.realm { // its phones cannot register
			continue
		}
		if scope.Customer() == "" && customers[u.AccountID] == "" {
			account, err := h.replica.Account(ctx, scope, u.AccountID)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return nil, fmt.Errorf("read the account of SIP user %q: %w", u.Username, err)
			}
			customers[u.AccountID] = account.CustomerID
		}
		page.Items = append(page.Items, h.view(cmp.Or(scope.Customer(), customers[u.AccountID]), u))
	}
	if len(users) == in.Limit {
		page.Next = users[len(users)-1].Address()
	}
	return &rest.Reply[v1.Page[v1.Presence]]{Body: page}, nil
}
