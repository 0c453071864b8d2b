package acmecert

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/pebble"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

const (
	testName = "meet.example.test"
	day      = 24 * time.Hour
)

// cluster has nodes with one database and one CA.
type cluster struct {
	*testing.T
	store *sqlstore.Store
	clock *clockwork.FakeClock
	keys  atomic.Value // of string: the keys, separated by spaces
	ca    *authority
}

// newCluster has a CA that refuses all requests but those for its directory and for renewal information.
func newCluster(t *testing.T) *cluster {
	t.Parallel()
	c := &cluster{T: t, store: sqltest.SQLite(t), clock: clockwork.NewFakeClockAt(time.Now()),
		ca: &authority{directory: "/" + rand.Text()}}
	c.keys.Store("first")
	c.ca.Server = httptest.NewTLSServer(c.ca)
	t.Cleanup(c.ca.Close)
	c.ca.suggest(c.clock.Now().AddDate(10, 0, 0))
	return c
}

// withPebble has a real CA. It checks the name at a node that never orders.
func withPebble(t *testing.T) *cluster {
	c := newCluster(t)
	web := httptest.NewUnstartedServer(nil)
	web.TLS, web.Config.ErrorLog = &tls.Config{GetConfigForClient: c.node("web", nil).AnswerChallenge}, log.New(io.Discard, "", 0)
	web.StartTLS()
	t.Cleanup(web.Close)
	ca := pebble.Start(t, pebble.Options{Name: testName, Address: "127.0.0.1", Port: uint16(web.Listener.Addr().(*net.TCPAddr).Port),
		Lifetime: 90 * day, Listen: "127.0.0.1"})
	root, err := os.ReadFile(ca.DirectoryRoot)
	c.must(err)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool()}}
	transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(root)
	t.Cleanup(transport.CloseIdleConnections)
	c.ca.change(func() { c.ca.pebble, c.ca.transport = ca, transport })
	return c
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// node starts with a certificate on its disk, if pem is not nil.
func (c *cluster) node(name string, pem []byte) *Manager {
	d := Domain{Name: testName, Directory: c.ca.URL + c.ca.directory, Roots: x509.NewCertPool(), DataDir: c.TempDir()}
	d.Roots.AddCert(c.ca.Certificate())
	c.must(d.save(kept{current: bundle{pem: pem}}))
	return New(Config{Domain: d, Database: sqlstore.NewACME(c.store, name), Keys: c.currentKeys, Use: func(*tls.Certificate) {},
		Clock: c.clock, Logger: hclog.New(&hclog.LoggerOptions{Name: name, Output: c.Output()})})
}

func (c *cluster) currentKeys() [][]byte { return bytes.Fields([]byte(c.keys.Load().(string))) }

func restart(m *Manager) *Manager { return New(m.config) }

// poll lets each node poll once. None may fail.
func (c *cluster) poll(nodes ...*Manager) {
	c.Helper()
	for _, m := range nodes {
		c.must(m.poll(c.Context()))
	}
}

// requestsOf lets each node poll once, and returns the requests to a path that this causes.
func (c *cluster) requestsOf(path string, nodes ...*Manager) []request {
	before := len(c.ca.requests(path))
	for _, m := range nodes {
		if err := m.poll(c.Context()); err != nil {
			c.Log(err)
		}
	}
	return c.ca.requests(path)[before:]
}

// expect is requestsOf with a check of their number.
func (c *cluster) expect(when string, n int, path string, nodes ...*Manager) []request {
	c.Helper()
	got := c.requestsOf(path, nodes...)
	if len(got) != n {
		c.Fatalf("%s: %d requests to %s instead of %d", when, len(got), path, n)
	}
	return got
}

// certificate returns one that the CA does not know, with the current key's mark.
func (c *cluster) certificate() (pem []byte) {
	file := filepath.Join(c.TempDir(), "pem")
	selfsigned.WriteFor(c, file, file+".key", time.Now().AddDate(2, 0, 0), testName)
	for _, name := range []string{file, file + ".key"} {
		text, err := os.ReadFile(name)
		c.must(err)
		pem = append(pem, text...)
	}
	return append(pem, keyMark(c.currentKeys()[0])...)
}

