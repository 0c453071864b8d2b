package configfile_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"image"
	"image/png"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/configfile"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// node is the API on a real database.
type node struct {
	testing.TB
	store   *sqlstore.Store
	config  backend.Config
	clock   *clockwork.FakeClock
	handler http.Handler
	token   string
}

var today = time.Now().UTC().Truncate(24 * time.Hour)

func newNode(t testing.TB) *node { return nodeOn(t, sqltest.SQLite(t)) }

// auditToStore is a journal without a queue.
type auditToStore struct {
	backend.Journal
	store *sqlstore.Store
}

func (j auditToStore) PutTrailEntry(ctx context.Context, e store.TrailEntry) error {
	return j.store.PutTrailEntry(ctx, e)
}

// idleNodes have no conferences.
type idleNodes struct{ backend.Nodes }

func (idleNodes) Running(context.Context, conference.Query) ([]conference.Running, []peers.Silence) {
	return nil, nil
}

func nodeOn(t testing.TB, s *sqlstore.Store) *node {
	n := &node{TB: t, store: s, clock: clockwork.NewFakeClockAt(today), token: auth.NewTokenSecret(store.TokenOperator)}
	logger, place := hclog.New(&hclog.LoggerOptions{Output: t.Output(), Level: hclog.Error}), store.Place{Site: "here", Node: "n1"}
	state, err := officestate.Open(officestate.Config{Clock: n.clock, Logger: logger})
	n.must(err)
	country, err := telephone.In("DE")
	n.must(err)
	n.config = backend.Config{
		Phones: backend.PhoneServices{DeviceOrigin: "https://pbx.example"},
		Store:  s, Copy: s, Database: backend.NewDatabase(s.Ping, n.clock), Ledger: billing.NewLedger(s, n.clock), Journal: auditToStore{store: s},
		Trunks: trunk.NewRouteTable(s, n.clock), Carriers: trunk.NewCarrierHealth(nil, nil, nil, n.clock, logger),
		Cluster:     backend.NewStandalone(func() v1.Node { return v1.Node{Site: place.Site, Node: place.Node} }, nil, nil, nil),
		OfficeState: state, Groups: groups.New(state, activity.NewBoard(place, n.clock), n.clock),
		Mailboxes: mailbox.New(mailbox.Config{State: state, Clips: &clips.Store{Dir: t.TempDir()}, Clock: n.clock, Logger: logger}),
		LinkKeys:  func() [][]byte { return [][]byte{[]byte("the key that the nodes share")} },
		Codecs:    []v1.Codec{{Name: "PCMU"}}, CustomerSIPUsers: 100, Nodes: idleNodes{},
		Place: place, Realm: "conclave", Country: country, Clock: n.clock, Logger: logger,
	}
	n.handler = api.New(n.config)
	n.must(s.CreateToken(t.Context(), store.APIToken{
		ID: store.NewTokenID(), Name: "operator", Hash: auth.HashToken(n.token), Role: store.TokenOperator, CreatedAt: today,
	}))
	return n
}

func (n *node) must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

// as returns the node for the token that an apply has generated.
func (n *node) as(r v1.ConfigurationReport, token string) *node {
	other := *n
	other.token = r.Secrets[slices.IndexFunc(r.Secrets, func(s v1.GeneratedSecret) bool { return s.Name == token })].Value
	return &other
}

func (n *node) ask(method, path string, body any) *httptest.ResponseRecorder {
	n.clock.Advance(time.Second) // a rate has one version for each instant
	text, err := json.Marshal(body)
	n.must(err)
	request, response := httptest.NewRequest(method, rest.Prefix+path, bytes.NewReader(text)), httptest.NewRecorder()
	request.Header.Set("Authorization", "Bearer "+n.token)
	n.handler.ServeHTTP(response, request)
	return response
}

// call makes a request that must succeed.
func call[T any](n *node, method, path string, body any) (answer T) {
	n.Helper()
	response := n.ask(method, path, body)
	if response.Code >= 300 {
		n.Fatalf("%s %s: got %d %s, want success", method, path, response.Code, response.Body)
	}
	n.must(json.Unmarshal(response.Body.Bytes(), &answer))
	return answer
}

type object = map[string]any

const prune = "&prune=true"

func (n *node) diff(files v1.Configuration, options ...string) v1.ConfigurationReport {
	n.Helper()
	return call[v1.ConfigurationReport](n, "POST", "/configuration?dryRun=true"+strings.Join(options, ""), files)
}

