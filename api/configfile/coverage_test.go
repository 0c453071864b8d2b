package configfile_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/api/configfile"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// notConfiguration has the operations that change something, and that no file uses. A path stands for all operations below it.
var notConfiguration = map[string][]string{
	"calls and conferences": {"/Accounts/", "/calls/", "/conferences/", "/participants/", "/test-calls", "/applications/{application}/client",
		"make-call", "connect-numbers", "take-next-caller", "call-into-room", "block-account"},
	"money and records": {"/billing/", "/erasures", "/personal-data/", "/recordings/", "/transcripts/", "top-up", "refund", "adjust"},
	"running the nodes": {"/captures", "/cluster/", "/journal/", "/nodes/", "/sites/", "/setup"},
	"what users and members set": {"/session", "/sip-users/{username}/mailbox/messages", "/sip-users/{username}/mailbox/greeting",
		"/sip-users/{username}/mailbox/pin", "edit-forwarding", "edit-speed-dials", "put-agent-login", "put-night-key", "set-room-owner"},
	"messages, trials and new secrets": {"invite-person", "send-invitation", "make-join-link", "test-webhook", "check-script", "try-prompt",
		"rotate-webhook-secret", "reset-sip-password", "reset-device", "read-calendar"},
	"renaming, restoring, and the end of a customer": {"edit-tariff", "edit-product", "edit-carrier",
		"restore-account", "restore-customer", "restore-tariff", "remove-customer"},
	"other ways to the same settings": {"/configuration", "/spreadsheets/", "put-rates", "import-rates", "revoke-call-links",
		"/customers/{customer}/employees", "put-number-destination"},
}

// byHooks are the operations that kinds use besides their four.
var byHooks = []string{"block-customer", "unblock-customer", "add-sip-user", "put-mailbox-listeners", "put-rate-batch", "delete-rate",
	"put-rate", "upload-logo", "remove-logo", "upload-customer-logo", "remove-customer-logo"}

func TestEveryResourceHasAKind(t *testing.T) {
	t.Parallel()
	known := slices.Concat(append(slices.Collect(maps.Values(notConfiguration)), byHooks, configfile.Operations())...)
	type document struct {
		Paths map[string]map[string]struct{ OperationID string }
	}
	for path, operations := range call[document](newNode(t), "GET", "/openapi.json", nil).Paths {
		for method, op := range operations {
			covers := func(k string) bool { return k == op.OperationID || strings.HasPrefix(path, rest.Prefix+k) }
			if method != "get" && !slices.ContainsFunc(known, covers) {
				t.Errorf("no kind uses the operation %s; add one to newCatalogue, or the operation to notConfiguration", op.OperationID)
			}
		}
	}
}

// flatten returns the scalars below a value by their paths, such as ".customers.0.name".
func flatten(value any, path string, into object) object {
	switch v := value.(type) {
	case object:
		for key := range v {
			flatten(v[key], path+"."+key, into)
		}
	case []any:
		for i := range v {
			flatten(v[i], fmt.Sprint(path, ".", i), into)
		}
	default:
		into[path] = value
	}
	return into
}

func (n *node) wantSameYAML(got, want []byte) {
	n.Helper()
	is, should := flatten(n.parse(got), "", object{}), flatten(n.parse(want), "", object{})
	all := maps.Clone(is)
	maps.Copy(all, should)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		if is[path] != should[path] {
			n.Errorf("%s is %#v, want %#v", path, is[path], should[path])
		}
	}
}

func TestEverythingHasEveryField(t *testing.T) {
	t.Parallel()
	n := &node{TB: t}
	paths := slices.Collect(maps.Keys(flatten(n.parse(n.everything().Files["f.yaml"]), "", object{})))
	used := regexp.MustCompile(`\.([0-9]+|Oslo)\b`).ReplaceAllString(strings.Join(paths, ".\n")+".", "")
	for _, key := range configfile.Keys() {
		// No file can add a user whose export has a realm. TestUsersInDomainsHaveLocalNames uses that key.
		if key != "sip-users.realm" && !strings.Contains(used, "."+key+".") {
			t.Errorf("testdata/everything.yaml lacks %s; give it a value that is not its default", key)
		}
	}
}

var onPostgreSQL = postgres.Template{Prepare: sqltest.Migrate}

var lineWithEnv = regexp.MustCompile(`(?m)^.*\benv\b.*$`)

