package configfile_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

const office = `
tariffs: [{name: Retail, currency: EUR}]
numbers: [{number: +49 89 123456}]
customers:
  - name: Acme
    accounts: [{name: acme, tariff: Retail}]
    sip-users:
      - {username: alice, extension: 201, password: {env: PASSWORD}}
      - {username: bob, extension: 202}
    groups: [{name: Sales, extension: 300, members: [alice, bob]}, {name: Support, extension: 301}]
    rooms: [{name: Weekly}]
    people: [{email: carol@example.net, role: member}]
    tokens: [{name: manager, role: customer}, {name: viewer, role: readonly}]
  - name: Other
    accounts: [{name: other, tariff: Retail}]
    sip-users: [{username: dave}]
    rooms: [{name: Theirs, host-code: {env: HOST_CODE}}]
`

// acme returns a file with some lists of that customer.
func acme(lists string) v1.Configuration { return file("customers: [{name: Acme, " + lists + "}]") }

func newOffice(t *testing.T) (*node, v1.ConfigurationReport) {
	t.Parallel()
	n := newNode(t)
	return n, call[v1.ConfigurationReport](n, "POST", "/configuration", file(office))
}

func TestAllErrorsComeAtOnceAndNothingChanges(t *testing.T) {
	n, _ := newOffice(t)
	before := n.exported()
	files := file(`customers:
  - name: Acme
    accounts:
      - name: second
        tariff: Retial
    rooms:
      - name: Fine
        account: acme
        loby: true
        max-participants: many
        host-code: 123456
      - name: Follows from the account
        account: second
    sip-users:
      - username: erin
        extension: 201
      - username: dave
      - username: frank
        account: other
    groups:
      - name: Night
        members: [alise]
    numbers:
      - number: +49 89 5550401 / 02
      - number: +49 89 5550200
        forwarding:
          contact: sip:bop@conclave
`)
	n.wantProblems(n.diff(files).Errors, `^f.yaml:5: .*did you mean "Retail"`, `:9: .*did you mean "lobby"`, `:10: .*write a whole number`,
		`:11: host-code is a secret`, `:16: .*alice`, `:17: .*another customer`, `:19: .*has no account "other"`, `:22: .*did you mean "alice"`,
		`:24: `, `:27: .*did you mean "bob"`)
	if got := n.ask("POST", "/configuration", files); got.Code != 422 || n.exported() != before {
		t.Errorf("got %d and the export\n%s\nwant 422 and no change", got.Code, n.exported())
	}
}

func TestPruneKeepsToItsLists(t *testing.T) {
	n, _ := newOffice(t)
	own := call[v1.Room](n, "POST", "/rooms", object{"name": "Carol's", "account": "acme"})
	call[object](n, "PUT", "/rooms/"+own.ID+"/owner", object{"person": "carol@example.net"})
	call[object](n, "PATCH", "/sip-users/alice/forwarding", object{"doNotDisturb": true})
	call[object](n, "PUT", "/sip-users/alice/mailbox/listeners", object{"listeners": []string{"bob"}})
	files := acme("rooms: [], people: [], sip-users: [{username: alice, extension: 202}]")
	n.wantProblems(n.diff(files).Errors, "bob")
	if r := n.apply(acme("rooms: [], people: []")); len(r.Changes) > 0 || r.Unlisted != 1 {
		t.Errorf("without prune: got %+v, want one unlisted room", r)
	}
	n.wantProblems(n.diff(acme("sip-users: [], groups: [{name: Sales, extension: 300, members: [alice, bob]}]"), prune).Errors, `member "alice"`)
	if got := call[v1.MailboxListeners](n, "GET", "/sip-users/alice/mailbox/listeners", nil); len(got.Listeners) != 1 {
		t.Errorf("after dry runs the listeners are %v, want bob", got)
	}
	r := n.apply(files, prune)
	n.wantChanges(r, "remove rooms Weekly", "change sip-users alice extension mailbox-listeners", "remove sip-users bob",
		"change groups Sales members")
	n.wantProblems(r.Warnings, "carol@example.net.* is not removed")
	call[v1.Room](n, "GET", "/rooms/"+own.ID, nil)
	if !call[v1.CallForwarding](n, "GET", "/sip-users/alice/forwarding", nil).DoNotDisturb || strings.Contains(n.exported(), "Carol's") {
		t.Error("want the user's own setting kept, and the member's room left out")
	}
}

