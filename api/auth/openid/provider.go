package openid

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

// patience is how long the provider has for each answer.
const patience = 10 * time.Second

// Config names a provider, and what this portal is to it.
type Config struct {
	Issuer           string // URL, as the provider calls itself
	ClientID, Secret string
	Name             string   // as people know the provider
	Scopes           []string // besides openid
	Return           string   // URL where browsers come back to
}

// Provider is one that people sign in by.
type Provider struct {
	Config
	client *http.Client
	found  atomic.Pointer[oidc.Provider] // nil until it has told where its pages are
}

// New takes a provider, which need not answer yet.
func New(c Config) *Provider {
	return &Provider{Config: c, client: &http.Client{Timeout: patience}}
}

// flow is how the provider is asked. It is looked for until it has answered once.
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

// derived is one of the values that follow from a browser's secret, and do not tell it. A nonce is to be made like this
// (OpenID Connect Core 1.0, section 15.5.2).
func derived(secret, purpose string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(purpose))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)) // 43 letters, as many as PKCE wants (RFC 7636, section 4.1)
}

const state, nonce, verifier = "state", "nonce", "verifier"

// Address is where a browser that keeps this secret is to go.
func (p *Provider) Address(ctx context.Context, secret string) (string, error) {
	flow, _, err := p.flow(oidc.ClientContext(ctx, p.client))
	if err != nil {
		return "", err
	}
	return flow.AuthCodeURL(derived(secret, state), oidc.Nonce(derived(secret, nonce)),
		oauth2.S256ChallengeOption(derived(secret, verifier))), nil
}

// Sent says whether a browser that keeps this secret was sent to the provider with that state.
func Sent(secret, with string) bool {
	return secret != "" && hmac.Equal([]byte(derived(secret, state)), []byte(with))
}

// Subject is who has signed in at the provider, which has given the browser a code for that.
func (p *Provider) Subject(ctx context.Context, secret, code string) (string, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	flow, provider, err := p.flow(ctx)
	if err != nil {
		return "", err
	}
	answer, err := flow.Exchange(ctx, code, oauth2.VerifierOption(derived(secret, verifier)))
	if err != nil {
		return "", fmt.Errorf("exchange the authorization code: %w", err)
	}
	text, _ := answer.Extra("id_token").(string)
	token, err := provider.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, text)
	if err != nil {
		return "", fmt.Errorf("verify the ID token: %w", err)
	}
	if token.Nonce != derived(secret, nonce) {
		return "", errors.New("the ID token belongs to another sign-in request")
	}
	return token.Subject, nil
}
