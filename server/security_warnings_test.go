package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

// expose returns a configuration's exposures.
func expose(change func(*Config)) string {
	c := RunConfig()
	c.SIP = "127.0.0.1:5060"
	change(&c)
	return fmt.Sprint(c.Exposures())
}

// Exactly the audio, data and services open to outsiders are reported.
func TestExposures(t *testing.T) {
	const none = "[]"
	for _, c := range []struct {
		name, want string
		change     func(*Config)
	}{
		{"as it comes", none, func(*Config) {}},
		{"plain HTTP at a public address", "203.0.113.5:8080 by plain HTTP", func(c *Config) { c.Web.HTTP = "203.0.113.5:8080" }},
		{"the same by IPv6", "[2001:db8::5]:8080 by plain HTTP", func(c *Config) { c.Web.HTTP = "[2001:db8::5]:8080" }},
		{"HTTPS there", none, func(c *Config) { c.Web.HTTP, c.Web.Certificate.TLSCert = "203.0.113.5:8080", "tls.crt" }},
		{"plain HTTP at a private one", none, func(c *Config) { c.Web.HTTP = "10.1.2.3:8080" }},
		{"a node alone at a public address", none, func(c *Config) { c.SIP = "203.0.113.5:5060" }},
		{"nodes at public addresses", none, func(c *Config) { c.SIP, c.ClusterDir = "203.0.113.5:5060", "m1" }},
		{"a database elsewhere without TLS", "not encrypted", func(c *Config) { c.Storage.Store = "postgresql://u@db.example/d?sslmode=disable" }},
		{"a database elsewhere without sslmode", "has no sslmode", func(c *Config) { c.Storage.Store = "postgresql://conclave@db.example/conclave" }},
		{"the same with it", none, func(c *Config) { c.Storage.Store = "postgresql://conclave@db.example/conclave?sslmode=verify-full" }},
		{"a database here", none, func(c *Config) { c.Storage.Store = "postgresql://conclave@127.0.0.1/conclave" }},
	} {
		if got := expose(c.change); c.want == none && got != none || !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %q", c.name, got, c.want)
		}
	}
}

// Secret files that others can read are reported, but are not fatal.
func TestSecretsThatOthersMayRead(t *testing.T) {
	name := filepath.Join(t.TempDir(), "node.yaml")
	const url = "postgresql://conclave:secret@127.0.0.1/conclave"
	if err := os.WriteFile(name, []byte("store: "+url+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for key, change := range map[string]func(*Config){
		"--store-file":         func(c *Config) { c.Storage.StoreFile = name },
		"--radius-secret-file": func(c *Config) { c.Billing.RadiusSecretFile = name },
		"--hep-key-file":       func(c *Config) { c.Observers.HEPKeyFile = name },
		"--tls-key":            func(c *Config) { c.Web.Certificate.TLSKey = name },
		"--config":             func(c *Config) { c.File, c.Storage.Store = name, url },
	} {
		for mode, open := range map[os.FileMode]bool{0o600: false, 0o640: false, 0o644: true, 0o604: true} {
			if err := os.Chmod(name, mode); err != nil {
				t.Fatal(err)
			}
			if got := expose(change); strings.Contains(got, key+" "+name) != open {
				t.Errorf("%s with mode %04o: %s", key, mode, got)
			}
		}
	}
	if got := expose(func(c *Config) { c.File, c.Storage.Store = name, "postgresql://conclave@127.0.0.1/conclave" }); got != "[]" {
		t.Errorf("a configuration without a secret: %s", got)
	}
}

// The demo user is reported in production, but not in development.
func TestDemoUserIsNoSecret(t *testing.T) {
	dir := t.TempDir()
	for _, demo := range []bool{true, false} {
		c := labConfig(t)
		c.DataDir, c.Seed = dir, demo
		var log strings.Builder
		n, err := New(t.Context(), c, clockwork.NewRealClock(), hclog.New(&hclog.LoggerOptions{Output: &log}))
		if err != nil {
			t.Fatal(err)
		}
		n.close()
		if told := strings.Contains(log.String(), "call as alice"); told == demo {
			t.Errorf("demo %v: %s", demo, &log)
		}
	}
}
