package conclave

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// telephony matches the packages that deal with calls.
const telephony = `^(callflow|sip|replication|office|jambonz)($|/)`

// handlers matches the packages that implement call.App.
const handlers = `^(callflow/app/.*|office/(attendant|park|pickup|queue|voicemail|codes)|jambonz)$`

// forbiddenImports are regular expressions for a package, and for the import paths that it must not have.
var forbiddenImports = []struct{ pkg, imports, why string }{
	{telephony, handlers, "only the server knows the applications, and they do not know one another"},
	{`^callflow/call$`, `^(conference$|conference/roster|sites|callflow/(member|focus|outbound|browser|transfer)$)`,
		"a call knows no conference, customer application or browser"},
	{handlers, `^(callflow$|sip/signaling$|callflow/leg$|media/(session|sockets|offeranswer)$|github.com/(emiago|pion)/)`,
		"an application sees neither SIP nor RTP"},
	{`^callflow/(member|focus)$`, `^callflow/(outbound|browser|transfer)$`, "a conference membership is the same for every call"},
	{`^api/(auth|sheets)$`, `^api(/rest|/backend)?$`, "the API uses these packages, and not the other way round"},
	{`^server/clustering$`, `^api(/rest|/backend)?$`, "joining a cluster does not depend on the API"},
}

// forbiddenCode are regular expressions for a package, and for source text that it must not have.
var forbiddenCode = []struct{ pkg, code, why string }{
	{handlers, `\.Leg\b`, "an application uses call.Call and member.Member, and not the leg"},
	{telephony, `(oom|Room\(\))\.(TwoParty|AppControlled)\b`, "test a field of conference.Policy, and not the kind of room"},
	{`^callflow/member$`, `\.\(\*?(\w+Seat|focusLeg)\)|case \*?\w+Seat\b`, "add a method to seat instead of testing its kind"},
	{handlers + `|^callflow/(call|member|focus|outbound|transfer|notifier/conferenceevent|browser)$`, `\.Application [!=]= store\.`,
		"add an event or a method to the application instead of testing the kind of call"},
	{handlers + `|^jambonz/program$|^callflow($|/(call|member|focus|transfer|notifier/conferenceevent|browser)$)`,
		`Carriers\.Dial\(|Billing\.Authorize(Call|Free|Inside)\(|gate\.Delegated`,
		"originate calls with outbound.Dialer.Invite, which applies the dial plan and the gate"},
	{handlers + `|^jambonz/|^callflow($|/(dialplan|outbound|transfer|browser)$)`, `\.CallsOut\b|\.Role [!=]= rights\.Receptionist`,
		"add a rule to package rights instead of testing a right here"},
	{`^(cmd|cli|server)($|/)`, `\brpc\.(Handle|Receive|Call|Ask|CallAsUser)[[(]`,
		"these folders hold wiring and commands; a protocol belongs to the package of its subject"},
	{telephony + `|^(api|billing|cluster|conference|server|sites|store)($|/)`,
		`for .*(\b(node|peer|site)\b.* := range |range .*(?i:nodes|peers|others|holders|reachable)\b).*\n\s*(go |\w+\.Go\()`,
		"query several nodes with package internal/fanout"},
}

// sourceFiles returns the text of a package's files by path, without its tests.
func sourceFiles(t *testing.T, dir string) map[string]string {
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = string(text)
	}
	return files
}

func parse(t *testing.T, path, text string) *ast.File {
	f, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func matches(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }

func TestLayersOfTheCallCore(t *testing.T) {
	for _, dir := range packageDirs(t) {
		for _, rule := range forbiddenImports {
			if !matches(rule.pkg, dir) {
				continue
			}
			for path, text := range sourceFiles(t, dir) {
				for _, spec := range parse(t, path, text).Imports {
					imported, _ := strconv.Unquote(spec.Path.Value)
					if matches(rule.imports, strings.TrimPrefix(imported, module)) {
						t.Errorf("%s imports %s: %s", path, imported, rule.why)
					}
				}
			}
		}
		for _, rule := range forbiddenCode {
			if !matches(rule.pkg, dir) {
				continue
			}
			for path, text := range sourceFiles(t, dir) {
				if found := regexp.MustCompile(rule.code).FindString(text); found != "" {
					t.Errorf("%s has %q: %s", path, found, rule.why)
				}
			}
		}
	}
}