func TestEverythingGoesToAnotherCluster(t *testing.T) {
	t.Parallel()
	first := newNode(t)
	files := first.everything()
	report := first.apply(files)
	exported := first.export()
	first.wantSameYAML(exported.Files[configfile.MainFile], lineWithEnv.ReplaceAll(files.Files["f.yaml"], nil))
	first.wantChanges(first.diff(exported, prune))
	shown := first.exported() + fmt.Sprint(report.Changes) + first.ask("GET", "/audit?limit=1000", nil).Body.String()
	for name, secret := range files.Environment {
		if regexp.MustCompile(`\b` + secret + `\b`).MatchString(shown) {
			t.Errorf("the export, the report or the audit trail has %s", name)
		}
	}

	second := nodeOn(t, sqltest.Open(t, onPostgreSQL.Copy(t)))
	second.apply(exported)
	for name, content := range second.export().Files {
		if !bytes.Equal(content, exported.Files[name]) {
			t.Errorf("%s differs between the clusters", name)
		}
	}
	second.apply(file(nothing), prune)
	second.wantSameYAML([]byte(second.exported()),
		[]byte("{tokens: [{name: operator, role: operator}], customers: [{name: Acme}, {name: Fraud}]}"))
}

const nothing = `
{tariffs: [], products: [], carriers: [], routes: [], call-rules: [], push-gateways: [], numbers: [], people: [], tokens: [], holds: [],
 branding: {}, retention: {}, customers: [
  {name: Acme, accounts: [], numbers: [], rooms: [], sip-users: [], applications: [], prompts: [], groups: [], callbacks: [], call-links: [],
    contacts: [], blocked-callers: [],
   webhooks: [], devices: [], people: [], tokens: [], branding: {}, retention: {}, office: {speed-dials: {}, emergency: {locations: {}}}},
  {name: Fraud, domain: "", sip-users: [], blocked: false, accounts: [], people: []}]}`

// essential are the keys that identify an object, that it needs, that cannot change, or that stay if they are left out.
var essential = regexp.MustCompile(`^(\.(customers\.)?(` + `(routes|holds|call-links|webhooks|prompts|products|tariffs\.rates).*|` +
	`[a-z-]+(\.(account|role|currency|address|action|position|provider|url|script|kind|blocked|granted|off|product|home-site|expires-at).*)?|` +
	`(tariffs|carriers|push-gateways|people|tokens|accounts|rooms|applications|groups)\.name|(numbers|callbacks)\.number|` +
	`devices\.(name|sip-user|vendor)|contacts\.(name|company|number)|blocked-callers\.number|` +
	`people\.email|tokens\.customers|accounts\.tariff|sip-users\.(username|realm)|rooms\.code-(space|digits)|` +
	`groups\.(hours(\.zone)?|menu(\.greeting)?)|office\.(speed-dials.*|emergency(\.locations.*)?)))?$`)

// strip deletes the keys below a node that are not essential.
func strip(n *yaml.Node, path string) {
	if n.Kind != yaml.MappingNode {
		for _, item := range n.Content {
			strip(item, path)
		}
		return
	}
	var kept []*yaml.Node
	for pair := range slices.Chunk(n.Content, 2) {
		if inner := path + "." + pair[0].Value; essential.MatchString(inner) {
			strip(pair[1], inner)
			kept = append(kept, pair...)
		}
	}
	n.Content = kept
}

func TestEverySettingReturnsToItsDefaultAndBack(t *testing.T) {
	t.Parallel()
	n, fresh := newNode(t), newNode(t)
	full, bare := n.everything(), n.everything()
	var document yaml.Node
	n.must(yaml.Unmarshal(full.Files["f.yaml"], &document))
	strip(&document, "")
	text, err := yaml.Marshal(&document)
	n.must(err)
	bare.Files["f.yaml"] = bytes.Replace(text, []byte(`{number: "+49895550201"}`), []byte(`{number: "+49895550201", room: Direct}`), 1)
	n.apply(full)
	want := n.exported()
	n.apply(bare)
	fresh.apply(bare)
	n.wantSameYAML([]byte(n.exported()), bare.Files["f.yaml"])
	n.wantSameYAML([]byte(fresh.exported()), bare.Files["f.yaml"])
	fresh.apply(full)
	n.wantSameYAML([]byte(fresh.exported()), []byte(want))
}

var update = flag.Bool("update", false, "write examples/conclave.schema.json")

func TestTheSchemaOfTheExamplesIsCurrent(t *testing.T) {
	const path = "../../examples/" + configfile.SchemaFile
	if *update {
		(&node{TB: t}).must(os.WriteFile(path, configfile.SchemaText(), 0o644))
	}
	if text, _ := os.ReadFile(path); !bytes.Equal(text, configfile.SchemaText()) {
		t.Errorf("%s is outdated; run go test ./api/configfile -update", path)
	}
}
