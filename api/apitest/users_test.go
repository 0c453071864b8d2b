package apitest

import (
	"net/http"
	"strings"
	"testing"
)

// The right to dial out, the display name and the caller ID change only when a request names them. Customers manage them for their
// own users.
func TestCallingSettingsOfSIPUsers(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	const login, all = `"account":"account one","password":"long enough"`, `"callsOut":false,"name":"Ann Lee","number":"49891234567"`
	for _, c := range []struct {
		token, request, body string
		status               int
		want                 string
	}{
		{"operator", "POST /numbers", `{"number":"+49 89 1234567","customerId":"one"}`, 201, ""},
		{"operator", "POST /numbers", `{"number":"+49 89 2222222","customerId":"two"}`, 201, ""},
		{"operator", "POST /numbers", `{"number":"+49 89 3333333"}`, 201, ""},
		{"operator", "PUT /sip-users/bob", `{` + login + `}`, 200, `"callsOut":true`},
		{"operator", "PUT /sip-users/ann", `{` + login + `,"callsOut":false,"name":" Ann  Lee","number":"+49 89 1234567"}`, 200, all},
		{"operator", "PUT /sip-users/ann", `{` + login + `}`, 200, all},
		{"operator", "PATCH /sip-users/ann", `{"username":"anne","password":"another one"}`, 200, all},
		{"reader", "GET /sip-users/anne", "", 200, all},
		{"customer", "GET /sip-users", "", 200, all},
		{"other", "GET /sip-users", "", 200, `"items":[]`},
		{"other", "GET /sip-users/anne", "", 404, `SIP user \"anne\": not found`},
		{"other", "PATCH /sip-users/anne", `{"callsOut":true}`, 404, `SIP user \"anne\": not found`},
		{"reader", "PATCH /sip-users/anne", `{"callsOut":true}`, 403, ""},
		{"customer", "PATCH /sip-users/anne", `{"password":"long enough"}`, 403, "only an operator"},
		{"customer", "PATCH /sip-users/anne", `{"number":"+49 89 2222222"}`, 422, "own access numbers"},
		{"operator", "PATCH /sip-users/anne", `{"number":"+49 89 2222222"}`, 422, "own access numbers"},
		{"customer", "PATCH /sip-users/anne", `{"number":"+49 89 3333333"}`, 422, "own access numbers"},
		{"customer", "PATCH /sip-users/anne", `{"name":"Ann\u0007"}`, 422, "control character"},
		{"customer", "PATCH /sip-users/anne", `{"callsOut":true,"name":"","number":""}`, 200, `"callsOut":true}`},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if status, text := f.ask(c.token, method, "/api/v1"+path, c.body); status != c.status || !strings.Contains(text, c.want) {
			t.Errorf("%s by %s, %s: %d %s; want %d %s", c.request, c.token, c.body, status, text, c.status, c.want)
		}
	}
	var changes []string
	for _, e := range f.trail("customer", "operation=edit-sip-user") {
		for _, d := range e.Fields {
			if e.Refused == 0 {
				changes = append(changes, d.Name+" "+d.Old+">"+d.New)
			}
		}
	}
	f.wants(strings.Join(changes, ", "), "callsOut false>true, name Ann Lee>, number 49891234567>, password >, username ann>anne")

	f.wants(f.imported("operator", "sip-users", "username,calls out,name,number\nbob,no,Bob,+49 89 1234567\n"),
		"2 bob changed calls out yes>no name >Bob number >49891234567")
	_, file := f.ask("operator", http.MethodGet, "/api/v1/spreadsheets/sip-users?format=csv&raw=true", "")
	if !strings.Contains(file, "no,Bob,") {
		t.Errorf("the export lacks the settings:\n%s", file)
	}
}
