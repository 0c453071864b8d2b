package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// This file is an OpenID Connect relying party. It uses the authorization code flow with PKCE.
//
// The browser holds one secret during the flow. The state, the nonce and the PKCE verifier are derived from it, so the server stores
// nothing, and any node can finish a sign-in that another has started.

// providerTimeout bounds each request to the provider.
const providerTimeout = 10 * time.Second

// ProviderConfig identifies a provider, and this portal as its client.
type ProviderConfig struct {
	Issuer           string // the provider's issuer URL
	ClientID, Secret string
	Name             string   // display name
	Scopes           []string // besides openid
	Return           string   // redirect URL
}

// Provider is an OpenID Connect provider.
type Provider struct {
	ProviderConfig
	client *http.Client
	found  atomic.Pointer[oidc.Provider] // nil until discovery succeeds
}

// NewProvider returns a Provider, which need not be reachable yet.
func NewProvider(c ProviderConfig) *Provider {
	return &Provider{ProviderConfig: c, client: &http.Client{Timeout: providerTimeout}}
}

// flow returns the OAuth 2 configuration. Each call runs discovery until that has succeeded once.
func (p *Provider) flow(ctx context.Context) (*oauth2.Config, *oidc.Provider, error) {
	found := p.found.Load()
	if found == nil {
		var err error
		if found, err = oidc.NewProvider(ctx, p.Issuer); err != nil {
			return nil, nil, fmt.Errorf("OpenID Connect discovery: %w", err)
		}
		p.found.Store(found)
	}
	return &oauth2.Config{ClientID: p.ClientID, ClientSecret: p.Secret, Endpoint: found.Endpoint(), RedirectURL: p.Return,
		Scopes: append([]string{oidc.ScopeOpenID}, p.Scopes...)}, found, nil
}

// deriveFromSecret derives a value from a browser's secret without revealing it, as OpenID Connect Core 1.0, section 15.5.2
// recommends for a nonce.
func deriveFromSecret(secret, purpose string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(purpose))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)) // 43 characters, as PKCE requires (RFC 7636, section 4.1)
}

const oidcState, nonce, verifier = "state", "nonce", "verifier"

// Address returns the authorization URL for the browser with this secret.
func (p *Provider) Address(ctx context.Context, secret string) (string, error) {
	flow, _, err := p.flow(oidc.ClientContext(ctx, p.client))
	if err != nil {
		return "", err
	}
	return flow.AuthCodeURL(deriveFromSecret(secret, oidcState), oidc.Nonce(deriveFromSecret(secret, nonce)),
		oauth2.S256ChallengeOption(deriveFromSecret(secret, verifier))), nil
}

// isOwnState reports whether a state parameter belongs to the browser with this secret.
func isOwnState(secret, with string) bool {
	return secret != "" && hmac.Equal([]byte(deriveFromSecret(secret, oidcState)), []byte(with))
}

// Subject redeems an authorization code, and returns the subject who has signed in.
func (p *Provider) Subject(ctx context.Context, secret, code string) (string, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	flow, provider, err := p.flow(ctx)
	if err != nil {
		return "", err
	}
	answer, err := flow.Exchange(ctx, code, oauth2.VerifierOption(deriveFromSecret(secret, verifier)))
	if err != nil {
		return "", fmt.Errorf("exchange the authorization code: %w", err)
	}
	text, _ := answer.Extra("id_token").(string)
	token, err := provider.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, text)
	if err != nil {
		return "", fmt.Errorf("verify the ID token: %w", err)
	}
	if token.Nonce != deriveFromSecret(secret, nonce) {
		return "", errors.New("the ID token belongs to another sign-in request")
	}
	return token.Subject, nil
}
