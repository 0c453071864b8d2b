package auth

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

const (
	// SessionCookie is the name of the cookie that holds a session's secret.
	SessionCookie = "conclave-session"
	// SessionIdleTimeout ends a session that is not used.
	SessionIdleTimeout = 12 * time.Hour
	// SessionLifetime ends any session.
	SessionLifetime = 7 * 24 * time.Hour

	// renewInterval bounds how often the use of a session is written to the store.
	renewInterval = 10 * time.Minute
	// cookiePath is the prefix of the API's paths.
	cookiePath = "/api/v1"
)

// startSession creates a session for an authenticated person, who becomes the caller. It returns the Set-Cookie header.
func (s *Service) startSession(ctx context.Context, p store.Person) (setCookie string, err error) {
	req, secret, now := requestOf(ctx), NewTokenSecret(p.Role), s.now()
	t := store.APIToken{ID: store.NewTokenID(), Name: p.Name, Hash: HashToken(secret), Role: p.Role, CustomerID: p.CustomerID,
		CreatedAt: now, ExpiresAt: sessionExpiry(now, now), PersonID: p.ID, UserKey: p.UserKey,
		Device: strings.TrimSpace(req.userAgent + " " + req.address.String())}
	req.caller = ownerOf(t, secret)
	if err := s.cfg.Store.BeginSession(ctx, p, t); errors.Is(err, store.ErrVersion) || errors.Is(err, store.ErrNotFound) {
		return "", problem.New(http.StatusUnauthorized, "your credentials have just changed; sign in again")
	} else if err != nil {
		return "", err
	}
	return req.sessionCookie(secret), nil
}

// resumeSession authenticates a request by its session cookie, and extends the session.
func (s *Service) resumeSession(ctx context.Context, r *http.Request, secret string) (Caller, error) {
	if err := CheckOrigin(r); err != nil {
		return Caller{}, err
	}
	if strings.HasPrefix(secret, userPrefix) {
		return s.cfg.SIPUsers.resume(ctx, secret, s.now())
	}
	caller, err := VerifyToken(ctx, s.cfg.Store, s.now(), secret)
	if problem.Status(err) != 0 || err == nil && caller.Session == "" {
		return Caller{}, sessionEnded()
	}
	if err != nil {
		return Caller{}, err
	}
	if until := sessionExpiry(caller.Since, s.now()); until.Sub(caller.Until) >= renewInterval {
		renew := func(ctx context.Context) error { return s.cfg.Store.RenewSession(ctx, caller.Session, until) }
		if s.cfg.Query(ctx, renew) == nil {
			caller.Until = until
		}
	}
	return caller, nil
}

func sessionEnded() error {
	return problem.New(http.StatusUnauthorized, "the session has ended; sign in again")
}

// SignOut ends the caller's session, if it has one. It returns the Set-Cookie header that deletes the cookie.
func (s *Service) SignOut(ctx context.Context) (setCookie string, err error) {
	switch caller := CallerOf(ctx); {
	case caller.Role == RoleUser:
		err = s.cfg.SIPUsers.SignOuts.Add(string(caller.Token), caller.WebSession())
	case caller.Session != "":
		err = s.cfg.Query(ctx, func(ctx context.Context) error { return s.cfg.Store.EndSession(ctx, caller.Person, caller.Session) })
	}
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return "", err
	}
	return requestOf(ctx).sessionCookie(""), nil
}

// sessionExpiry returns when a session expires unless it is used again.
func sessionExpiry(started, lastUsed time.Time) time.Time {
	idle, limit := lastUsed.Add(SessionIdleTimeout).Truncate(time.Second), started.Add(SessionLifetime).Truncate(time.Second)
	if limit.Before(idle) {
		return limit
	}
	return idle
}

// sessionCookie returns the Set-Cookie header for a session. An empty secret deletes the cookie.
func (r *request) sessionCookie(secret string) string {
	c := http.Cookie{Name: SessionCookie, Value: secret, Path: cookiePath, MaxAge: int(SessionLifetime.Seconds()),
		Secure: r.https, HttpOnly: true, SameSite: http.SameSiteStrictMode}
	if secret == "" {
		c.MaxAge = -1
	} else if r.temporary {
		c.MaxAge = 0
	}
	return c.String()
}
