package auth

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// Package apitest tests sign-in, links and OpenID Connect over HTTP, with a real store.

// An open API admits local processes, but not web pages in a local browser.
func TestOpenOnLoopbackOnly(t *testing.T) {
	service := New(Config{Open: true, Clock: clockwork.NewFakeClock()})
	for name, c := range map[string]struct {
		remote, host, header string
		admitted             bool
	}{
		"local process":     {"127.0.0.1:4711", "127.0.0.1:8080", "", true},
		"by name":           {"[::1]:4711", "localhost:8080", "", true},
		"IPv4-mapped":       {"[::ffff:127.0.0.1]:4711", "[::1]:8080", "", true},
		"same origin":       {"127.0.0.1:4711", "127.0.0.1:8080", "Origin: http://127.0.0.1:8080", true},
		"another machine":   {"192.0.2.1:4711", "127.0.0.1:8080", "", false},
		"DNS rebinding":     {"127.0.0.1:4711", "evil.example:8080", "", false},
		"similar host name": {"127.0.0.1:4711", "localhost.evil.example", "", false},
		"foreign origin":    {"127.0.0.1:4711", "127.0.0.1:8080", "Origin: https://evil.example", false},
		"forwarded":         {"127.0.0.1:4711", "127.0.0.1:8080", "X-Forwarded-For: 127.0.0.1", false},
		"through a proxy":   {"127.0.0.1:4711", "127.0.0.1:8080", "Via: 1.1 proxy", false},
		"opaque origin":     {"127.0.0.1:4711", "127.0.0.1:8080", "Origin: null", false},
	} {
		r := httptest.NewRequest(http.MethodGet, "/api/v1/rooms", nil)
		r.RemoteAddr, r.Host = c.remote, c.host
		if name, value, has := strings.Cut(c.header, ": "); has {
			r.Header.Set(name, value)
		}
		ctx, _ := NewContext(t.Context(), r)
		_, err := service.Authenticate(ctx, r)
		role := CallerOf(ctx).Role
		if (role == store.TokenOperator) != c.admitted || (problem.Status(err) == http.StatusUnauthorized) == c.admitted {
			t.Errorf("%s: role %q, error %v", name, role, err)
		}
	}
}

type tokenFunc func(hash string) (store.APIToken, error)

func (f tokenFunc) TokenByHash(_ context.Context, hash string) (store.APIToken, error) {
	return f(hash)
}

func TestVerifyToken(t *testing.T) {
	now, secret := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC), NewSecret()
	for name, c := range map[string]struct {
		token     store.APIToken
		presented string
		valid     bool
	}{
		"operator":                {store.APIToken{Role: store.TokenOperator}, secret, true},
		"customer":                {store.APIToken{Role: store.TokenCustomer, CustomerID: "c", ExpiresAt: now.Add(time.Second)}, secret, true},
		"expired":                 {store.APIToken{Role: store.TokenOperator, ExpiresAt: now}, secret, false},
		"customer role, no scope": {store.APIToken{Role: store.TokenCustomer}, secret, false},
		"another secret":          {store.APIToken{Role: store.TokenOperator}, NewSecret(), false},
		"stored hash":             {store.APIToken{Role: store.TokenOperator}, HashToken(secret), false},
	} {
		caller, err := VerifyToken(t.Context(), tokenFunc(func(hash string) (store.APIToken, error) {
			if hash != HashToken(secret) {
				return store.APIToken{}, store.ErrNotFound
			}
			return c.token, nil
		}), now, c.presented)
		if c.valid && (err != nil || caller.Role != c.token.Role || caller.Scope.CustomerID != c.token.CustomerID) ||
			!c.valid && problem.Status(err) != http.StatusUnauthorized {
			t.Errorf("%s: %+v, %v", name, caller, err)
		}
	}

	// A client must not take an outage for a revoked token.
	outage := errors.New("database unavailable")
	failing := tokenFunc(func(string) (store.APIToken, error) { return store.APIToken{}, outage })
	if _, err := VerifyToken(t.Context(), failing, now, secret); err != outage {
		t.Errorf("during an outage: %v", err)
	}
}

func TestUnauthenticatedCallerHasNoAccess(t *testing.T) {
	caller := CallerOf(t.Context())
	if Reader.Allows(caller.Role) || caller.Scope == (store.Scope{}) {
		t.Errorf("%+v", caller)
	}
}

// The previous release checks a secret with wellFormed before it reads the token, whose row looks to it like a read-only token's.
func TestLimitedTokensAreNeverReadAsWiderOnes(t *testing.T) {
	for _, token := range []store.APIToken{
		{Role: store.TokenAccount, CustomerID: "c", AccountID: "a"},
		{Role: store.TokenReseller, Customers: store.NewCustomerSet("c", "d")},
	} {
		secret := NewTokenSecret(token.Role)
		verify := func(row store.APIToken) (Caller, error) {
			return VerifyToken(t.Context(), tokenFunc(func(string) (store.APIToken, error) { return row, nil }), time.Time{}, secret)
		}
		if wellFormed(secret) {
			t.Errorf("the previous release would look up %s", secret)
		}
		if caller, err := verify(token); err != nil || caller.Scope != token.Scope() {
			t.Errorf("%s: %+v, %v", token.Role, caller, err)
		}
		if caller, err := verify(store.APIToken{Role: store.TokenReadOnly, CustomerID: "c"}); problem.Status(err) != http.StatusUnauthorized {
			t.Errorf("%s, from a replica that the previous release has written: %+v, %v", token.Role, caller, err)
		}
	}
}
