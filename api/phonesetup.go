package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// phoneSetup shows what a user may know of its own SIP user: nothing of the account, or of the nodes.
type phoneSetup struct {
	replica          Copy
	phones           Phones
	realm            string
	phoneServer      string
	customerSIPUsers int
}

func registerPhoneSetup(s *server) {
	h := phoneSetup{replica: s.Copy, phones: s.Phones.Registrar, realm: s.Realm, phoneServer: s.PhoneServer,
		customerSIPUsers: s.CustomerSIPUsers}
	register(s, endpoint{method: http.MethodGet, path: "/sip-users/{username}/setup", id: "get-phone-setup", tag: "Office",
		summary: "Show what a SIP user needs to set up a phone", access: auth.Reader, asks: true, errors: []int{http.StatusNotFound}},
		h.get)
}

func (h phoneSetup) get(ctx context.Context, in *InUser) (*reply[v1.PhoneSetup], error) {
	u, _, err := replicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	v := v1.PhoneSetup{Server: h.phoneServer, Username: u.Username, Name: u.Name, Extension: u.Extension, Number: u.Number,
		CallsOut: u.CallsOut, MayResetPassword: checkSelfService(ctx, h.customerSIPUsers) == nil, Phones: []string{}}
	if h.phones != nil {
		for _, b := range h.phones.Phones(ctx, []store.SIPUser{u})[u.Username] {
			v.Phones = append(v.Phones, b.Agent)
		}
	}
	return &reply[v1.PhoneSetup]{v}, nil
}
