package auth

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// The portal calls the API before it sends the browser to the OpenID Connect provider, and again when the browser is back.
// So both steps are ordinary API requests.

const (
	// flowCookie connects the two steps. Its value is the flow's secret, a dot, and the secret of a link if there is one.
	flowCookie  = "conclave-errand"
	flowTimeout = 10 * time.Minute
)

// ReturnURL returns the OpenID Connect redirect URI for the portal's public address.
func ReturnURL(portal string) string {
	if portal == "" {
		return ""
	}
	return strings.TrimSuffix(portal, "/") + portalPath
}

// Redirect sends a browser to the provider.
type Redirect struct {
	URL       string
	SetCookie string
}

// StartOIDC begins a sign-in at the provider. With the secret of a link, the identity is then connected to the link's owner.
func (s *Service) StartOIDC(ctx context.Context, link string) (Redirect, error) {
	if link != "" {
		p, err := s.LinkOwner(ctx, link)
		if err != nil {
			return Redirect{}, err
		}
		if p.Authenticator != "" {
			return Redirect{}, secondFactorRequired()
		}
	}
	return s.redirect(ctx, link)
}

// secondFactorRequired is the error that keeps a link from bypassing a person's second factor.
func secondFactorRequired() error {
	return problem.New(http.StatusForbidden,
		"you use two-factor authentication; sign in with your password first, then connect the provider under My account")
}

// ConnectIdentity begins a sign-in at the provider, whose identity is then connected to the signed-in person.
func (s *Service) ConnectIdentity(ctx context.Context, password string) (Redirect, error) {
	p, err := s.reauthenticate(ctx, password)
	if err != nil {
		return Redirect{}, err
	}
	link, _, err := s.newLink(ctx, store.Scope{}, p.ID, flowTimeout)
	if err != nil {
		return Redirect{}, err
	}
	return s.redirect(ctx, link)
}

func (s *Service) redirect(ctx context.Context, link string) (Redirect, error) {
	provider, portal, req := s.cfg.Provider, s.cfg.PortalURL, requestOf(ctx)
	if provider == nil {
		return Redirect{}, problem.New(http.StatusConflict, "no OpenID Connect provider is configured; set oidc-issuer")
	}
	if req.origin != "" && req.origin != portal && !strings.HasPrefix(portal, req.origin+"/") { // the cookie would not come back
		return Redirect{}, problem.New(http.StatusConflict,
			"%s redirects back to %s; open the portal at that address and try again", provider.Name, portal+portalPath)
	}
	secret := NewSecret()
	address, err := provider.Address(ctx, secret)
	if err != nil {
		return Redirect{}, s.providerFailed(err)
	}
	c := http.Cookie{Name: flowCookie, Value: secret + "." + link, Path: cookiePath + "/session/provider",
		MaxAge: int(flowTimeout.Seconds()), Secure: req.https, HttpOnly: true, SameSite: http.SameSiteStrictMode}
	return Redirect{URL: address, SetCookie: c.String()}, nil
}

func (s *Service) providerFailed(err error) error {
	s.cfg.Logger.Error("OpenID Connect sign-in failed", "error", err)
	return refusal.Mark(problem.New(http.StatusBadGateway, "sign-in with %s failed; try again later", s.cfg.Provider.Name),
		"", "provider-failed", "provider", s.cfg.Provider.Name)
}

// FinishOIDC verifies the provider's response, starts a session and returns its Set-Cookie header. flow and session are the values
// of the cookie that the Redirect has set and of the session cookie.
func (s *Service) FinishOIDC(ctx context.Context, response v1.ProviderAnswer, flow, session string) (setCookie string, err error) {
	provider := s.cfg.Provider
	secret, link, _ := strings.Cut(flow, ".")
	switch {
	case provider == nil || !isOwnState(secret, response.State):
		return "", refusal.Mark(problem.New(http.StatusForbidden,
			"this sign-in was started in another browser or more than 10 minutes ago; start again"),
			"", "sign-in-expired")
	case response.Error == "access_denied":
		return "", refusal.Mark(problem.New(http.StatusForbidden, "sign-in with %s was denied or cancelled", provider.Name),
			"", "provider-denied", "provider", provider.Name)
	case response.Error != "":
		return "", s.providerFailed(errors.New("the provider returned the error " + response.Error))
	}
	subject, err := provider.Subject(ctx, secret, response.Code)
	if err != nil {
		return "", s.providerFailed(err)
	}
	identity := store.Identity{Issuer: provider.Issuer, Subject: subject}
	var p store.Person
	if link != "" {
		p, err = s.connect(ctx, identity, link, session)
	} else if p, err = s.cfg.Store.PersonByIdentity(ctx, identity); errors.Is(err, store.ErrNotFound) {
		err = refusal.Mark(problem.New(http.StatusForbidden, "your %s account is not connected to this portal; ask for an invitation. "+
			"If you have a password, sign in with it and connect %[1]s under My account", provider.Name),
			"", "provider-unknown", "provider", provider.Name)
	}
	if err != nil {
		return "", err
	}
	return s.startSession(ctx, p)
}

// connect gives an identity to a link's owner. An owner who has a second factor must be signed in already.
func (s *Service) connect(ctx context.Context, identity store.Identity, link, session string) (store.Person, error) {
	p, err := s.LinkOwner(ctx, link)
	if err != nil {
		return p, err
	}
	if p.Authenticator != "" {
		if signedIn, err := VerifyToken(ctx, s.cfg.Store, s.now(), session); err != nil || signedIn.Person != p.ID {
			return p, secondFactorRequired()
		}
	}
	p, err = s.consumeLink(ctx, p, link, func(p *store.Person) { p.Identity = identity })
	if errors.Is(err, store.ErrConflict) {
		err = refusal.Mark(problem.New(http.StatusConflict,
			"this %s account is connected to another user; choose a different one", s.cfg.Provider.Name),
			"", "provider-taken", "provider", s.cfg.Provider.Name)
	}
	return p, err
}

// DisconnectIdentity removes the identity of the signed-in person, who must have a password.
func (s *Service) DisconnectIdentity(ctx context.Context) error {
	p, err := s.signedIn(ctx)
	if err != nil {
		return err
	}
	_, err = s.cfg.Store.EditPerson(ctx, store.Scope{}, p.ID, func(p *store.Person) error {
		if p.Password == "" {
			return problem.New(http.StatusConflict, "you have no password and would be locked out; request a password link first")
		}
		p.Identity = store.Identity{}
		return nil
	}, CallerOf(ctx).Session)
	return err
}
