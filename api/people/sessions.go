package people

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// sessionHandlers serve sign-in and the changes that portal users make to their own credentials. Package auth has the logic.
type sessionHandlers struct {
	auth     *auth.Service
	store    auth.Store
	database *backend.Database
	provider *auth.Provider
	clock    clockwork.Clock
}

func registerSessions(s *rest.Server) {
	h := sessionHandlers{auth: s.Auth, store: s.Store, database: s.Database, provider: s.Provider, clock: s.Clock}
	h.registerSessions(s)
	h.registerLinks(s)
	h.registerOIDC(s)
	h.registerCredentials(s)
	sipusers.RegisterPhoneCredentials(s)
}

func (h sessionHandlers) registerSessions(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/session", ID: "get-session", Tag: "Session",
		Summary: "Show the authenticated caller", Access: auth.Reader, Asks: true}, h.getSession)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session", ID: "sign-in", Tag: "Session",
		Summary: "Sign in", Doc: "The response sets a session cookie, which takes the place of a token.",
		Access: auth.Public, Errors: []int{http.StatusTooManyRequests}}, h.signIn)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/sip-user", ID: "sign-in-sip-user", Tag: "Session",
		Summary: "Sign in as a SIP user", Doc: "The response sets a session cookie for the user's own mailbox, forwarding and calls.",
		Access: auth.Public, Errors: []int{http.StatusTooManyRequests}}, h.signInUser)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/session", ID: "sign-out", Tag: "Session",
		Summary: "Sign out", Doc: "An API token is not affected.", Access: auth.Reader, Asks: true}, h.signOut)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sessions", ID: "list-sessions", Tag: "Session",
		Summary: "List your sessions", Access: auth.Reader}, h.listSessions)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/sessions/{session}", ID: "end-session", Tag: "Session",
		Summary: "End one of your sessions", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.endSession)
}

func (h sessionHandlers) registerLinks(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/forgotten", ID: "forget-password", Tag: "Session",
		Summary: "Request a password reset link by e-mail", Doc: "The response is the same for an unknown address.",
		Access: auth.Public, Errors: []int{http.StatusConflict}}, h.requestReset)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/link", ID: "show-link", Tag: "Session",
		Summary: "Show the owner of a link", Access: auth.Public, Errors: []int{http.StatusNotFound}}, h.showLink)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/session/link", ID: "choose-password", Tag: "Session",
		Summary: "Set a password with a link", Doc: "This invalidates the link. Then sign in with the password.",
		Access: auth.Public, Errors: []int{http.StatusNotFound}}, h.choosePassword)
}

func (h sessionHandlers) registerOIDC(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/session/provider", ID: "show-provider", Tag: "Session",
		Summary: "Show the OpenID Connect provider", Access: auth.Public}, h.showProvider)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/provider", ID: "go-to-provider", Tag: "Session",
		Summary: "Start an OpenID Connect sign-in",
		Doc:     "The response has the provider's URL, and sets a cookie that sign-in-by-provider needs.",
		Access:  auth.Public, Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusBadGateway}}, h.startOIDC)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/session/provider", ID: "sign-in-by-provider", Tag: "Session",
		Summary: "Finish an OpenID Connect sign-in", Doc: "The response sets a session cookie, which takes the place of a token.",
		Access: auth.Public, Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusBadGateway}}, h.finishOIDC)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/identity", ID: "connect-identity", Tag: "Session",
		Summary: "Start connecting your user to the OpenID Connect provider", Doc: "Continue with sign-in-by-provider.",
		Access: auth.Reader, Errors: []int{http.StatusConflict, http.StatusTooManyRequests, http.StatusBadGateway}}, h.connectIdentity)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/session/identity", ID: "disconnect-identity", Tag: "Session",
		Summary: "Disconnect your user from the OpenID Connect provider", Access: auth.Reader, Errors: []int{http.StatusConflict}},
		h.disconnectIdentity)
}

func (h sessionHandlers) registerCredentials(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/session/password", ID: "change-password", Tag: "Session",
		Summary: "Change your password", Doc: "Your other sessions end.",
		Access: auth.Reader, Errors: []int{http.StatusTooManyRequests}}, h.changePassword)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/session/authenticator", ID: "make-authenticator", Tag: "Session",
		Summary: "Generate a TOTP secret for an authenticator app", Doc: "It takes effect only with set-authenticator.", Access: auth.Reader},
		h.newAuthenticator)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/session/authenticator", ID: "set-authenticator", Tag: "Session",
		Summary: "Turn two-factor authentication on or off",
		Access:  auth.Reader, Errors: []int{http.StatusTooManyRequests}}, h.setAuthenticator)
}