func TestAnEditMustNotDropWhatTheFileSays(t *testing.T) {
	n, _ := newOffice(t)
	n.apply(acme("groups: [{name: Support, kind: queue, wrap-up-seconds: 10}]"))
	n.wantProblems(n.diff(acme("groups: [{name: Support, wrap-up-seconds: 10}]")).Errors, "only a queue")
}

func TestTheExamples(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	example := func(name string) v1.Configuration {
		text, err := os.ReadFile("../../examples/" + name + "/conclave.yaml")
		n.must(err)
		files := file(regexp.MustCompile(`\w+_PASSWORD`).ReplaceAllString(string(text), "PASSWORD"))
		files.Files["rates/business.csv"], err = os.ReadFile("../../examples/carrier/rates/business.csv")
		n.must(err)
		return files
	}
	n.wantProblems(n.diff(example("office")).Errors, `no tariff "Business"`) // and none of its consequences
	n.wantProblems(n.apply(example("carrier")).Warnings)
	n.wantProblems(n.apply(example("office")).Warnings)
}

func TestExtensionsAreSwapped(t *testing.T) {
	n, _ := newOffice(t)
	n.wantChanges(n.apply(file(strings.NewReplacer("201", "202", "202", "201", "300", "301", "301", "300").Replace(office))),
		"change sip-users alice extension", "change sip-users bob extension", "change groups Sales extension", "change groups Support extension")
}

func TestABlockOutlastsAnApply(t *testing.T) {
	n, _ := newOffice(t)
	call[object](n, "PATCH", "/accounts/acme", object{"blocked": true})
	n.wantChanges(n.diff(file(office), prune))
}

func TestSecrets(t *testing.T) {
	n, _ := newOffice(t)
	files := file(office)
	files.Environment["PASSWORD"] = "another-long-password"
	n.wantChanges(n.apply(files), "change sip-users alice password")
	absent := file(office)
	absent.Environment = nil
	n.wantProblems(n.apply(absent).Warnings, ":8: .*keeps its value.*PASSWORD", ":17: .*HOST_CODE")
	n.wantChanges(n.diff(files))
	n.wantProblems(n.diff(acme("sip-users: [{username: new, password: {env: UNSET}}]")).Errors, "UNSET is missing")

	n.apply(acme(`webhooks: [{url: "https://example.net/?id=1&token=hidden"}],
		applications: [{name: IVR, url: "https://example.net/?key=hidden", variables: {api_key: hidden, colour: blue}}]`))
	exported := n.exported()
	if strings.Contains(exported, "hidden") {
		t.Errorf("the export has a secret:\n%s", exported)
	}
	n.wantChanges(n.apply(file(strings.Replace(exported, "blue", "red", 1)), prune), "change applications IVR variables.colour")
	if got := call[v1.Application](n, "GET", "/applications/IVR", nil).Variables["api_key"]; got != "hidden" {
		t.Errorf("the variable is %q, want it kept", got)
	}
	n.wantProblems(newNode(t).diff(file(exported)).Errors, "variables: <secret> stands for", "url: <secret>", "url: <secret>")
}

func TestPasswordHashes(t *testing.T) {
	n, _ := newOffice(t)
	kim := func(keys, hash string) v1.Configuration {
		files := acme("sip-users: [{username: kim, " + keys + "password-hash: {env: HASH}}]")
		files.Environment["HASH"] = hash
		return files
	}
	first, second := strings.Repeat("a", 32), strings.Repeat("B", 32)
	if r := n.apply(kim("", first)); len(r.Secrets) > 0 {
		t.Error("a password was generated")
	}
	n.wantChanges(n.apply(kim("", second)), "change sip-users kim password-hash")
	n.wantChanges(n.diff(kim("", second)))
	n.wantProblems(n.diff(kim("", "kim:asterisk:"+second)).Errors, "valid only in the realm")
	n.wantProblems(n.diff(kim("password: {env: PASSWORD}, ", second)).Errors, "either a password or its hash")
}

