package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/screening"
)

const staffOfOne = "/customers/one/employees"

func newStaffFixture(t *testing.T) *fixture {
	f := newFixture(t, false)
	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers = 4 })
	return f
}

// hire adds an employee with a role, who signs in.
func (f *fixture) hire(role string) (e v1.Employee, session *tab) {
	f.Helper()
	email := role + "@one.example"
	body := fmt.Sprintf(`{"name":"Kim","email":%q,"role":%q}`, email, role)
	f.must(json.Unmarshal([]byte(f.answers(http.StatusCreated, "customer", http.MethodPost, staffOfOne, body)), &e))
	f.exchanges([]exchange{{"customer", "PATCH /people/" + email, `{"password":"` + annsPassword + `"}`, 200, e.SIPUser.Username}})
	session = &tab{f: f}
	session.signIn(email, annsPassword)
	return e, session
}

func TestAnEmployeeIsOneEntry(t *testing.T) {
	f := newStaffFixture(t)
	const add, first = "POST " + staffOfOne, staffOfOne + "/101"
	taken := f.one.person.Email
	f.exchanges([]exchange{
		{"customer", add, `{"name":"Half","email":"` + taken + `"}`, 409, "e-mail address"},
		{"customer", add, `{"name":"Half","email":"half@one.example","extension":"1x"}`, 422, "extension"},
		{"customer", add, `{"name":"Half","role":"customer"}`, 422, "needs an address"},
		{"operator", add, `{"name":"Half","account":"account two"}`, 422, "not found"},
		{"customer", "GET " + staffOfOne + "?search=half", "", 200, `"items":[]`},

		{"customer", add, `{"name":"Jürgen O'Neil","email":"J@one.example"}`, 201, `"sipUser":"jurgen.oneil.`},
		{"customer", add, `{"name":"Jürgen O'Neil"}`, 201, `"username":"jurgen.oneil102.`},
		{"customer", add, `{"name":"李明","extension":"101"}`, 409, "extension"},
		{"customer", add, `{"name":"李明"}`, 201, `"phoneSettings"`},
		{"customer", "GET /customers/one/employee-defaults", "", 200, `"104"`},
		{"customer", "GET " + first, "", 200, `"voiceMail":"on","email":"j@one.example"`},
		{"other", "GET /customers/two/employees/101", "", 404, ""},

		{"customer", "PATCH " + first, `{"name":"Half","email":"` + taken + `"}`, 409, ""},
		{"customer", "PATCH " + first, `{"name":"Half","extension":"102"}`, 409, ""},
		{"customer", "GET " + staffOfOne + "?search=half", "", 200, `"items":[]`},
		{"customer", "PATCH " + first, `{"name":"Jo","email":"jo@one.example","role":"customer"}`, 200, `"sipUser":"jurgen.oneil.`},
		{"customer", "GET /sip-users?search=jo@one", "", 200, `"name":"Jo"`},
		{"customer", "GET /people/jo@one.example", "", 200, `"name":"Jo"`},

		{"customer", "PATCH " + staffOfOne + "/103", `{"email":"li@one.example"}`, 200, `"sipUser":"user103.`},
		{"customer", "PATCH " + staffOfOne + "/" + taken, `{"extension":"200"}`, 200, `"sipUser":"ann.one.`},
		{"customer", add, `{"name":"Fifth"}`, 409, "limit"},
	})
	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers, c.Cluster = 0, withAnOlderNode{c.Cluster} })
	f.exchanges([]exchange{
		{"customer", "DELETE " + first, "", 403, "ask the operator"},
		{"customer", "GET /people/jo@one.example", "", 200, ""},
		{"customer", "PATCH " + staffOfOne + "/103", `{"role":"readonly"}`, 409, "upgrade"},
	})
}

func TestRemovalEndsAnEmployeesAccess(t *testing.T) {
	f := newStaffFixture(t)
	f.exchanges([]exchange{{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""}})
	for _, role := range []string{"member", "readonly", "customer"} {
		e, session := f.hire(role)
		softphone, user := session.phone(), "/sip-users/"+e.SIPUser.Username
		f.addDevice(e.SIPUser.Username, "Desk")
		session.is(http.StatusOK, http.MethodPatch, rest.Prefix+user+"/forwarding", `{"doNotDisturb":true}`)
		if role == "customer" {
			session.is(http.StatusConflict, http.MethodDelete, rest.Prefix+staffOfOne+"/"+e.ID, "")
		} else {
			session.is(http.StatusForbidden, http.MethodPatch, rest.Prefix+"/sip-users/bob/forwarding", `{"doNotDisturb":true}`)
		}
		f.exchanges([]exchange{
			{"customer", "DELETE " + staffOfOne + "/" + e.ID, "", 204, ""},
			{"customer", "GET " + user, "", 404, ""},
			{"customer", "GET /people/" + e.ID, "", 404, ""},
			{"customer", "GET /devices", "", 200, `"items":[]`},
		})
		session.is(http.StatusUnauthorized, http.MethodGet, rest.Prefix+"/session", "")
		if softphone() == screening.Accepted {
			t.Errorf("the softphone of a removed %s still registers", role)
		}
	}
}

func TestASharedPhoneOutlastsOneOfItsPeople(t *testing.T) {
	f := newStaffFixture(t)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/desk", `{"name":"Desk","email":"early@one.example",` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /people", `{"email":"early@one.example","role":"receptionist","sipUser":"desk"}`, 201, ""},
		{"customer", "POST /people", `{"email":"late@one.example","role":"receptionist","sipUser":"desk"}`, 201, ""},
		{"customer", "PATCH " + staffOfOne + "/early@one.example", `{"name":"Eve"}`, 200, `"shared":true`},
		{"customer", "DELETE " + staffOfOne + "/early@one.example", "", 204, ""},
		{"customer", "GET /sip-users/desk", "", 200, `"name":"Desk"`},
		{"customer", "GET /sip-users?search=early", "", 200, `"items":[]`},
		{"customer", "DELETE /sip-users/desk", "", 204, ""},
		{"customer", "PATCH " + staffOfOne + "/late@one.example", `{"name":"Lee"}`, 200, `"name":"Lee"`},
	})
}
