package doctor

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

// config returns a node's configuration with free ports.
func config(t *testing.T) server.Config {
	c, port := server.RunConfig(), loopback.Ports(t, 12)
	c.DataDir, c.SIP, c.Web.HTTP, c.Media.RTP = t.TempDir(), loopback.Address(port), loopback.Address(port+1), fmt.Sprintf("%d-%d", port+2, port+11)
	return c
}

// expect requires a finding of a check and level that contains all parts.
func expect(t *testing.T, findings []Finding, check string, level Level, parts ...string) {
	t.Helper()
next:
	for _, f := range findings {
		for _, part := range parts {
			if !strings.Contains(f.Found+" "+f.Fix, part) {
				continue next
			}
		}
		if f.Check == check && f.Level == level {
			return
		}
	}
	t.Errorf("no %s of %s that says %q among:\n%+v", level, check, parts, findings)
}

// A machine that can run a node has no errors. Each obstacle is named, with its fix.
func TestAlone(t *testing.T) {
	c := config(t)
	findings := Examine(t.Context(), c)
	if Errors(findings) != 0 {
		t.Errorf("%+v", findings)
	}
	expect(t, findings, "ports", OK, "--sip", "are free")
	expect(t, findings, "ports", OK, "10 RTP ports are free")
	expect(t, findings, "video", Warning, "only 10 ports")
	expect(t, findings, "data", OK, "fsync")
	expect(t, findings, "codecs", OK, "PCMU")
	expect(t, findings, "setup", Warning, "All incoming calls are refused", "conclave rules add")
	if files, _ := filepath.Glob(filepath.Join(c.DataDir, "*.db*")); len(files) > 0 {
		t.Errorf("the doctor has created %v", files)
	}

	taken, err := net.Listen("tcp", c.SIP)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	expect(t, Examine(t.Context(), c), "ports", Error, "--sip tcp", "ss -lnp")

	c.Calls.Prompts = t.TempDir()
	expect(t, Examine(t.Context(), c), "prompts", OK, c.Calls.Prompts)
	for _, folder := range []string{"en", "de_DE"} {
		if err := os.Mkdir(filepath.Join(c.Calls.Prompts, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	expect(t, Examine(t.Context(), c), "prompts", Warning, "de_DE")
	if err := os.WriteFile(filepath.Join(c.Calls.Prompts, "en", "welcom.wav"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, Examine(t.Context(), c), "prompts", Error, "en/welcom.wav")

	c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey = filepath.Join(t.TempDir(), "tls.crt"), filepath.Join(t.TempDir(), "tls.key")
	for days, level := range map[int]Level{-1: Error, 5: Warning, 300: OK} {
		selfsigned.Write(t, c.Web.Certificate.TLSCert, c.Web.Certificate.TLSKey, time.Now().AddDate(0, 0, days))
		expect(t, Examine(t.Context(), c), "certificate", level, "HTTPS")
	}
	if err := os.Chmod(c.Web.Certificate.TLSKey, 0o644); err != nil {
		t.Fatal(err)
	}
	expect(t, Examine(t.Context(), c), "exposure", Warning, "--tls-key", "everybody", "chmod 600")

	c.SIP = "192.0.2.1:5060"
	expect(t, Examine(t.Context(), c), "address", Error, "192.0.2.1", "NAT")
	c.SIP = "127.0.0.1:5060,[2001:db8::1]:5060"
	expect(t, Examine(t.Context(), c), "address", Error, "2001:db8::1")
	c.SIP = ""
	expect(t, Examine(t.Context(), c), "configuration", Error, "--sip is missing")
}

// others starts a cluster whose node answers at the address until the test ends.
func others(t *testing.T) (dir, address string) {
	authority, other := filepath.Join(t.TempDir(), "authority"), filepath.Join(t.TempDir(), "b1")
	dir = filepath.Join(t.TempDir(), "a1")
	now := time.Now()
	for _, err := range []error{
		certs.Init(authority, "test", now),
		certs.Add(authority, other, certs.Identity{Site: "b", Node: "b1"}, now),
		certs.Add(authority, dir, certs.Identity{Site: "a", Node: "a1"}, now),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	bundle, err := certs.Open(other)
	if err != nil {
		t.Fatal(err)
	}
	first := loopback.Ports(t, clustering.Ports)
	var listeners []net.Listener
	for i := range clustering.Ports {
		l, err := net.Listen("tcp", loopback.Address(first+i))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		listeners = append(listeners, l)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		done <- rpc.NewServer(nil, hclog.NewNullLogger()).Run(ctx, listeners[0], bundle)
	}()
	t.Cleanup(func() { stop(); <-done })
	return dir, loopback.Address(first)
}

// The doctor queries the database and another node as a node would.
func TestOfACluster(t *testing.T) {
	c := config(t)
	c.Storage.Store = postgres.Start(t)
	c.ClusterDir, c.Join = others(t)
	nobody := loopback.Address(loopback.Ports(t, clustering.Ports))
	c.Cluster = loopback.Address(loopback.Ports(t, clustering.Ports))
	c.Join += "," + nobody
	findings := Examine(t.Context(), c)
	expect(t, findings, "database", OK, "PostgreSQL")
	expect(t, findings, "database", Error, "conclave init")
	expect(t, findings, "clock", OK, "the database's clock")
	expect(t, findings, "other nodes", OK, "b/b1", "answers")
	expect(t, findings, "clock", OK, "b/b1")
	expect(t, findings, "encryption", Warning, "b/b1", "earlier release") // it has no RPC methods
	expect(t, findings, "certificate", OK, "this node")
	expect(t, findings, "other nodes", Error, nobody, "firewalls")

	c.Storage.Store = "postgresql://nobody:secret@" + nobody + "/none?connect_timeout=1"
	for _, f := range Examine(t.Context(), c) {
		if strings.Contains(f.Found, "secret") {
			t.Errorf("it tells the password: %+v", f)
		}
	}
}

// A replica that answers is no reason to promote it while the primary may only be behind a firewall.
func TestAServerThatDoesNotAnswerComesFirst(t *testing.T) {
	replica, err := url.Parse(postgres.NewProxy(t, postgres.Start(t)).DSN())
	if err != nil {
		t.Fatal(err)
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0") // it never accepts, so a connection times out
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	timesOut, refuses := silent.Addr().String(), loopback.Address(loopback.Ports(t, 1))
	replica.RawQuery = "default_transaction_read_only=on&connect_timeout=2"
	for hosts, fix := range map[string]string{
		replica.Host:                  "name the primary in --store;",
		timesOut + "," + replica.Host: "check the server and the firewall at " + timesOut + ";",
		replica.Host + "," + refuses:  "check the server and the firewall at " + refuses + ";",
	} {
		p := &examination{config: config(t)}
		p.places.Store = strings.Replace(replica.String(), replica.Host, hosts, 1)
		p.config.Storage.Store = p.places.Store
		database(t.Context(), p)
		expect(t, p.findings, "database", Error, fix, "Patroni promotes a replica by itself")
	}
}

// CockroachDB refuses transactions for want of a licence, or is about to.
func TestLicence(t *testing.T) {
	for onlyWarns, level := range map[bool]Level{true: Warning, false: Error} {
		c := config(t)
		c.Storage.Store = sqltest.Unlicensed(t, postgres.Start(t), onlyWarns)
		expect(t, Examine(t.Context(), c), "database", level, "license", "docs/operator/cockroachdb.md")
	}
}

// More clock skew than inter-node calls tolerate is an error.
func TestClocksApart(t *testing.T) {
	at := time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)
	g := rpc.Greeting{RoundTrip: 100 * time.Millisecond, From: at, Until: at.Add(time.Second)}
	for now, want := range map[time.Duration]time.Duration{
		500 * time.Millisecond: 0, -40 * time.Millisecond: 0, 1040 * time.Millisecond: 0,
		-7050 * time.Millisecond: 7 * time.Second, 4050 * time.Millisecond: -3 * time.Second,
	} {
		g.At = at.Add(now)
		if off := g.Off(); off != want {
			t.Errorf("%v: off by %v, want %v", now, off, want)
		}
	}
	if skewLevel(-7*time.Second) != Error || skewLevel(3*time.Second) != Warning || skewLevel(time.Second) != OK {
		t.Error("levels")
	}
}