// apply also checks that a dry run has foreseen the changes, and that none are left afterwards.
func (n *node) apply(files v1.Configuration, options ...string) v1.ConfigurationReport {
	n.Helper()
	foreseen := n.diff(files, options...)
	if len(foreseen.Errors) > 0 {
		n.Fatalf("got errors, want none:\n%s", lines(foreseen.Errors))
	}
	r := call[v1.ConfigurationReport](n, "POST", "/configuration?dryRun=false"+strings.Join(options, ""), files)
	if !slices.Equal(summary(r), summary(foreseen)) {
		n.Errorf("the changes are %q, and the dry run had %q", summary(r), summary(foreseen))
	}
	if again := n.diff(files, options...); len(again.Changes)+len(again.Errors) > 0 {
		n.Errorf("a second apply has the changes %+v and the errors %v, want none", again.Changes, again.Errors)
	}
	return r
}

func (n *node) export() v1.Configuration {
	n.Helper()
	return call[v1.Configuration](n, "GET", "/configuration", nil)
}

func (n *node) exported() string { return string(n.export().Files[configfile.MainFile]) }

// summary has a line such as "change rooms Weekly lobby" for each change. Only those of existing objects have their fields.
func summary(r v1.ConfigurationReport) (list []string) {
	for _, c := range r.Changes {
		line := strings.TrimSpace(c.Action + " " + c.Kind + " " + c.Name)
		for _, f := range c.Fields {
			if c.Action == "change" {
				line += " " + f.Name
			}
		}
		list = append(list, line)
	}
	return list
}

func (n *node) wantChanges(r v1.ConfigurationReport, want ...string) {
	n.Helper()
	if !slices.Equal(summary(r), want) || len(r.Errors) > 0 {
		n.Errorf("got the changes %q and the errors %v, want %q", summary(r), r.Errors, want)
	}
}

func lines(problems []v1.ConfigurationProblem) (text string) {
	for _, p := range problems {
		text += p.String() + "\n"
	}
	return text
}

// wantProblems takes a regular expression for each.
func (n *node) wantProblems(got []v1.ConfigurationProblem, want ...string) {
	n.Helper()
	if !slices.EqualFunc(got, want, func(p v1.ConfigurationProblem, w string) bool { return regexp.MustCompile(w).MatchString(p.String()) }) {
		n.Errorf("got:\n%swant:\n%s", lines(got), strings.Join(want, "\n"))
	}
}

// file returns a configuration of one document, with the secrets that tests use.
func file(text string) v1.Configuration {
	return v1.Configuration{Documents: []string{"f.yaml"}, Files: map[string][]byte{"f.yaml": []byte(text)}, Environment: map[string]string{
		"PASSWORD_HASH": "0f1e2d3c4b5a69788796a5b4c3d2e1f0",
		"PASSWORD":      "correct-horse-battery", "HOST_CODE": "13579024", "GUEST_CODE": "24681357", "PIN": "918273",
		"SIGNING_SECRET": "whsec_" + strings.Repeat("c2lnbmVk", 4),
	}}
}

// everything returns testdata/everything.yaml, with all that it refers to.
func (n *node) everything() v1.Configuration {
	text, err := os.ReadFile("testdata/everything.yaml")
	n.must(err)
	public, private, err := ed25519.GenerateKey(nil)
	n.must(err)
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	n.must(err)
	files := file(strings.NewReplacer("SOON", strconv.Quote(today.AddDate(0, 1, 0).Format(time.RFC3339)),
		"{env: CERTIFICATE}", strconv.Quote(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))).Replace(string(text)))
	picture, logo := image.NewNRGBA(image.Rect(0, 0, 900, 300)), new(bytes.Buffer)
	for i := range picture.Pix {
		picture.Pix[i] = byte(i % 3600 / 15)
	}
	n.must(png.Encode(logo, picture))
	tone := make([]int16, 8000)
	for i := range tone {
		tone[i] = int16(3000 * math.Sin(float64(i)/3))
	}
	for _, reference := range regexp.MustCompile(`\{file: ((\w+)/.*?)\}`).FindAllStringSubmatch(string(text), -1) {
		files.Files[reference[1]] = map[string][]byte{
			"logos": logo.Bytes(), "sounds": soundfile.WAV(tone, 8000, true), "scripts": []byte("hooks: {/: [verb: hangup]}\n"),
		}[reference[2]]
	}
	return files
}

func (n *node) parse(text []byte) (parsed object) {
	n.must(yaml.Unmarshal(text, &parsed))
	return parsed
}
