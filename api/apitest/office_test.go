package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/store"
)

// exchange is a request, and the status and a part of the body that it must get.
type exchange struct {
	token, request, body string
	status               int
	want                 string
}

func (f *fixture) exchanges(list []exchange) {
	f.Helper()
	for _, c := range list {
		method, path, _ := strings.Cut(c.request, " ")
		if status, text := f.ask(c.token, method, rest.Prefix+path, c.body); status != c.status || !strings.Contains(text, c.want) {
			f.Errorf("%s by %s, %s: %d %s; want %d %s", c.request, c.token, c.body, status, text, c.status, c.want)
		}
	}
}

// reconfigure replaces the API by one with other settings.
func (f *fixture) reconfigure(change func(*backend.Config)) {
	change(&f.config)
	f.handler = api.New(f.config)
	f.server.Close()
	f.server = httptest.NewServer(f.handler)
	f.Cleanup(f.server.Close)
}

func (f *fixture) inGermany() {
	country, err := telephone.In("DE")
	f.must(err)
	f.reconfigure(func(c *backend.Config) { c.Country = country })
}

// changes returns the fields that the entries of an operation show to a customer, the newest first.
func (f *fixture) changes(operation string) string {
	var changes []string
	for _, e := range f.trail("customer", "operation="+operation) {
		for _, d := range e.Fields {
			changes = append(changes, d.Name+" "+d.Old+">"+d.New)
		}
	}
	return strings.Join(changes, ", ")
}

const loginOfOne, loginOfTwo = `"account":"account one","password":"long enough"`, `"account":"account two","password":"long enough"`

func TestOfficeSettings(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.inGermany()
	const get, edit = "GET /customers/one/office", "PATCH /customers/one/office"
	f.exchanges([]exchange{
		{"reader", get, "", 200, `"voiceMail":false,"ringSeconds":20,"parkSeconds":120,"codes":[{"feature":"park"`},
		{"customer", edit, `{"voiceMail":true,"ringSeconds":15,"codes":{"park":"70","redial":"off"},"speedDials":{"1":"bob","2":"102"}}`,
			200, `"code":"70","default":"*70","custom":true,"argument":"slot"`},
		{"reader", get, "", 200, `"label":"Redial","code":"","default":"*66","custom":true`},
		{"customer", edit, `{"codes":{"park":"default"},"speedDials":{"1":""}}`, 200, `"speedDials":{"2":"102"}`},
		{"reader", get, "", 200, `"code":"*70","default":"*70","custom":false`},
		{"other", "GET /customers/two/office", "", 200, `"voiceMail":false`},
		{"customer", edit, `{"codes":{"park":"*97"}}`, 422, "also the code of voice-mail"},
		{"customer", edit, `{"codes":{"prak":"default"}}`, 422, "write one of park, pickup"},
		{"customer", edit, `{"codes":{"redial":"110"}}`, 422, "emergency number"},
		{"customer", edit, `{"codes":{"redial":"999"}}`, 422, "emergency number"},
		{"customer", edit, `{"speedDials":{"x":"bob"}}`, 422, "one to three digits"},
	})
	f.wants(f.changes("edit-office"), "codes.park 70>, speedDials.1 bob>, codes.park >70, codes.redial >off, ringSeconds 20>15, "+
		"speedDials.1 >bob, speedDials.2 >102, voiceMail false>true")
}

func TestOfficeFieldsOfSIPUsers(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.inGermany()
	const all = `"extension":"101","pickupGroup":"Sales","voiceMail":"on","email":"ann@example.com"`
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `,` + all + `}`, 200, all},
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, all},
		{"operator", "PUT /sip-users/zoe", `{` + loginOfTwo + `,"extension":"101"}`, 200, `"extension":"101"`},
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `,"extension":"101"}`, 409, "the SIP user ann has the extension 101"},
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "PUT /sip-users/300", `{` + loginOfOne + `,"extension":"300"}`, 200, ""},
		{"operator", "PUT /sip-users/301", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "PATCH /sip-users/bob", `{"extension":"301"}`, 409, "name of another SIP user"},
		{"other", "PATCH /sip-users/zoe", `{"extension":"301"}`, 200, ""},
		{"customer", "PATCH /sip-users/bob", `{"extension":"112"}`, 422, "emergency number"},
		{"customer", "PATCH /sip-users/bob", `{"extension":"1234567"}`, 422, "up to 6 digits"},
		{"customer", "PATCH /sip-users/bob", `{"email":"bob"}`, 422, "write it like"},
		{"customer", "PATCH /sip-users/bob", `{"extension":"102","voiceMail":"off"}`, 200, `"extension":"102","voiceMail":"off"}`},
		{"customer", "PATCH /sip-users/bob", `{"voiceMail":"default"}`, 200, `"extension":"102"}`},
	})
	f.wants(f.changes("edit-sip-user"), "voiceMail off>, extension >102, voiceMail >off")

	f.imported("operator", "sip-users", "username,extension,voice mail,e-mail\nann,102,-,\nbob,101,ON,bob@example.com\n")
	_, file := f.ask("operator", http.MethodGet, rest.Prefix+"/spreadsheets/sip-users?format=csv&raw=true", "")
	for _, want := range []string{"102,Sales,,ann@example.com", "101,,on,bob@example.com"} {
		if !strings.Contains(file, want) {
			t.Errorf("after a swap, the export lacks %s:\n%s", want, file)
		}
	}
}

