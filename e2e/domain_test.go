package e2e

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/frontdoor"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pebble"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/process"
)

const testDomain = "meet.example.test"

// awaitCertificate waits until an address has a valid certificate other than old, which may be nil.
func awaitCertificate(t *testing.T, ctx context.Context, ca *pebble.CA, address string, old *x509.Certificate) (leaf *x509.Certificate) {
	t.Helper()
	must(t, (*process.Process)(nil).Poll(ctx, func() error {
		dialer := tls.Dialer{Config: &tls.Config{ServerName: testDomain, RootCAs: ca.Roots}}
		conn, err := dialer.DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		defer conn.Close()
		leaf = conn.(*tls.Conn).ConnectionState().PeerCertificates[0]
		if leaf.Equal(old) {
			return errors.New(address + " still has the old certificate")
		}
		return nil
	}))
	return leaf
}

// outputOf returns the output of a command that must succeed.
func outputOf(t *testing.T, ctx context.Context, env []string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(ctx, node.Several(t), args...)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("conclave %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// inBanner returns the word after a label.
func inBanner(t *testing.T, banner, label string) string {
	t.Helper()
	found := regexp.MustCompile(label + ` *"?([^\s"]+)`).FindStringSubmatch(banner)
	if found == nil {
		t.Fatalf("no %q in:\n%s", label, banner)
	}
	return found[1]
}

// domainCluster is two sites with a node each, behind one name. The CA reaches node b if that runs, and otherwise node a.
type domainCluster struct {
	a, b       *node.Node
	webA, webB string
	ca         *pebble.CA
	database   *postgres.Proxy
	authority  string
	token      string
	first      *x509.Certificate // which node a has ordered
}

func startDomainCluster(t *testing.T, ctx context.Context, lifetime time.Duration) (c domainCluster) {
	free := func() string { return loopback.Address(loopback.Ports(t, 4)) }
	c.webA, c.webB = free(), free()
	door, _ := frontdoor.Open(t, nil, c.webB, c.webA)
	c.ca = pebble.Start(t, pebble.Options{Name: testDomain, Address: "127.0.0.1", Port: netip.MustParseAddrPort(door).Port(),
		Lifetime: lifetime, Listen: "127.0.0.1"})
	c.database, c.authority = postgres.NewProxy(t, postgres.Start(t)), filepath.Join(t.TempDir(), "authority")
	outputOf(t, ctx, nil, "cluster", "init", "--dir", c.authority, "--name", "test")
	c.token = regexp.MustCompile(`cv_\w+`).FindString(outputOf(t, ctx, nil, "init", "--store", c.database.DSN()))
	start := func(name string, more ...string) *node.Node {
		dir := filepath.Join(t.TempDir(), name)
		outputOf(t, ctx, nil, "cluster", "add", "--dir", c.authority, "--out", dir, name, name)
		more = append(more, "--store", c.database.DSN(), "--cluster-dir", dir, "--founders", name, "--monitoring", free())
		return node.Start(t, node.Options{Name: name, Command: []string{"run"}, Flags: append(more, c.ca.Flags...), TLS: true, Several: true})
	}
	seed := free()
	c.a = start("a", "--http", c.webA, "--cluster", seed)
	c.first = awaitCertificate(t, ctx, c.ca, c.webA, nil)
	c.b = start("b", "--http", c.webB, "--cluster", free(), "--join", seed)
	return c
}

// Node a orders both certificates, because it still has the lease. For the second, the CA reaches only node b.
func TestDomainInACluster(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	c := startDomainCluster(t, ctx, time.Minute)
	a, b, webA, webB, ca, database, first := c.a, c.b, c.webA, c.webB, c.ca, c.database, c.first
	if !awaitCertificate(t, ctx, ca, webB, nil).Equal(first) {
		t.Error("the nodes have different certificates")
	}
	renewed := awaitCertificate(t, ctx, ca, webA, first)
	ca.Kill()
	for _, address := range []string{webB, a.SIPTLS(), b.SIPTLS()} {
		if !awaitCertificate(t, ctx, ca, address, first).Equal(renewed) {
			t.Errorf("%s lacks the renewed certificate", address)
		}
	}
	if strings.Contains(b.Log(), "ordering a certificate") {
		t.Error("both nodes have ordered")
	}

	must(t, b.Stop(ctx))
	database.Cut()
	must(t, b.StartAgain())
	must(t, b.AwaitLog(ctx, "starting from the local replica"))
	if !awaitCertificate(t, ctx, ca, webB, nil).Equal(renewed) {
		t.Error("without the database and the CA, the node has another certificate")
	}
}

func TestDomainAfterARevocation(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	c := startDomainCluster(t, ctx, 24*time.Hour)
	awaitCertificate(t, ctx, c.ca, c.webB, nil)
	// The command could not resolve the domain.
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: c.webA})
	proxy.Transport = &http.Transport{TLSClientConfig: &tls.Config{ServerName: testDomain, RootCAs: c.ca.Roots}, DisableKeepAlives: true}
	api := httptest.NewServer(proxy)
	defer api.Close()

	must(t, c.b.Stop(ctx))
	outputOf(t, ctx, []string{"CONCLAVE_TOKEN=" + c.token}, "cluster", "revoke", "--dir", c.authority, "--api", api.URL, "b", "b")
	next := awaitCertificate(t, ctx, c.ca, c.webA, c.first)
	if bytes.Equal(next.RawSubjectPublicKeyInfo, c.first.RawSubjectPublicKeyInfo) {
		t.Error("the new certificate has the key that the revoked node knows")
	}
	must(t, c.a.AwaitLog(ctx, "the previous certificate is revoked"))
	for want, certificate := range map[string]*x509.Certificate{"Revoked": c.first, "Valid": next} {
		if got, err := c.ca.Status(certificate); got != want {
			t.Errorf("the CA says %q instead of %q: %v", got, want, err)
		}
	}
}

// The node has run with the manual's secrets before.
func TestSelfSignedBanner(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	plain := startNode(t, ctx)
	must(t, plain.Stop(ctx))
	n := node.Start(t, node.Options{Name: "exposed", DataDir: plain.DataDir(), TLS: true, Flags: flags{"--self-signed"}})
	must(t, n.AwaitLog(ctx, "Conclave is ready"))
	said := func(label string) string { return inBanner(t, n.Log(), label) }
	env := []string{"CONCLAVE_TOKEN=" + said("CONCLAVE_TOKEN="), "CONCLAVE_API_CA=" + said("CONCLAVE_API_CA=")}
	room, code, _ := strings.Cut(said(`guests: +\S+/join/`), "#")
	visitor := webClient{t, ctx, said("--api"), "127.0.0.1", ""}
	visitor.opens(http.StatusForbidden, room, "123456")
	visitor.calls(http.StatusForbidden, room, hostCode)
	visitor.opens(http.StatusOK, room, code)
	if status, text := visitor.send(http.MethodGet, "/api/v1/customers", "", http.Header{}); status != http.StatusUnauthorized {
		t.Errorf("without a token: %d %s", status, text)
	}
	outputOf(t, ctx, env, "rooms", "link", "Demo room", "--api", said("--api"))
}
