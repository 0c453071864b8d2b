package auth

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Timeout bounds the check of a token.
const Timeout = 10 * time.Second

// Authenticate identifies the sender of a request, and makes it the result of CallerOf.
func (s *Service) Authenticate(ctx context.Context, r *http.Request) (Caller, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	caller, err := s.identify(ctx, r)
	if err == nil {
		requestOf(ctx).caller = caller
	}
	return caller, err
}

// identify prefers a token even on an open API, so that its permissions can be tried there.
func (s *Service) identify(ctx context.Context, r *http.Request) (Caller, error) {
	if header := r.Header.Get("Authorization"); header != "" {
		return VerifyToken(ctx, s.cfg.Store, s.now(), bearerSecret(header))
	}
	if cookie, err := r.Cookie(SessionCookie); err == nil && cookie.Value != "" {
		caller, err := s.resumeSession(ctx, r, cookie.Value)
		if !s.cfg.Open || problem.Status(err) != http.StatusUnauthorized {
			return caller, err
		}
	}
	if !s.cfg.Open {
		return Caller{}, problem.New(http.StatusUnauthorized,
			"sign in, or send Authorization: Bearer SECRET; an operator creates tokens with: conclave tokens add")
	}
	if reason := whyNotLocal(r); reason != "" {
		return Caller{}, problem.New(http.StatusUnauthorized,
			"only local processes may omit the token, and %s; send Authorization: Bearer SECRET", reason)
	}
	return Caller{Name: "local", Role: store.TokenOperator}, nil
}

// bearerSecret returns the secret in an Authorization header (RFC 6750). It is empty for other schemes.
func bearerSecret(header string) string {
	scheme, secret, _ := strings.Cut(header, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(secret)
}

// CheckOrigin rejects a cross-site request that may change something (CSRF).
func CheckOrigin(r *http.Request) error {
	if err := new(http.CrossOriginProtection).Check(r); err != nil {
		return problem.New(http.StatusForbidden,
			"cross-origin request from %s rejected; only this node's own pages may make changes with a session",
			problem.Excerpt(r.Header.Get("Origin")))
	}
	return nil
}

// whyNotLocal is empty if a request comes from a process on this machine. A loopback address does not prove that, because any web
// page can make a local browser send requests. Such a request has a foreign Origin or, after DNS rebinding, a foreign Host.
// A proxy on this machine connects from loopback too.
func whyNotLocal(r *http.Request) string {
	if name := forwarded.Header(r.Header); name != "" && !fault.Planted(fault.ForwardedLocal) {
		return "this request has passed a proxy, as its header " + problem.Excerpt(name) + " shows"
	}
	if remote, err := netip.ParseAddrPort(r.RemoteAddr); err != nil || !remote.Addr().Unmap().IsLoopback() {
		return "this request came from " + r.RemoteAddr
	}
	if !isLoopbackHost(r.Host) {
		return "this request was for the host " + problem.Excerpt(r.Host)
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		if u, err := url.Parse(origin); err != nil || u.Host != r.Host {
			return "this request has the origin " + problem.Excerpt(origin)
		}
	}
	return ""
}

func isLoopbackHost(hostport string) bool {
	host, _, err := net.SplitHostPort(hostport)
	if err != nil {
		host = strings.Trim(hostport, "[]")
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}