// Pebble's paths, and that of renewal information.
const (
	noncePath, newAccountPath, accountPath = "/nonce-plz", "/sign-me-up", "/my-account/"
	orderPath, authorizationPath           = "/order-plz", "/authZ/"
	finalizePath, revokePath, advicePath   = "/finalize-order/", "/revoke-cert", "/renewal-info"
)

// authority is a proxy in front of Pebble. It adds what Pebble 2.4 lacks: renewal information, and rate limits.
type authority struct {
	*httptest.Server
	directory string // a path of its own, because acmez caches directories by URL, and ports are reused

	mu        sync.Mutex
	pebble    *pebble.CA
	transport http.RoundTripper
	got       []request
	window    time.Time // its start; it lasts an hour
	urgent    string    // the id of a certificate that should be replaced now
	noAdvice  bool
	refusal   func(request) refusal
}

type request struct {
	path, account    string
	Status, Replaces string // of the payload
}

// refusal is none if it has no status.
type refusal struct {
	status              int
	problem, retryAfter string
}

func (a *authority) change(f func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	f()
}

func (a *authority) suggest(start time.Time) { a.change(func() { a.window = start }) }

// refuse sets the answer to the requests to one path. The other paths work again.
func (a *authority) refuse(path string, answer refusal) {
	a.change(func() {
		a.refusal = func(r request) refusal {
			if strings.HasPrefix(r.path, path) {
				return answer
			}
			return refusal{}
		}
	})
}

func (a *authority) requests(path string) (found []request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, r := range a.got {
		if strings.HasPrefix(r.path, path) {
			found = append(found, r)
		}
	}
	return found
}

func parseRequest(path string, body []byte) request {
	var signed struct{ Protected, Payload string }
	var header struct{ Kid string }
	r := request{path: path}
	_ = json.Unmarshal(body, &signed)
	for text, target := range map[string]any{signed.Protected: &header, signed.Payload: &r} {
		decoded, _ := base64.RawURLEncoding.DecodeString(text)
		_ = json.Unmarshal(decoded, target)
	}
	r.account = header.Kid
	return r
}

func (a *authority) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	got, answer := parseRequest(r.URL.Path, body), refusal{}
	a.got = append(a.got, got)
	if a.refusal != nil {
		answer = a.refusal(got)
	}
	w.Header().Set("Content-Type", "application/json")
	switch {
	case answer.status != 0:
		answer.write(w)
	case got.path == a.directory:
		directory := map[string]string{"newNonce": a.URL + noncePath, "newAccount": a.URL + newAccountPath, "newOrder": a.URL + orderPath,
			"revokeCert": a.URL + revokePath}
		if !a.noAdvice {
			directory["renewalInfo"] = a.URL + advicePath
		}
		_ = json.NewEncoder(w).Encode(directory)
	case strings.HasPrefix(got.path, advicePath):
		start := a.window
		if got.path == advicePath+"/"+a.urgent {
			start = time.Now().Add(-day)
		}
		w.Header().Set("Retry-After", "10800")
		fmt.Fprintf(w, `{"suggestedWindow": {"start": %q, "end": %q}}`, start.Format(time.RFC3339), start.Add(time.Hour).Format(time.RFC3339))
	case a.pebble != nil:
		a.forward(w, r, body)
	case got.path == noncePath:
		w.Header().Set("Replay-Nonce", "any")
	default:
		refusal{status: http.StatusForbidden, problem: "malformed"}.write(w)
	}
}

func (f refusal) write(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/problem+json")
	if f.retryAfter != "" {
		w.Header().Set("Retry-After", f.retryAfter)
	}
	w.WriteHeader(f.status)
	fmt.Fprintf(w, `{"type": "urn:ietf:params:acme:error:%s", "status": %d}`, f.problem, f.status)
}

// forward keeps the Host header, from which Pebble makes its URLs.
func (a *authority) forward(w http.ResponseWriter, r *http.Request, body []byte) {
	target, _ := url.Parse(a.pebble.Directory)
	out := r.Clone(r.Context())
	out.URL.Scheme, out.URL.Host, out.RequestURI, out.Body = target.Scheme, target.Host, "", io.NopCloser(bytes.NewReader(body))
	res, err := a.transport.RoundTrip(out)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer res.Body.Close()
	maps.Copy(w.Header(), res.Header)
	w.WriteHeader(res.StatusCode)
	_, _ = io.Copy(w, res.Body)
}