func TestSecretsInPathsAndScripts(t *testing.T) {
	n, _ := newOffice(t)
	files := acme(`webhooks: [{url: "https://example.net/hooks/hidden0123456789abcdefgh"}], applications: [{name: IVR, script: {file: s}}]`)
	files.Files["s"] = []byte("variables:\n  pin: hidden\n  colour: blue\nhooks: {/: [verb: hangup]}\n")
	n.apply(files)
	exported := n.export()
	if all := fmt.Sprintf("%s", exported.Files); strings.Contains(all, "hidden") || !strings.Contains(all, "example.net/hooks/") {
		t.Errorf("got %s, want only the secrets concealed", all)
	}
	n.wantChanges(n.diff(exported, prune))
	const script = "scripts/acme-ivr.yaml"
	exported.Files[script] = []byte(strings.Replace(string(exported.Files[script]), "blue", "red", 1))
	n.wantProblems(n.diff(exported).Errors, "write a variable there")
}

func TestATokenHasItsOwnRights(t *testing.T) {
	operator, report := newOffice(t)
	n := operator.as(report, "manager")
	if own := n.exported(); regexp.MustCompile("Other|Retail|viewer").MatchString(own) || !strings.Contains(own, "alice") {
		t.Errorf("got\n%s\nwant only what the customer may see", own)
	}
	n.wantChanges(n.diff(n.export(), prune))
	n.wantChanges(n.apply(acme("rooms: [{name: Weekly, lobby: yes}]")), "change rooms Weekly lobby")
	for lists, want := range map[string]string{
		"accounts: [{name: acme, credit-limit: 1000}]":                            "Requires an operator",
		"numbers: [{number: +49 89 5550200}]":                                     "Requires an operator",
		"tokens: [{name: mine, role: customer}]":                                  "cannot configure tokens",
		"people: [{email: a@example.net, role: operator}]":                        "only an operator",
		"rooms: [{name: Free, account: other}]":                                   "has no account",
		"sip-users: [{username: erin}]":                                           `would be stored as "erin\.`,
		"sip-users: [{username: alice, password: {env: PASSWORD}}]":               "only an operator or a reseller",
		"rooms: []}, {name: Other, rooms: []":                                     "Requires an operator",
		"applications: [{name: A, url: 'https://a.example', trusted: a.example}]": "only an operator",
	} {
		n.wantProblems(n.diff(acme(lists)).Errors, want)
	}
	n.wantProblems(n.diff(file("numbers: []"), prune).Errors, "only an operator")
	if got := operator.as(report, "viewer").ask("POST", "/configuration?dryRun=true", acme("rooms: []")).Code; got != 403 {
		t.Errorf("a read-only token gets %d, want 403", got)
	}
	for operation, want := range map[string]int{"edit-room": 1, "apply-configuration": 2} { // one is the dry run with a password
		if trail := call[v1.Page[object]](n, "GET", "/audit?who=manager&operation="+operation, nil); len(trail.Items) != want {
			t.Errorf("got the audit entries %v, want %d of %s", trail.Items, want, operation)
		}
	}
}

func TestDryRunsCannotProbeAccessCodes(t *testing.T) {
	operator, report := newOffice(t)
	n, files := operator.as(report, "manager"), acme(`rooms: [{name: Weekly, host-code: {env: GUEST_CODE}},
		{name: Probe, host-code: {env: FREED}, guest-code: {env: CODE}}]`)
	// To the database, the freed code is still the customer's own, which would end the check before the guess.
	files.Environment["FREED"] = call[v1.Page[v1.Room]](n, "GET", "/rooms", nil).Items[0].HostCode
	for i := range store.MaxGuesses {
		files.Environment["CODE"] = call[v1.Room](operator, "POST", "/rooms", object{"name": fmt.Sprint("Room ", i), "account": "other"}).HostCode
		n.wantProblems(n.diff(files).Errors, "is taken|within a day")
	}
	files = acme("rooms: [{name: Probe, host-code: {env: CODE}}]")
	for _, code := range []string{files.Environment["HOST_CODE"], "987654321"} {
		files.Environment["CODE"] = code
		n.wantProblems(n.diff(files).Errors, "within a day")
	}
}

func TestANumberBlockIsOneEntry(t *testing.T) {
	n, _ := newOffice(t)
	n.wantChanges(n.apply(acme("numbers: [{number: +49 89 55502 00-19, language: de}]")), "add numbers +49895550200..+49895550219")
	call[object](n, "PATCH", "/accounts/other", object{"calls": object{"from": "+49895550219"}})
	n.wantChanges(n.apply(acme("numbers: [{number: +49895550200..09, language: de}]"), prune),
		"remove numbers +49895550210..+49895550219", "change accounts other calls.from")
	n.wantProblems(n.diff(acme("numbers: [{number: +49895550000..9999, languages: ["+strings.Repeat("de,", 1000)+"]}]")).Errors, "limit")
}

