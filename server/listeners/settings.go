package listeners

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/acmecert"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/server/devmode"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	HTTP, Monitoring, Profiling string // HOST:PORT; only the first is required
	Certificate                 CertificateSource
	TrustedProxies              string
	OpenHTTP                    bool // see TrustsLoopback
	PortalURL                   string
	OIDC                        OIDC

	SocketHeartbeat, SocketTimeout time.Duration // see controlsocket.Config

	ChatFiles ChatFiles
}

// OIDC names the OpenID Connect provider for sign-in, if there is one.
type OIDC struct{ Issuer, ClientID, ClientSecretFile, Name, Scopes string }

// Checked are settings that Check has read.
type Checked struct {
	Settings
	HTTPS    *certfile.Certificate // nil: plain HTTP
	Proxies  forwarded.Proxies
	Provider *auth.Provider // nil: there is none

	SelfSignedFile string // empty unless the certificate is self-signed
	domain         acmecert.Domain
}

// Check validates the settings, and reads their files.
func (c Settings) Check(dataDir string) (s Checked, err error) {
	s.Settings = c
	if _, err = flagvalue.HostPort("--http", c.HTTP); err != nil {
		return s, err
	}
	if err = s.readCertificate(dataDir); err != nil {
		return s, err
	}
	if s.Proxies, err = forwarded.ParseProxies(c.TrustedProxies); err != nil {
		return s, fmt.Errorf("--trusted-proxies %w", err)
	}
	if c.SocketHeartbeat < time.Second || c.SocketTimeout < 2*c.SocketHeartbeat {
		return s, fmt.Errorf("--socket-heartbeat %s and --socket-timeout %s: write a heartbeat of at least 1s, and a timeout of at least "+
			"twice that", c.SocketHeartbeat, c.SocketTimeout)
	}
	if err := c.ChatFiles.check(); err != nil {
		return s, err
	}
	for flag, value := range map[string]string{"--monitoring": c.Monitoring, "--profiling": c.Profiling} {
		if value == "" {
			continue
		}
		if _, err = flagvalue.HostPort(flag, value); err != nil {
			return s, err
		}
	}
	if c.PortalURL != "" {
		if u, err := url.Parse(c.PortalURL); err != nil || u.Scheme != "https" && u.Scheme != "http" ||
			u.Host == "" || u.RawQuery+u.Fragment != "" {
			return s, fmt.Errorf("--portal-url %q: write an address such as https://conferences.example.com", c.PortalURL)
		}
	}
	s.Provider, err = c.provider()
	return s, err
}

// TrustsLoopback reports whether local processes need no token.
func (c Settings) TrustsLoopback() bool {
	return c.OpenHTTP && !c.Certificate.Managed() && devmode.Open(c.PortalURL, c.TrustedProxies != "")
}

// provider returns the OpenID Connect provider for sign-in, or nil. It need not be reachable yet.
func (c Settings) provider() (*auth.Provider, error) {
	if c.OIDC == (OIDC{}) {
		return nil, nil
	}
	for _, needed := range []struct{ flag, value, what string }{
		{"--oidc-issuer", c.OIDC.Issuer, "the provider's issuer URL"},
		{"--oidc-client-id", c.OIDC.ClientID, "the portal's client ID at the provider"},
		{"--oidc-client-secret-file", c.OIDC.ClientSecretFile, "a file with the portal's client secret"},
		{"--portal-url", c.PortalURL, "the portal's public URL, which the provider redirects to"},
	} {
		if needed.value == "" {
			return nil, fmt.Errorf("%s is missing for signing in by an OpenID Connect provider: name %s", needed.flag, needed.what)
		}
	}
	u, err := url.Parse(c.OIDC.Issuer)
	if err != nil || u.Host == "" || u.RawQuery+u.Fragment != "" ||
		u.Scheme != "https" && (u.Scheme != "http" || !onThisMachine(u.Hostname())) {
		return nil, fmt.Errorf("--oidc-issuer %q: write an address such as https://login.example.com; "+
			"plain HTTP is allowed only for a provider on this machine", c.OIDC.Issuer)
	}
	secret, err := flagvalue.Secret(c.OIDC.ClientSecretFile)
	if err != nil {
		return nil, fmt.Errorf("--oidc-client-secret-file: %w", err)
	}
	return auth.NewProvider(auth.ProviderConfig{Issuer: c.OIDC.Issuer, ClientID: c.OIDC.ClientID, Secret: secret,
		Name: cmp.Or(c.OIDC.Name, u.Hostname()), Scopes: strings.Fields(c.OIDC.Scopes), Return: auth.ReturnURL(c.PortalURL)}), nil
}

func onThisMachine(host string) bool {
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.IsLoopback()
}
