package api

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// sessionHandlers serve sign-in and the changes that portal users make to their own credentials. Package auth has the logic.
type sessionHandlers struct {
	auth     *auth.Service
	store    auth.Store
	database *Database
	provider *auth.Provider
	clock    clockwork.Clock
}

func registerSessions(s *server) {
	h := sessionHandlers{auth: s.auth, store: s.Store, database: s.Database, provider: s.Provider, clock: s.Clock}
	h.registerSessions(s)
	h.registerLinks(s)
	h.registerOIDC(s)
	h.registerCredentials(s)
	registerPhoneCredentials(s)
}

func (h sessionHandlers) registerSessions(s *server) {
	register(s, endpoint{method: http.MethodGet, path: "/session", id: "get-session", tag: "Session",
		summary: "Show the authenticated caller", access: auth.Reader, asks: true}, h.getSession)
	register(s, endpoint{method: http.MethodPost, path: "/session", id: "sign-in", tag: "Session",
		summary: "Sign in", doc: "The response sets a session cookie, which takes the place of a token.",
		access: auth.Public, errors: []int{http.StatusTooManyRequests}}, h.signIn)
	register(s, endpoint{method: http.MethodPost, path: "/session/sip-user", id: "sign-in-sip-user", tag: "Session",
		summary: "Sign in as a SIP user", doc: "The response sets a session cookie for the user's own mailbox, forwarding and calls.",
		access: auth.Public, errors: []int{http.StatusTooManyRequests}}, h.signInUser)
	register(s, endpoint{method: http.MethodDelete, path: "/session", id: "sign-out", tag: "Session",
		summary: "Sign out", doc: "An API token is not affected.", access: auth.Reader, asks: true}, h.signOut)
	register(s, endpoint{method: http.MethodGet, path: "/sessions", id: "list-sessions", tag: "Session",
		summary: "List your sessions", access: auth.Reader}, h.listSessions)
	register(s, endpoint{method: http.MethodDelete, path: "/sessions/{session}", id: "end-session", tag: "Session",
		summary: "End one of your sessions", access: auth.Reader, errors: []int{http.StatusNotFound}}, h.endSession)
}

func (h sessionHandlers) registerLinks(s *server) {
	register(s, endpoint{method: http.MethodPost, path: "/session/forgotten", id: "forget-password", tag: "Session",
		summary: "Request a password reset link by e-mail", doc: "The response is the same for an unknown address.",
		access: auth.Public, errors: []int{http.StatusConflict}}, h.requestReset)
	register(s, endpoint{method: http.MethodPost, path: "/session/link", id: "show-link", tag: "Session",
		summary: "Show the owner of a link", access: auth.Public, errors: []int{http.StatusNotFound}}, h.showLink)
	register(s, endpoint{method: http.MethodPut, path: "/session/link", id: "choose-password", tag: "Session",
		summary: "Set a password with a link", doc: "This invalidates the link. Then sign in with the password.",
		access: auth.Public, errors: []int{http.StatusNotFound}}, h.choosePassword)
}

func (h sessionHandlers) registerOIDC(s *server) {
	register(s, endpoint{method: http.MethodGet, path: "/session/provider", id: "show-provider", tag: "Session",
		summary: "Show the OpenID Connect provider", access: auth.Public}, h.showProvider)
	register(s, endpoint{method: http.MethodPost, path: "/session/provider", id: "go-to-provider", tag: "Session",
		summary: "Start an OpenID Connect sign-in",
		doc:     "The response has the provider's URL, and sets a cookie that sign-in-by-provider needs.",
		access:  auth.Public, errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusBadGateway}}, h.startOIDC)
	register(s, endpoint{method: http.MethodPut, path: "/session/provider", id: "sign-in-by-provider", tag: "Session",
		summary: "Finish an OpenID Connect sign-in", doc: "The response sets a session cookie, which takes the place of a token.",
		access: auth.Public, errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusBadGateway}}, h.finishOIDC)
	register(s, endpoint{method: http.MethodPost, path: "/session/identity", id: "connect-identity", tag: "Session",
		summary: "Start connecting your user to the OpenID Connect provider", doc: "Continue with sign-in-by-provider.",
		access: auth.Reader, errors: []int{http.StatusConflict, http.StatusTooManyRequests, http.StatusBadGateway}}, h.connectIdentity)
	register(s, endpoint{method: http.MethodDelete, path: "/session/identity", id: "disconnect-identity", tag: "Session",
		summary: "Disconnect your user from the OpenID Connect provider", access: auth.Reader, errors: []int{http.StatusConflict}},
		h.disconnectIdentity)
}