func TestAnEntryMeansTheNamesakeThatHasNotExpired(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	call[object](n, "POST", "/tokens", object{"name": "ci", "role": "operator", "expiresAt": today.Add(time.Hour)})
	call[object](n, "POST", "/tokens", object{"name": "ci", "role": "operator"})
	n.clock.Advance(2 * time.Hour)
	n.wantChanges(n.apply(file("tokens: [{name: ci, expires-at: 2090-01-01}]")), "change tokens ci expires-at")
	if got := n.exported(); strings.Count(got, "name: ci") != 1 {
		t.Errorf("got\n%s\nwant the first token to stay expired", got)
	}
}

func TestRoutes(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	const routes = "{carriers: [{name: Telco, address: 192.0.2.1}], routes: [{carrier: Telco, prefix: 0043}%s]}"
	n.apply(file(fmt.Sprintf(routes, ", {carrier: Telco, prefix: +43, priority: 1}")))
	n.wantChanges(n.apply(file(fmt.Sprintf(routes, "")), prune), "remove routes Telco (prefix +43) #2")
	call[object](n, "POST", "/routes", object{"carrier": "Telco", "prefix": "+43"}) // it exists
	n.wantChanges(n.apply(file("routes: [{carrier: Telco, prefix: +43, weight: 2}]"), prune), "change routes Telco (prefix +43) weight")
	n.wantProblems(n.diff(file("carriers: []"), prune).Errors, "would also remove the route")
}

func TestRates(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	sheet := func(text string) v1.Configuration {
		files := file("tariffs: [{name: Retail, currency: EUR, rates: {file: rates.csv}}]")
		files.Files["rates.csv"] = []byte(text)
		return files
	}
	tomorrow := today.AddDate(0, 0, 1).Format(time.RFC3339)
	text := "service,prefix,per-minute,from,name,periods\noutgoing,+43,0.10,,=1+1,sun=0.01\noutgoing,+43,0.20," + tomorrow + "\n"
	for i := range 120 {
		text += fmt.Sprintf("outgoing,49%d,0.05\n", i)
	}
	n.apply(sheet(text))
	exported := n.export()
	if got := string(exported.Files["rates/retail.csv"]); !strings.Contains(got, "outgoing,+43,,'=1+1,0.10,sun=0.01\n") {
		t.Errorf("got\n%s\nwant the rate, with its name as text", got)
	}
	n.wantChanges(n.diff(exported, prune))
	n.wantChanges(n.apply(sheet("\uFEFFOur prices\r\n\r\nService;Prefix;Per minute\r\noutgoing;491;0,07\r\n")),
		"change rates Retail: outgoing +491 per-minute")
	if trail := n.ask("GET", "/audit?operation=put-rate", nil).Body.String(); !strings.Contains(trail, "0.07") {
		t.Errorf("got the audit entries %s, want the new price", trail)
	}
	n.clock.Advance(48 * time.Hour) // the scheduled price has begun, and must stay
	n.wantChanges(n.diff(sheet(text), prune), "change rates Retail: outgoing +491 per-minute")
	n.wantProblems(n.diff(sheet("service,prefix,per-minute\noutgoing,1,\noutgoing,2,free\nshort,3,1\nshort,3,2\n")).Errors,
		"rates.csv:2: .*no per-minute", ":3: per-minute", ":5: .*already in line 4")
	n.wantProblems(n.diff(sheet("service,per-minute\n"), prune).Errors, "no rates below")
	if r := n.apply(file("tariffs: [{name: Retail, rates: []}]"), prune); r.Removed != 121 {
		t.Errorf("%d rates are removed, want 121", r.Removed)
	}
}

// interrupted is a store in which somebody else writes right after the first copy.
type interrupted struct {
	*sqlstore.Store
	write func()
}

func (s interrupted) Stage(ctx context.Context, e sqlstore.Excerpt) (*sqlstore.Stage, error) {
	defer s.write()
	return s.Store.Stage(ctx, e)
}