func (h sessionHandlers) getSession(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Session], error) {
	return &rest.Reply[v1.Session]{Body: h.sessionView(ctx)}, nil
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
	_ = h.database.Do(ctx, func(ctx context.Context) error {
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
		rest.SkipAudit(ctx)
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

func (h sessionHandlers) signOut(ctx context.Context, _ *rest.None) (*cookieReply, error) {
	cookie, err := h.auth.SignOut(ctx)
	return &cookieReply{cookie}, err
}

func (h sessionHandlers) listSessions(ctx context.Context, _ *rest.None) (_ *rest.Reply[v1.Page[v1.OwnSession]], err error) {
	who := auth.CallerOf(ctx)
	var sessions []store.APIToken
	if who.Session != "" {
		if sessions, err = h.store.ListSessions(ctx, who.Person); err != nil {
			return nil, err
		}
	}
	sessions = slices.DeleteFunc(sessions, func(t store.APIToken) bool { return !t.ExpiresAt.After(h.clock.Now()) })
	return rest.Unpaged(sessions, func(t store.APIToken) v1.OwnSession {
		return v1.OwnSession{ID: string(t.ID), Device: t.Device, CreatedAt: t.CreatedAt, EndsAt: t.ExpiresAt, Current: t.ID == who.Session}
	}), nil
}

func (h sessionHandlers) endSession(ctx context.Context, in *struct {
	Session string `path:"session" maxLength:"64"`
}) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.EndSession(ctx, auth.CallerOf(ctx).Person, store.TokenID(in.Session))
}

func (h sessionHandlers) requestReset(ctx context.Context, in *struct{ Body v1.ForgottenPassword }) (*rest.Empty, error) {
	rest.SkipAudit(ctx) // anonymous requests must not fill the audit trail; a new link gets an entry
	return &rest.Empty{}, h.auth.RequestReset(ctx, in.Body.Email)
}

func (h sessionHandlers) showLink(ctx context.Context, in *struct{ Body v1.UseLink }) (*rest.Reply[v1.LinkedPerson], error) {
	rest.SkipAudit(ctx)
	p, err := h.auth.LinkOwner(ctx, in.Body.Secret)
	return &rest.Reply[v1.LinkedPerson]{Body: v1.LinkedPerson{Name: p.Name, Email: p.Email}}, err
}

func (h sessionHandlers) choosePassword(ctx context.Context, in *struct{ Body v1.ChoosePassword }) (*rest.Reply[v1.LinkedPerson], error) {
	p, err := h.auth.ChoosePassword(ctx, in.Body)
	return &rest.Reply[v1.LinkedPerson]{Body: v1.LinkedPerson{Name: p.Name, Email: p.Email}}, err
}

func (h sessionHandlers) showProvider(context.Context, *rest.None) (*rest.Reply[v1.Provider], error) {
	if h.provider == nil {
		return &rest.Reply[v1.Provider]{}, nil
	}
	return &rest.Reply[v1.Provider]{Body: v1.Provider{Name: h.provider.Name}}, nil
}

type redirectReply struct {
	SetCookie string `header:"Set-Cookie"`
	Body      v1.ProviderPage
}

func (h sessionHandlers) startOIDC(ctx context.Context, in *struct{ Body v1.GoToProvider }) (*redirectReply, error) {
	rest.SkipAudit(ctx)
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

func (h sessionHandlers) disconnectIdentity(ctx context.Context, _ *rest.None) (*rest.Empty, error) {
	return &rest.Empty{}, h.auth.DisconnectIdentity(ctx)
}

func (h sessionHandlers) changePassword(ctx context.Context, in *struct{ Body v1.ChangePassword }) (*rest.Empty, error) {
	return &rest.Empty{}, h.auth.ChangePassword(ctx, in.Body)
}

func (h sessionHandlers) newAuthenticator(ctx context.Context, _ *rest.None) (*rest.Reply[v1.AuthenticatorSecret], error) {
	rest.SkipAudit(ctx)
	secret, err := h.auth.NewAuthenticator(ctx)
	return &rest.Reply[v1.AuthenticatorSecret]{Body: secret}, err
}

func (h sessionHandlers) setAuthenticator(ctx context.Context,
	in *struct{ Body v1.SetAuthenticator }) (*rest.Reply[v1.RecoveryCodes], error) {
	codes, err := h.auth.SetAuthenticator(ctx, in.Body)
	return &rest.Reply[v1.RecoveryCodes]{Body: v1.RecoveryCodes{Codes: append([]string{}, codes...)}}, err
}
