package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// Everything that can be made can be shown, changed and removed, by its name; what is in use says by whom,
// and a removed customer's past is still there.
func TestChangeAndRemove(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	for _, c := range []struct {
		method, path, body string
		status             int
		says               string
	}{
		{"POST", "/customers", `{"name":"Acme"}`, 201, `"name":"Acme"`},
		{"PATCH", "/customers/Acme", `{"name":" Acme  Ltd "}`, 200, `"name":"Acme Ltd"`},
		{"PATCH", "/customers/Acme%20Ltd", `{"name":"one"}`, 409, "taken"},
		{"POST", "/tariffs", `{"name":"Old prices","currency":"EUR"}`, 201, ""},
		{"PATCH", "/tariffs/Old%20prices", `{"name":"Prices"}`, 200, `"Prices"`},
		{"POST", "/accounts", `{"customerId":"Acme Ltd","name":"conf99","tariffId":"Prices","openingBalance":"5.00"}`, 201, `"customerName":"Acme Ltd"`},
		{"DELETE", "/customers/Acme%20Ltd", "", 409, "Acme Ltd is in use by 1 account (conf99); remove what uses it first"},
		{"DELETE", "/tariffs/Prices", "", 409, "in use by 1 account (conf99)"},
		{"PATCH", "/accounts/conf99", `{"name":"conf100"}`, 200, `"tariffName":"Prices"`},
		{"PUT", "/sip-users/carol", `{"account":"conf100","password":"long enough"}`, 200, `"accountName":"conf100"`},
		{"PATCH", "/sip-users/carol", `{"username":"caroline"}`, 422, "password"},
		{"PATCH", "/sip-users/carol", `{"username":"caroline","password":"long enough"}`, 200, `"username":"caroline"`},
		{"GET", "/sip-users/caroline", "", 200, `"accountName":"conf100"`},
		{"GET", "/sip-users", "", 200, `"accountName":"conf100"`},
		{"DELETE", "/accounts/conf100", "", 409, "1 SIP user (caroline)"},
		{"DELETE", "/sip-users/caroline", "", 204, ""},
		{"GET", "/sip-users/caroline", "", 404, ""},
		{"DELETE", "/accounts/conf100", "", 409, "its balance is 5.00 EUR"},
		{"POST", "/accounts/conf100/refunds", `{"amount":"5.00"}`, 201, ""},
		{"POST", "/numbers", `{"number":"+49 89 1234567","customerId":"Acme Ltd","codeSpace":"acme"}`, 201, `"customerName":"Acme Ltd"`},
		{"PATCH", "/numbers/+49%2089%201234567", `{"number":"+49 89 7654321","customerId":""}`, 200, `"number":"49897654321"`},
		{"PATCH", "/numbers/49897654321", `{"number":"18001"}`, 409, "already"},
		{"GET", "/numbers/+49897654321", "", 200, `"codeSpace":"acme"`},
		{"DELETE", "/numbers/18001", "", 409, "1 room (room one)"},
		{"DELETE", "/numbers/49897654321", "", 204, ""},
		{"DELETE", "/accounts/conf100", "", 204, ""},
		{"DELETE", "/customers/Acme%20Ltd", "", 204, ""},
		{"DELETE", "/tariffs/Prices", "", 204, ""},
		{"GET", "/accounts/conf100", "", 200, `"removedAt"`},
		{"GET", "/accounts/conf100/entries", "", 200, `"amount":"-5.00"`},
		{"GET", "/accounts?removed=true", "", 200, `"customerName":"Acme Ltd"`},
		{"PATCH", "/accounts/conf100", `{"blocked":false}`, 409, "restore it first"},
		{"POST", "/accounts/conf100/restore", "", 409, "the customer of conf100 is removed, too"},
		{"POST", "/customers/Acme%20Ltd/restore", "", 200, `"name":"Acme Ltd"`},
		{"POST", "/customers/Acme%20Ltd/restore", "", 409, "is not removed"},
		{"POST", "/tariffs/Prices/restore", "", 200, ""},
		{"POST", "/accounts/conf100/restore", "", 200, `"blocked":false`},
		{"PUT", "/products/Business", `{"currency":"EUR","services":[{"service":"conferencing","tariff":"Prices"}]}`, 200, ""},
		{"PATCH", "/products/Business", `{"name":"Business 2"}`, 200, `"service":"conferencing"`},
		{"DELETE", "/products/Business%202", "", 204, ""},
		{"PATCH", "/carriers/gateway", `{"name":"Gateway 2"}`, 200, `"address":"192.0.2.1"`},
	} {
		status, text := f.ask("operator", c.method, "/api/v1"+c.path, c.body)
		if status != c.status || !strings.Contains(text, c.says) {
			t.Errorf("%s %s %s: %d %s, want %d %s", c.method, c.path, c.body, status, text, c.status, c.says)
		}
	}
	if list := f.trail("operator", "object=Acme+Ltd"); len(list) < 3 || list[0].Operation != "restore-customer" {
		t.Errorf("the audit trail has %+v", list)
	}
}

func TestEditRulesAndTokens(t *testing.T) {
	f := newFixture(t, false)
	var rule, token struct{ ID string }
	_, text := f.ask("operator", http.MethodPost, "/api/v1/call-rules", `{"position":5,"action":"trust","source":"192.0.2.0/24"}`)
	f.must(json.Unmarshal([]byte(text), &rule))
	_, text = f.ask("operator", http.MethodPost, "/api/v1/tokens", fmt.Sprintf(`{"name":"new","role":"customer","customerId":%q}`, f.one.customer.ID))
	f.must(json.Unmarshal([]byte(text), &token))
	for _, c := range []struct {
		path, body string
		status     int
		says       string
	}{
		{"/call-rules/" + rule.ID, `{"position":6,"source":""}`, 200, `"position":6,"action":"trust"`},
		{"/call-rules/" + rule.ID, `{"source":"somewhere"}`, 422, "CIDR"},
		{"/call-rules/nothing", `{"position":6}`, 404, "not found"},
		{"/tokens/" + token.ID, `{"name":"export","expiresAt":"2026-04-01T00:00:00Z"}`, 200, `"customerName":"one"`},
		{"/tokens/" + token.ID, `{"expiresAt":"2020-04-01T00:00:00Z"}`, 422, "future"},
	} {
		if status, text := f.ask("operator", http.MethodPatch, "/api/v1"+c.path, c.body); status != c.status || !strings.Contains(text, c.says) {
			t.Errorf("%s %s: %d %s, want %d %s", c.path, c.body, status, text, c.status, c.says)
		}
	}
}
