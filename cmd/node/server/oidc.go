package server

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"strings"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth/openid"
)

// provider is the OpenID Connect provider that people sign in by; nil: there is none. It need not answer yet.
func (c Config) provider() (*openid.Provider, error) {
	if c.OIDCIssuer+c.OIDCClientID+c.OIDCClientSecretFile+c.OIDCName+c.OIDCScopes == "" {
		return nil, nil
	}
	for _, needed := range []struct{ flag, value, what string }{
		{"--oidc-issuer", c.OIDCIssuer, "the provider's issuer URL"},
		{"--oidc-client-id", c.OIDCClientID, "the portal's client ID at the provider"},
		{"--oidc-client-secret-file", c.OIDCClientSecretFile, "a file with the portal's client secret"},
		{"--portal-url", c.PortalURL, "the portal's public URL, which the provider redirects to"},
	} {
		if needed.value == "" {
			return nil, fmt.Errorf("%s is missing for signing in by an OpenID Connect provider: name %s", needed.flag, needed.what)
		}
	}
	u, err := url.Parse(c.OIDCIssuer)
	if err != nil || u.Host == "" || u.RawQuery+u.Fragment != "" ||
		u.Scheme != "https" && (u.Scheme != "http" || !onThisMachine(u.Hostname())) {
		return nil, fmt.Errorf("--oidc-issuer %q: write an address such as https://login.example.com; "+
			"plain HTTP is allowed only for a provider on this machine", c.OIDCIssuer)
	}
	secret, err := os.ReadFile(c.OIDCClientSecretFile)
	if err != nil {
		return nil, fmt.Errorf("--oidc-client-secret-file: %w", err)
	}
	return openid.New(openid.Config{Issuer: c.OIDCIssuer, ClientID: c.OIDCClientID, Secret: strings.TrimSpace(string(secret)),
		Name: cmp.Or(c.OIDCName, u.Hostname()), Scopes: strings.Fields(c.OIDCScopes), Return: api.ReturnURL(c.PortalURL)}), nil
}

func onThisMachine(host string) bool {
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.IsLoopback()
}
