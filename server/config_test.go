package server

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

// provided changes a config that has all that a provider needs.
func provided(change func(*Config)) func(*Config) {
	return func(c *Config) {
		c.Web.OIDC.Issuer, c.Web.OIDC.ClientID, c.Web.OIDC.ClientSecretFile, c.Web.PortalURL =
			"https://login.example.com", "conclave", "config.go", "https://conferences.example.com"
		change(c)
	}
}

// Every config error names the key, the value and the fix.
func TestConfigErrorsNameFlagValueAndFix(t *testing.T) {
	for _, c := range []struct {
		change func(*Config)
		want   []string
	}{
		{func(c *Config) { c.SIP = "5060" }, []string{"--sip", `"5060"`, "HOST:PORT"}},
		{func(c *Config) { c.SIP = "127.0.0.1:99999" }, []string{"--sip", "99999", "0 to 65535"}},
		{func(c *Config) { c.SIP = ":5060" }, []string{"--sip", "the host is missing"}},
		{func(c *Config) { c.SIP = "0.0.0.0:5060" }, []string{"--sip", "0.0.0.0", "192.0.2.10"}},
		{func(c *Config) { c.SIP = "127.0.0.1:5060,127.0.0.2:5060" }, []string{"--sip", "two addresses of one family", "[2001:db8::10]:5060"}},
		{func(c *Config) { c.SIP = "127.0.0.1:5060," }, []string{"--sip", "HOST:PORT"}},
		{func(c *Config) { c.Public = "sip.example" }, []string{"--public", `"sip.example"`, "203.0.113.10"}},
		{func(c *Config) { c.Public = "10.0.0.5" }, []string{"--public", "10.0.0.5 is in a private network"}},
		{func(c *Config) { c.Public = "203.0.113.1,203.0.113.2" }, []string{"--public", "two addresses are of one family"}},
		{func(c *Config) { c.SIP, c.Public = "127.0.0.1:5060", "2001:db8::1" }, []string{"--public", "--sip has no address of the family"}},
		{func(c *Config) { c.Calls.CustomerSIPUsers = 1001 }, []string{"--customer-sip-users", "0 to 1000"}},
		{func(c *Config) { c.Calls.PhoneServer = "sip:example.com" }, []string{"--phone-server", "HOST:PORT"}},
		{func(c *Config) { c.Web.HTTP = "localhost" }, []string{"--http", "localhost", "HOST:PORT"}},
		{func(c *Config) { c.Web.Certificate.TLSCert = "tls.crt" }, []string{"--tls-cert", "--tls-key", "needs both"}},
		{func(c *Config) { c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey = "/nowhere/tls.crt", "tls.key" },
			[]string{"--tls-cert", "/nowhere/tls.crt", "PEM"}},
		{func(c *Config) { c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey = "config.go", "config.go" },
			[]string{"--tls-cert config.go", "PEM data"}},
		{func(c *Config) { c.Media.RTP = "20000" }, []string{"--rtp", "20000", "FROM-TO"}},
		{func(c *Config) { c.Media.RTP = "30000-20000" }, []string{"--rtp", "the lower"}},
		{func(c *Config) { c.Media.RTP = "80-90" }, []string{"--rtp", "1024"}},
		{func(c *Config) { c.SIP = "" }, []string{"--sip", "missing", "192.0.2.10:5060"}},
		{func(c *Config) { c.Node = "" }, []string{"--node", "name"}},
		{func(c *Config) { c.Calls.MaxCalls = -1 }, []string{"--max-calls", "-1", "below 0"}},
		{func(c *Config) { c.Storage.Store, c.Storage.StoreFile = "a", "b" }, []string{"--store", "--store-file", "one of them"}},
		{func(c *Config) { c.Storage.StoreFile = "/nowhere/at all" }, []string{"--store-file", "/nowhere/at all"}},
		{func(c *Config) { c.Storage.Timeout = time.Minute }, []string{"--store-timeout", "1m0s", "5s"}},
		{func(c *Config) { c.Storage.OfflineCredit = "much" }, []string{"--offline-credit", `"much"`, "20.00"}},
		{func(c *Config) { c.Storage.OfflineCredit = "-1" }, []string{"--offline-credit", `"-1"`, "0 or more"}},
		{func(c *Config) { c.Storage.CopyMaxAge = -1 }, []string{"--copy-max-age", "0 (any age)"}},
		{func(c *Config) { c.Storage.JournalSize = 1 }, []string{"--journal-size", "1", "MiB"}},
		{func(c *Config) { c.Media.SendBatching = "on" }, []string{"--send-batching", `"on"`, "write auto", "or off"}},
		{func(c *Config) { c.Media.ForwardMedia = "both" }, []string{"--forward-media", `"both"`, "leave it out"}},
		{func(c *Config) { c.Calls.Digest = "SHA-1" }, []string{"--digest", `"SHA-1"`, "MD5, SHA-256 or SHA-256,MD5"}},
		{func(c *Config) { c.Web.OIDC.Issuer = "https://login.example.com" }, []string{"--oidc-client-id", "missing"}},
		{func(c *Config) { c.Web.OIDC.Name = "Acme" }, []string{"--oidc-issuer", "missing"}},
		{provided(func(c *Config) { c.Web.OIDC.ClientSecretFile = "" }), []string{"--oidc-client-secret-file", "missing"}},
		{func(c *Config) { c.Web.TrustedProxies = "proxy.example" }, []string{"--trusted-proxies", "proxy.example", "10.0.1.0/24"}},
		{provided(func(c *Config) { c.Web.PortalURL = "" }), []string{"--portal-url", "missing"}},
		{provided(func(c *Config) { c.Web.OIDC.Issuer = "http://login.example.com" }),
			[]string{"--oidc-issuer", `"http://login.example.com"`, "https"}},
		{provided(func(c *Config) { c.Web.OIDC.Issuer = "login.example.com" }), []string{"--oidc-issuer", "such as https://"}},
		{provided(func(c *Config) { c.Web.OIDC.ClientSecretFile = "/nowhere/secret" }),
			[]string{"--oidc-client-secret-file", "/nowhere/secret"}},
		{func(c *Config) { c.Billing.Heartbeat = 1 }, []string{"heartbeat", "100ms"}},
	} {
		config := DevConfig()
		c.change(&config)
		_, err := config.check()
		if err == nil {
			t.Errorf("%+v was accepted", config)
			continue
		}
		for _, part := range c.want {
			if !strings.Contains(err.Error(), part) {
				t.Errorf("%q does not say %q", err, part)
			}
		}
	}
	if s, err := DevConfig().check(); err != nil || s.rtpFirst != 20000 || s.rtpLast != 29999 || s.sip[0] != netip.MustParseAddrPort("127.0.0.1:5060") {
		t.Errorf("the defaults: %+v, %v", s, err)
	}
}
