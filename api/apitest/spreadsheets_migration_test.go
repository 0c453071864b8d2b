package apitest

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/screening"
)

const (
	oldDomain   = "one.example.com"
	oldPassword = "made-up-secret"
	usersOfOne  = "sip-users?account=account+one"
)

func oldHash(name, realm string) string {
	hash, _ := screening.HA1(name, realm, oldPassword)
	return hash
}

// importSays checks that the response to an import has some texts, and returns it.
func (f *fixture) importSays(path, file string, wanted ...string) string {
	f.Helper()
	_, text := f.upload("operator", path, file)
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			f.Errorf("%s: no %s in %s", path, want, text)
		}
	}
	return text
}

func (f *fixture) wantPassword(username, password string) {
	f.Helper()
	u, err := f.store.SIPUser(f.Context(), "conclave", username)
	if want, _ := screening.HA1(u.LocalName(), u.DigestRealm(), password); err != nil || u.HA1MD5 != want {
		f.Errorf("%s has another password; %v", username, err)
	}
}

func (f *fixture) wantUnpublished(secrets ...string) {
	f.Helper()
	for _, path := range []string{"/audit?limit=1000", "/sip-users", "/spreadsheets/sip-users"} {
		_, text := f.ask("operator", http.MethodGet, rest.Prefix+path, "")
		for _, secret := range secrets {
			if strings.Contains(string(text), secret) {
				f.Errorf("%s shows a secret", path)
			}
		}
	}
}

func (f *fixture) giveOldDomain() {
	f.exchanges([]exchange{{"operator", "PATCH /customers/" + string(f.one.customer.ID), `{"domain":"` + oldDomain + `"}`, 200, oldDomain}})
}

func TestExtensionsOfFusionPBX(t *testing.T) {
	const file = "" +
		`extension,number_alias,password,effective_caller_id_name,outbound_caller_id_number,user_context,call_group,toll_allow,enabled
201,,made-up-secret,"Front Desk",18001,one.example.com,sales,domestic,true
202,,made-up-secret,Store,,one.example.com,,,false
hall,203,made-up-secret,,18002,lobby.one.example.com,,,1
204,,made-up-secret,Gone,,one.example.com,,,
`
	f := newFixture(t, false)
	f.importSays(usersOfOne+"&dryRun=true", file, `"name":"201"`, `one.example.com\" is not used`)
	f.importSays(usersOfOne+"&dryRun=true", "extension,call_group\n201.0,a\n1.203,a\n2.01E+02,a\nabout 201,a\n#REF!,a\n", `"refused":5`)
	f.giveOldDomain()
	f.importSays(usersOfOne, file, `"new":2`, `"ignored":["toll_allow"]`, "disabled users are left out: line 3, 5", "list again: line 4")
	f.importSays(usersOfOne+"&ignoreColumn=password", file, `"new":0,"changed":0,"same":2`)
	f.exchanges([]exchange{
		{"customer", "GET /sip-users/201@" + oldDomain, "", 200, `"Front Desk","number":"18001","extension":"201","pickupGroup":"sales"`},
		{"customer", "GET /sip-users/hall@" + oldDomain, "", 200, `"extension":"203"`},
	})
	f.wantPassword("201@"+oldDomain, oldPassword)
	_, export := f.ask("operator", http.MethodGet, rest.Prefix+"/spreadsheets/sip-users", "")
	f.importSays("sip-users", string(export), `"new":0,"changed":0`)
}

func TestHashesInPlaceOfPasswords(t *testing.T) {
	f := newFixture(t, false)
	hash := oldHash("201", oldDomain)
	kamailio := "id\tusername\tdomain\tpassword\tha1\tha1b\n1\t201\tone.example.com\tNULL\t" + strings.ToUpper(hash) + "\tx\n"
	f.importSays(usersOfOne, kamailio, "first give the customer that SIP domain")
	f.giveOldDomain()
	f.importSays(usersOfOne+"&prefix=one-", kamailio, `valid only for the name \"201\"`)
	report := f.importSays(usersOfOne, kamailio+"2\t201\ttwo.example.com\t\t"+oldHash("201", "two.example.com")+"\tx\n",
		`"new":1`, `"ignored":["id","ha1b"]`, "the customer's are left out: line 3")
	report += f.importSays(usersOfOne, "username,ha1\n209,"+hash+"0\n", "32 hexadecimal digits")
	if strings.Contains(strings.ToLower(report), hash) || strings.Contains(report, "passwordFile") {
		t.Errorf("the report has a secret: %s", report)
	}

	pjsip := "id,username,password,md5_cred,realm\na,202,," + oldHash("202", oldDomain) + ",\n"
	f.importSays(usersOfOne, pjsip, `valid only in the realm \"asterisk\"`)
	f.importSays(usersOfOne+"&hashRealm="+oldDomain, pjsip+"b,203,made-up-secret,,asterisk\n", `"new":2`)
	f.importSays(usersOfOne+"&hashRealm="+oldDomain, "name,md5secret,callerid\n204,"+oldHash("204", oldDomain)+",Ann <18001>\n",
		`"new":"Ann"`, `"new":"18001"`)
	f.importSays(usersOfOne, "id,a1-hash\n205,"+oldHash("205", oldDomain)+"\n", `"new":1`)
	f.importSays(usersOfOne, "username,realm,password\n206,One.Example.com,made-up-secret\n", `"new":1`)
	f.importSays(usersOfOne, "username\n208\n208@one.example.com\n", "line 2 describes the same SIP user")

	const user = " /sip-users/207@" + oldDomain
	field := `"passwordHash":"` + oldHash("207", oldDomain) + `"`
	f.exchanges([]exchange{
		{"operator", "PUT" + user, `{"account":"account one"}`, 422, "either a password or its hash"},
		{"operator", "PUT" + user, `{"account":"account one","password":"long enough",` + field + `}`, 422, "either a password"},
		{"operator", "PUT" + user, `{"account":"account one","passwordHash":"` + hash + `"}`, 200, "207"},
		{"customer", "PATCH" + user, "{" + field + "}", 403, "only an operator"},
		{"operator", "PATCH" + user, "{" + field + "}", 200, "207"},
	})
	for _, name := range []string{"201", "202", "203", "204", "205", "206", "207"} {
		f.wantPassword(name+"@"+oldDomain, oldPassword)
	}
	f.wantUnpublished(hash, strings.ToUpper(hash), oldHash("207", oldDomain))
}

