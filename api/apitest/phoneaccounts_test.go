package apitest

import (
	"encoding/json"
	"net/http"
	"regexp"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/screening"
)

// phoneSettings makes a request that returns a password, and checks that the user has it.
func (f *fixture) phoneSettings(token, path, body string) (v v1.PhoneSettings) {
	f.Helper()
	status, text := f.ask(token, http.MethodPost, rest.Prefix+path, body)
	if status >= 300 {
		f.Fatalf("POST %s by %s: %d %s", path, token, status, text)
	}
	f.must(json.Unmarshal([]byte(text), &v))
	u, err := f.store.SIPUser(f.Context(), v.Realm, v.Username)
	if want, _ := screening.HA1(v.Username, v.Realm, v.Password); err != nil || u.HA1MD5 != want || len(v.Password) != 20 {
		f.Errorf("%+v are not the credentials of %+v: %v", v, u, err)
	}
	return v
}

func TestCustomersManageTheirOwnSIPUsers(t *testing.T) {
	f := newFixture(t, false)
	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers, c.PhoneServer = 2, "sip.example.com" })
	const annOfOne = `{"username":"ann","account":"account one"}`
	if exact := f.phoneSettings("operator", "/sip-users", `{"username":"ann","account":"account two"}`); exact.Username != "ann" {
		t.Errorf("the operator's user is %q", exact.Username)
	}
	ann := f.phoneSettings("customer", "/sip-users", `{"username":"ann","account":"account one","extension":"101"}`)
	if !regexp.MustCompile(`^ann\.\w{6}$`).MatchString(ann.Username) || ann.Server != "sip.example.com" {
		t.Errorf("the customer's user: %+v", ann)
	}
	namesake := f.phoneSettings("other", "/sip-users", `{"username":"`+ann.Username+`","account":"account two"}`)
	if namesake.Username == ann.Username {
		t.Error("another customer has taken the name")
	}
	path := "/sip-users/" + ann.Username
	if f.phoneSettings("customer", path+"/password", "").Password == ann.Password {
		t.Error("the password has stayed")
	}
	f.wants(f.changes("reset-sip-password"), "password >")
	f.exchanges([]exchange{
		{"reader", "GET " + path, "", 200, `"extension":"101"`},
		{"operator", "GET /sip-users?limit=1&customer=" + string(f.one.customer.ID), "", 200, `[{"username":"` + ann.Username},
		{"reader", "POST /sip-users", annOfOne, 403, ""},
		{"customer", "POST /sip-users", annOfOne, 409, "is taken"},
		{"customer", "POST /sip-users", `{"username":"` + ann.Username + `","account":"account one"}`, 409, "is taken"},
		{"operator", "POST /sip-users", annOfOne, 409, "is taken"},
		{"customer", "POST /sip-users", `{"username":"bob","account":"account two"}`, 422, "not found"},
		{"customer", "POST /sip-users", `{"username":"4989123456","account":"account one"}`, 422, "begin with a letter"},
		{"customer", "POST /sip-users", `{"username":"bob","account":"account one","password":"long enough"}`, 422, "password"},
		{"customer", "POST /sip-users", `{"username":"bob","account":"account one","number":"18002"}`, 422, "own access numbers"},
		{"customer", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 403, ""},
		{"other", "POST " + path + "/password", "", 404, ""},
		{"other", "DELETE " + path, "", 404, ""},
		{"customer", "POST /sip-users", `{"username":"bob","account":"account one"}`, 201, ""},
		{"customer", "POST /sip-users", `{"username":"cat","account":"account one"}`, 409, "limit of 2 SIP users"},
		{"customer", "DELETE " + path, "", 204, ""},
		{"customer", "POST /sip-users", `{"username":"cat","account":"account one"}`, 201, ""},
		{"operator", "POST /sip-users", `{"username":"dan","account":"account one"}`, 201, ""},
	})

	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers = 0 })
	f.exchanges([]exchange{
		{"customer", "POST /sip-users", annOfOne, 403, "ask the operator"},
		{"customer", "POST /sip-users/dan/password", "", 403, "ask the operator"},
		{"customer", "DELETE /sip-users/dan", "", 403, "ask the operator"},
		{"operator", "DELETE /sip-users/dan", "", 204, ""},
	})
}
