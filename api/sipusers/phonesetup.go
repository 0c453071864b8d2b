package sipusers

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// phoneSetup shows what a user may know of its own SIP user: nothing of the account, or of the nodes.
type phoneSetup struct {
	replica          backend.Copy
	phones           backend.Phones
	country          telephone.Country
	realm            string
	phoneServer      string
	customerSIPUsers int
}

func registerPhoneSetup(s *rest.Server) {
	h := phoneSetup{replica: s.Copy, phones: s.Phones.Registrar, realm: s.Realm, phoneServer: s.PhoneServer,
		customerSIPUsers: s.CustomerSIPUsers, country: s.Country}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sip-users/{username}/setup", ID: "get-phone-setup", Tag: "Office",
		Summary: "Show what a SIP user needs to set up a phone", Access: auth.Reader, Asks: true, Errors: []int{http.StatusNotFound}},
		h.get)
}

func (h phoneSetup) get(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.PhoneSetup], error) {
	u, _, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	v := v1.PhoneSetup{Server: h.phoneServer, Username: u.LocalName(), Domain: u.Domain(), Name: u.Name, Extension: u.Extension,
		Number: u.Number, CallsOut: u.CallsOut, MayResetPassword: checkSelfService(ctx, h.customerSIPUsers) == nil, Phones: []string{}}
	account, err := h.replica.Account(ctx, store.Scope{}, u.AccountID)
	if err != nil {
		return nil, err
	}
	v.NoDestinations = len(account.Calls.To) == 0 && h.country.Region() == ""
	if h.phones != nil {
		for _, b := range h.phones.Phones(ctx, []store.SIPUser{u})[u.Username] {
			v.Phones = append(v.Phones, b.Agent)
		}
	}
	return &rest.Reply[v1.PhoneSetup]{Body: v}, nil
}