func TestColumnsAreMapped(t *testing.T) {
	const file = "Staff\nLogin;Number;Kennwort;Aktiv;Name\nkim;301;made-up-secret;ja;Kim\nlou;302;;nein;Lou\n"
	const dry = usersOfOne + "&dryRun=true"
	f := newFixture(t, false)
	f.importSays(dry, file, "--column username=HEADING")
	f.importSays(dry+"&column=username", file, "write FIELD=COLUMN")
	f.importSays(dry+"&column=login=Login", file, `there is no field \"login\"`)
	f.importSays(dry+"&column=username=User", file, `row 2 has no column named \"User\"`)
	f.importSays(dry+"&column=username=9", file, "there is no column 9")
	f.importSays(dry+"&noHeadings=true", file, "needs the numbers")
	f.importSays(dry+"&column=username=1", file, `"new":2`, "row 2 is read as the headings")
	f.importSays(dry+"&column=username=2&noHeadings=true", "x,kim\ny,lou\n", `"new":2`, `"ignored":["no. 1"]`)
	f.importSays(dry+"&column=name=description", "extension,call_group,description\n303,a,Hall\n", `"new":"Hall"`, `"ignored":[]`)
	f.importSays(usersOfOne+"&column=username=login&column=extension=Number&column=password=3&column=enabled=Aktiv&ignoreColumn=Name", file,
		`"new":1`, `"ignored":["Name"]`, `{"name":"extension","new":"301"}`, "left out: line 4")
	f.wantPassword("kim", oldPassword)
	f.importSays("customers?column=name=Firma", "Name,Firma\nMs Lee,Zeta\n", `"name":"Zeta","outcome":"new"`, `"ignored":["Name"]`)
}

func TestGeneratedPasswordsAreShownOnce(t *testing.T) {
	const file = "username,name,password\n007,=1+1,\nkim,,made-up-secret\nTotal,2,\n"
	f := newFixture(t, false)
	load := func(query string) (r v1.Import) {
		f.must(json.Unmarshal([]byte(f.importSays(usersOfOne+query, file, `"refused":0`)), &r))
		return r
	}
	dry, first, again := load("&dryRun=true"), load(""), load("")
	password := first.Lines[0].Password
	if want := "username,domain,name,password\n'007,,'=1+1," + password + "\n"; first.PasswordFile != want {
		t.Errorf("the file is %q, want %q", first.PasswordFile, want)
	}
	shown := dry.PasswordFile + dry.Lines[0].Password + first.Lines[1].Password + again.PasswordFile + again.Lines[0].Password
	if shown != "" {
		t.Errorf("also shown: %q", shown)
	}
	f.wantPassword("007", password)
	f.wantUnpublished(password)
}

func TestPortalImportsAnyUserList(t *testing.T) {
	f := newFixture(t, false)
	b := f.portal(t, "operator")
	file := filepath.Join(t.TempDir(), "staff.csv")
	f.must(os.WriteFile(file, []byte("Login;Floor\nkim;2\n"), 0o600))
	b.Evaluate("location.hash = '#/spreadsheets/sip-users'")
	b.Type("[name=account]", "account one")
	b.Choose("[type=file]", file)
	b.Shows("username=HEADING under “Other headings”")
	b.Evaluate("document.querySelector('main summary').click()")
	b.Type("[name=column]", "username = Login")
	b.Press("\t")
	b.Shows("1 new", "Not read: Floor")
	b.Click("main", "Import 1 line")
	b.Shows("Imported 1 line.", "not shown again")
	b.Evaluate(`{
		const create = URL.createObjectURL;
		URL.createObjectURL = blob => {
			blob.text().then(text => document.body.append(Object.assign(document.createElement('pre'), { id: 'saved', textContent: text })));
			return create(blob);
		};
	}; 0`)
	b.Click("main", "Download the passwords")
	_, password, _ := strings.Cut(b.Read("#saved"), "kim,,,")
	f.wantPassword("kim", strings.TrimSpace(password))
}

func TestListsKeepDomainsApart(t *testing.T) {
	const tenants = "extension,password,user_context\n301,made-up-secret,one.example.com\n302,made-up-secret,two.example.com\n"
	f := newFixture(t, false)
	f.importSays("sip-users?account=account+two", "username,password\n301,"+oldPassword+"\n", `"new":1`)
	f.importSays(usersOfOne+"&dryRun=true", tenants, `"refused":2`, "several SIP domains")
	f.giveOldDomain()
	f.importSays(usersOfOne, tenants, `"new":1`, "left out: line 3")
	f.importSays("sip-users", "username,domain,password\n301,one.example.com,another-secret\n", `"changed":1`)
	f.wantPassword("301@"+oldDomain, "another-secret")
	f.wantPassword("301", oldPassword)
	f.importSays("sip-users?dryRun=true", "username,display name,password\n301,Kim,short\n", `"refused":1`)
}