func TestAnApplyStartsAgainAfterAnotherWriter(t *testing.T) {
	other, _ := newOffice(t)
	n := *other
	n.config.Store = interrupted{n.store, sync.OnceFunc(func() {
		call[object](other, "PATCH", "/sip-users/alice", object{"password": "set-in-the-meantime"})
	})}
	n.handler = api.New(n.config)
	n.wantChanges(call[v1.ConfigurationReport](&n, "POST", "/configuration", acme("sip-users: [{username: alice, extension: 203}]")),
		"change sip-users alice extension")
	n.wantChanges(n.diff(file(office)), "change sip-users alice password extension")
}

func TestAnApplyIsOneRevision(t *testing.T) {
	t.Parallel()
	n, restored := newNode(t), newNode(t)
	var made []revision.Revision
	n.store.Revisions("n1").Record(func() func(context.Context, revision.Revision) {
		return func(_ context.Context, r revision.Revision) { made = append(made, r) }
	})
	restored.config.OfficeState, restored.config.Mailboxes = n.config.OfficeState, n.config.Mailboxes // the nodes keep those
	restored.handler = api.New(restored.config)
	restored.clock.Advance(time.Hour)
	for i, files := range []v1.Configuration{n.everything(), file(nothing)} {
		for range 2 {
			call[object](n, "POST", "/configuration?prune=true", files)
		}
		if len(made) != i+1 {
			t.Fatalf("got %d revisions, want %d", len(made), i+1)
		}
		n.must(restored.store.Revisions("n1").Redo(t.Context(), made[i]))
		if !reflect.DeepEqual(restored.export(), n.export()) {
			t.Errorf("after the replay:\n%s\nwant:\n%s", restored.exported(), n.exported())
		}
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	n, _ := newOffice(t)
	const text = `customers:
  - name: Acme
    numbers:
      - number: +49895550200
    office:
      emergency:
        locations:
          Oslo: {country: no, postcode: 0301, city: Tromsø, street: Eksempelveien}
`
	n.apply(file(text))
	for _, want := range []string{`country: "NO"`, `postcode: "0301"`, `number: "+49895550200"`} {
		if !strings.Contains(n.exported(), want) {
			t.Errorf("the export lacks %s", want)
		}
	}
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\uFEFF"+text)))
	n.must(err)
	for _, same := range []string{"\uFEFF" + strings.ReplaceAll(text, "\n", "\r\n"), string(wide), "---\n" + text + "---\n",
		"x-place: &place {country: NO, city: Oslo}\n" + strings.Replace(text, "country: no", "<<: *place", 1)} {
		n.wantChanges(n.diff(file(same)))
	}
	bomb := "x-0: &a0 [a, a, a, a, a, a, a, a, a, a]\n"
	for i := range 9 {
		bomb += fmt.Sprintf("x-%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 10))
	}
	for broken, want := range map[string]string{
		strings.ReplaceAll(text, "  ", "\t"):        ":2: .*tab",
		strings.ReplaceAll(text, "ø", "\xf8"):       ":8: .*UTF-8",
		strings.Replace(text, "0301", "*8", 1):      ":8: .*quotes",
		strings.Replace(text, "+49", "#49", 1):      ":4: .*quotes",
		text + "customers: []\n":                    ":9: .*already in line 1",
		"rooms: []":                                 "belongs to a customer",
		text + "    sip-users:":                     ":9: .*nothing below it",
		"numbers: [number: 0301]":                   "too short",
		"# nothing":                                 "no configuration",
		"a: &a [*a]":                                "nested deeper",
		strings.Repeat("[", 100_000):                "nested deeper",
		"[" + strings.Repeat("a,", 2_000_001) + "]": "limit of 2000000 values",
		bomb: "limit of 2000000 values",
	} {
		n.wantProblems(n.diff(file(broken)).Errors, want)
	}
}

// BenchmarkUsers applies a file with new SIP users, and then the same file again.
func BenchmarkUsers(b *testing.B) {
	for _, users := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(users), func(b *testing.B) {
			var list strings.Builder
			for i := range users {
				fmt.Fprintf(&list, "      - {username: user%d, name: User %[1]d, extension: %d, password: {env: PASSWORD}}\n", i, 200_000+i)
			}
			files := file(strings.Replace(office, "    sip-users:\n", "    sip-users:\n"+list.String(), 1))
			for b.Loop() {
				n := newNode(b)
				for _, unit := range []string{"s/new", "s/unchanged"} {
					began := time.Now()
					call[v1.ConfigurationReport](n, "POST", "/configuration", files)
					b.ReportMetric(time.Since(began).Seconds(), unit)
				}
			}
		})
	}
}