// The state of a user outlasts a change of its name, and does not pass to a later user of that name.
func TestOfficeStateFollowsItsUser(t *testing.T) {
	f := newFixture(t, false)
	settings, customer := usersettings.NewForwarding(f.config.OfficeState), f.one.customer.ID
	stored := func(name string) store.SIPUser {
		u, err := f.store.SIPUser(t.Context(), "conclave", name)
		f.must(err)
		return u
	}
	withoutID := store.SIPUser{Username: "ann", Realm: "conclave", AccountID: f.one.account.ID, Extension: "101",
		HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
	f.must(f.store.PutSIPUser(t.Context(), withoutID))
	f.must(settings.SetDoNotDisturb(customer, withoutID, true))
	f.exchanges([]exchange{
		{"operator", "PATCH /sip-users/ann", `{"username":"anne","password":"long enough"}`, 200, `"extension":"101"`},
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
	})
	anne := stored("anne")
	if !settings.DoNotDisturb(customer, anne) || settings.DoNotDisturb(customer, stored("ann")) {
		t.Error("do not disturb has not followed the renamed user")
	}
	f.exchanges([]exchange{{"operator", "DELETE /sip-users/anne", "", 204, ""}})
	if settings.DoNotDisturb(customer, anne) {
		t.Error("the state of a removed user remains")
	}
}

func TestForwardingAndSpeedDials(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	const forward, dials = "PATCH /sip-users/ann/forwarding", "PATCH /sip-users/ann/speed-dials"
	tooMany := map[string]string{}
	for i := range usersettings.MaxEntries {
		tooMany[fmt.Sprint(100+i)] = "bob"
	}
	body, err := json.Marshal(v1.SpeedDials{SpeedDials: tooMany})
	f.must(err)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"customer", forward, `{"busy":" 4989123456 ","doNotDisturb":true}`, 200, `"always":"","busy":"+4989123456"`},
		{"customer", forward, `{"always":"4989123456","noAnswer":"112"}`, 422, `ann cannot forward calls to \"112\": emergency`},
		{"customer", forward, `{"always":"tel:+49-89-123456;ext=12"}`, 422, `has an extension`},
		{"customer", forward, `{"always":"+49 89 123456; ext=12"}`, 422, `has an extension`},
		{"reader", "GET /sip-users/ann/forwarding", "", 200, `{"always":"","busy":"+4989123456","noAnswer":"","unregistered":"","mobile":"","doNotDisturb":true}`},
		{"customer", forward, `{"busy":""}`, 200, `"busy":"","noAnswer":"","unregistered":"","mobile":"","doNotDisturb":true`},
		{"customer", dials, `{"speedDials":{"1":"102","2":"bob"}}`, 200, `{"1":"102","2":"bob"}`},
		{"customer", dials, `{"speedDials":{"1":"","x":"bob"}}`, 422, "one to three digits"},
		{"customer", dials, string(body), 422, "at most 100"},
		{"customer", dials, `{"speedDials":{"2":""}}`, 200, `{"1":"102"}`},
		{"other", "GET /sip-users/ann/forwarding", "", 404, `SIP user \"ann\": not found`},
		{"other", "GET /sip-users/ann/speed-dials", "", 404, `SIP user \"ann\": not found`},
		{"other", forward, `{"doNotDisturb":false}`, 404, `SIP user \"ann\": not found`},
		{"other", dials, `{"speedDials":{"1":""}}`, 404, `SIP user \"ann\": not found`},
	})
	f.wants(f.changes("edit-forwarding"), "busy +4989123456>, busy >+4989123456, doNotDisturb false>true")
}