func (h sessionHandlers) registerCredentials(s *server) {
	register(s, endpoint{method: http.MethodPut, path: "/session/password", id: "change-password", tag: "Session",
		summary: "Change your password", doc: "Your other sessions end.",
		access: auth.Reader, errors: []int{http.StatusTooManyRequests}}, h.changePassword)
	register(s, endpoint{method: http.MethodPost, path: "/session/authenticator", id: "make-authenticator", tag: "Session",
		summary: "Generate a TOTP secret for an authenticator app", doc: "It takes effect only with set-authenticator.", access: auth.Reader},
		h.newAuthenticator)
	register(s, endpoint{method: http.MethodPut, path: "/session/authenticator", id: "set-authenticator", tag: "Session",
		summary: "Turn two-factor authentication on or off",
		access:  auth.Reader, errors: []int{http.StatusTooManyRequests}}, h.setAuthenticator)
}

func (h sessionHandlers) getSession(ctx context.Context, _ *none) (*reply[v1.Session], error) {
	return &reply[v1.Session]{h.sessionView(ctx)}, nil
}

// sessionView describes the caller. While the database is unavailable it has only the fields that the token has.
func (h sessionHandlers) sessionView(ctx context.Context) v1.Session {
	who := auth.CallerOf(ctx)
	v := v1.Session{Kind: "token", Name: who.Name, Role: string(who.Role), CustomerID: string(who.Scope.Customer()), EndsAt: who.Until,
		PersonID: string(who.Person), AccountID: string(who.Scope.AccountID), CustomerIDs: customerIDs(who.Scope.Customers)}
	switch {
	case who.Person != "":
		v.Kind, v.AccountID = "person", ""
		if phone, err := h.auth.AsSIPUser(ctx, who); err == nil {
			v.SIPUser = phone.SIPUser
		}
	case who.Role == auth.RoleUser:
		v.Kind, v.AccountID, v.SIPUser = "sip-user", "", who.SIPUser
	case who.Token == "":
		v.Kind = "local"
	}
	if v.CustomerID == "" && v.PersonID == "" {
		return v
	}
	_ = h.database.query(ctx, func(ctx context.Context) error {
		if v.PersonID != "" {
			if p, err := h.store.Person(ctx, store.Scope{}, who.Person); err == nil {
				v.Email, v.Password = p.Email, p.Password != ""
				v.Authenticator, v.Provider = p.Authenticator != "", p.Identity != (store.Identity{})
			}
		}
		own := store.Scope{CustomerID: who.Scope.CustomerID}
		if customers, err := h.store.ListCustomers(ctx, own, store.Page{Limit: 1}); err == nil && v.CustomerID != "" &&
			len(customers) == 1 {
			v.CustomerName = customers[0].Name
		}
		return nil
	})
	return v
}

type sessionReply struct {
	SetCookie string `header:"Set-Cookie"`
	Body      v1.Session
}

func (h sessionHandlers) signIn(ctx context.Context, in *struct{ Body v1.SignIn }) (*sessionReply, error) {
	cookie, err := h.auth.SignIn(ctx, in.Body)
	return h.signedIn(ctx, cookie, err)
}

func (h sessionHandlers) signInUser(ctx context.Context, in *struct{ Body v1.SIPUserSignIn }) (*sessionReply, error) {
	cookie, err := h.auth.SignInUser(ctx, in.Body)
	return h.signedIn(ctx, cookie, err)
}

// signedIn returns the response to an attempt to sign in.
func (h sessionHandlers) signedIn(ctx context.Context, cookie string, err error) (*sessionReply, error) {
	if errors.Is(err, auth.ErrCodeNeeded) {
		skipAudit(ctx)
		return &sessionReply{Body: v1.Session{Kind: "nobody", CodeNeeded: true}}, nil
	}
	if err != nil {
		return nil, err
	}
	return &sessionReply{cookie, h.sessionView(ctx)}, nil
}

type cookieReply struct {
	SetCookie string `header:"Set-Cookie"`
}

func (h sessionHandlers) signOut(ctx context.Context, _ *none) (*cookieReply, error) {
	cookie, err := h.auth.SignOut(ctx)
	return &cookieReply{cookie}, err
}

