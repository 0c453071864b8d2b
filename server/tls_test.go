package server

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

// A peer gets the certificate for the name that it asks for, also after that has been renewed.
func TestCertificatesByName(t *testing.T) {
	at := func(name string) string { return filepath.Join(t.TempDir(), name) }
	c := RunConfig()
	first, firstKey, named, namedKey := at("a.crt"), at("a.key"), at("b.crt"), at("b.key")
	selfsigned.Write(t, first, firstKey, time.Now().Add(time.Hour))
	c.SIPTLS.Port, c.SIPTLS.Cert, c.SIPTLS.Key = 5061, first+", "+named, firstKey+","+namedKey
	var s sipTLS
	for _, address := range []string{"192.0.2.1", "192.0.2.2"} {
		_, err := certfile.OpenSelfSigned("SIP", named, namedKey, []string{address}, time.Now())
		if err == nil && s.certificates == nil {
			s, err = c.sipTLS(nil)
		} else if err == nil {
			_, err = s.certificates[1].Reload(time.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]string{"LocalHost": address, "other.example": "127.0.0.1", "": "127.0.0.1"} {
			if got, _ := s.config().Server.GetCertificate(&tls.ClientHelloInfo{ServerName: name}); got.Leaf.IPAddresses[0].String() != want {
				t.Errorf("%q gets that of %v, want %s", name, got.Leaf.IPAddresses, want)
			}
		}
	}
}

func TestWrongSettingsOfEncryption(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*Config){
		"--sip-tls 5061 needs a certificate": func(c *Config) { c.SIPTLS.Port = 5061 },
		"write a port":                       func(c *Config) { c.SIPTLS.Port = 70000 },
		"a key for each certificate":         func(c *Config) { c.SIPTLS.Cert = empty },
		"--sip-tls-cert " + empty:            func(c *Config) { c.SIPTLS.Cert, c.SIPTLS.Key = empty, empty },
		"has no certificate in PEM":          func(c *Config) { c.SIPTLS.CA = empty },
		"--sip-tls-roots " + empty:           func(c *Config) { c.SIPTLS.Roots = empty },
		"write turn:HOST:PORT":               func(c *Config) { c.Calls.TURN = "turn://turn.example" },
		"--turn-secret-file":                 func(c *Config) { c.Calls.TURN, c.Calls.TURNSecretFile = "turns:turn.example:443", empty },
	} {
		c := RunConfig()
		c.SIP = "127.0.0.1:5060"
		change(&c)
		if _, err := c.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
