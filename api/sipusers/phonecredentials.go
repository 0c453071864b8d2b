package sipusers

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/sip/screening"
)

// phoneCredentials lets the softphone sign in by the browser's session.
type phoneCredentials struct {
	replica backend.Copy
	realm   string
	keys    weblink.Keys
}

// RegisterPhoneCredentials adds the operation that gives a signed-in SIP user temporary SIP credentials.
func RegisterPhoneCredentials(s *rest.Server) {
	h := phoneCredentials{replica: s.Copy, realm: s.Realm, keys: s.LinkKeys}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/session/phone", ID: "get-phone-credentials", Tag: "Session",
		Summary: "Get temporary SIP credentials for your own SIP user",
		Doc:     "They end with the session, and with a new SIP password.",
		Access:  auth.Reader, Asks: true, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.get)
}

type phoneCredentialsReply struct {
	CacheControl string `header:"Cache-Control"`
	Body         v1.PhoneCredentials
}

func (h phoneCredentials) get(ctx context.Context, _ *rest.None) (*phoneCredentialsReply, error) {
	who := auth.CallerOf(ctx)
	if who.SIPUser == "" {
		return nil, problem.New(http.StatusNotFound, "%s has no SIP user; sign in as one, or as a member who has one", who.Name)
	}
	u, _, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, who.SIPUser)
	if err != nil {
		return nil, err
	}
	ticket, password := websession.Issue(h.keys()[0], u, who.WebSession())
	v := v1.PhoneCredentials{Username: u.Username, Login: screening.TicketLogin(u.Username, ticket), Realm: u.DigestRealm(),
		EndsAt: who.Until}
	v.PasswordHash, _ = screening.HA1(v.Login, v.Realm, password)
	return &phoneCredentialsReply{"no-store", v}, nil
}