func (h sessionHandlers) listSessions(ctx context.Context, _ *none) (_ *reply[v1.Page[v1.OwnSession]], err error) {
	who := auth.CallerOf(ctx)
	var sessions []store.APIToken
	if who.Session != "" {
		if sessions, err = h.store.ListSessions(ctx, who.Person); err != nil {
			return nil, err
		}
	}
	sessions = slices.DeleteFunc(sessions, func(t store.APIToken) bool { return !t.ExpiresAt.After(h.clock.Now()) })
	return whole(sessions, func(t store.APIToken) v1.OwnSession {
		return v1.OwnSession{ID: string(t.ID), Device: t.Device, CreatedAt: t.CreatedAt, EndsAt: t.ExpiresAt, Current: t.ID == who.Session}
	}), nil
}

func (h sessionHandlers) endSession(ctx context.Context, in *struct {
	Session string `path:"session" maxLength:"64"`
}) (*empty, error) {
	return &empty{}, h.store.EndSession(ctx, auth.CallerOf(ctx).Person, store.TokenID(in.Session))
}

func (h sessionHandlers) requestReset(ctx context.Context, in *struct{ Body v1.ForgottenPassword }) (*empty, error) {
	skipAudit(ctx) // anonymous requests must not fill the audit trail; a new link gets an entry
	return &empty{}, h.auth.RequestReset(ctx, in.Body.Email)
}

func (h sessionHandlers) showLink(ctx context.Context, in *struct{ Body v1.UseLink }) (*reply[v1.LinkedPerson], error) {
	skipAudit(ctx)
	p, err := h.auth.LinkOwner(ctx, in.Body.Secret)
	return &reply[v1.LinkedPerson]{v1.LinkedPerson{Name: p.Name, Email: p.Email}}, err
}

func (h sessionHandlers) choosePassword(ctx context.Context, in *struct{ Body v1.ChoosePassword }) (*reply[v1.LinkedPerson], error) {
	p, err := h.auth.ChoosePassword(ctx, in.Body)
	return &reply[v1.LinkedPerson]{v1.LinkedPerson{Name: p.Name, Email: p.Email}}, err
}

func (h sessionHandlers) showProvider(context.Context, *none) (*reply[v1.Provider], error) {
	if h.provider == nil {
		return &reply[v1.Provider]{}, nil
	}
	return &reply[v1.Provider]{v1.Provider{Name: h.provider.Name}}, nil
}

type redirectReply struct {
	SetCookie string `header:"Set-Cookie"`
	Body      v1.ProviderPage
}

func (h sessionHandlers) startOIDC(ctx context.Context, in *struct{ Body v1.GoToProvider }) (*redirectReply, error) {
	skipAudit(ctx)
	to, err := h.auth.StartOIDC(ctx, in.Body.Link)
	return &redirectReply{to.SetCookie, v1.ProviderPage{URL: to.URL}}, err
}

func (h sessionHandlers) finishOIDC(ctx context.Context, in *struct {
	Flow    string `cookie:"conclave-errand" maxLength:"200"`
	Session string `cookie:"conclave-session" maxLength:"200"`
	Body    v1.ProviderAnswer
}) (*sessionReply, error) {
	cookie, err := h.auth.FinishOIDC(ctx, in.Body, in.Flow, in.Session)
	if err != nil {
		return nil, err
	}
	return &sessionReply{cookie, h.sessionView(ctx)}, nil
}

func (h sessionHandlers) connectIdentity(ctx context.Context, in *struct{ Body v1.ProvePassword }) (*redirectReply, error) {
	to, err := h.auth.ConnectIdentity(ctx, in.Body.Password)
	return &redirectReply{to.SetCookie, v1.ProviderPage{URL: to.URL}}, err
}

func (h sessionHandlers) disconnectIdentity(ctx context.Context, _ *none) (*empty, error) {
	return &empty{}, h.auth.DisconnectIdentity(ctx)
}

func (h sessionHandlers) changePassword(ctx context.Context, in *struct{ Body v1.ChangePassword }) (*empty, error) {
	return &empty{}, h.auth.ChangePassword(ctx, in.Body)
}

func (h sessionHandlers) newAuthenticator(ctx context.Context, _ *none) (*reply[v1.AuthenticatorSecret], error) {
	skipAudit(ctx)
	secret, err := h.auth.NewAuthenticator(ctx)
	return &reply[v1.AuthenticatorSecret]{secret}, err
}

func (h sessionHandlers) setAuthenticator(ctx context.Context, in *struct{ Body v1.SetAuthenticator }) (*reply[v1.RecoveryCodes], error) {
	codes, err := h.auth.SetAuthenticator(ctx, in.Body)
	return &reply[v1.RecoveryCodes]{v1.RecoveryCodes{Codes: append([]string{}, codes...)}}, err
}
