package apitest

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/v1"
)

// A carrier is created and updated by name. Its password is never returned, is kept if omitted, and is removed with the user name.
func TestCarrierKeepsItsPassword(t *testing.T) {
	f := newFixture(t, false)
	const path = "/api/v1/carriers/Example%20Telecom"
	made := put[v1.Carrier](f, http.StatusOK, http.MethodPut, path, `{"address":"sip.example.net","username":"trunk","password":"geheim"}`)
	if made.Name != "Example Telecom" || made.Before != "+" || made.Transport != "udp" {
		t.Errorf("%+v", made)
	}
	password := func() string {
		c, err := f.store.CarrierNamed(t.Context(), made.ID)
		f.must(err)
		return c.Password
	}
	put[v1.Carrier](f, http.StatusOK, http.MethodPut, path, `{"address":"192.0.2.9:5080","username":"trunk","before":""}`)
	if password() != "geheim" {
		t.Errorf("the password is %q", password())
	}
	put[v1.Carrier](f, http.StatusOK, http.MethodPut, path, `{"address":"192.0.2.9:5080"}`)
	if password() != "" {
		t.Error("the password stays without a user name")
	}
	for _, what := range []string{"/api/v1/carriers", "/api/v1/audit?limit=100"} {
		if _, body := f.ask("operator", http.MethodGet, what, ""); strings.Contains(body, "geheim") || !strings.Contains(body, "Example Telecom") {
			t.Errorf("%s: %s", what, body)
		}
	}
}

// A number without a route is not called, and the error names the fix.
func TestNoRouteToANumber(t *testing.T) {
	f := newFixture(t, false)
	status, body := f.ask("operator", http.MethodPost, "/api/v1/test-calls", `{"number":"+49 89 12345678"}`)
	if status != http.StatusUnprocessableEntity || !strings.Contains(body, "no route matches") {
		t.Errorf("%d %s", status, body)
	}
	put[v1.Route](f, http.StatusCreated, http.MethodPost, "/api/v1/routes", `{"carrier":"gateway","prefix":"+49"}`)
	v := put[v1.TestCall](f, http.StatusOK, http.MethodPost, "/api/v1/test-calls", `{"number":"+49 89 12345678"}`)
	if v.Outcome != "failed" || len(v.Attempts) != 1 || v.Attempts[0].SIPStatus != 503 {
		t.Errorf("%+v", v)
	}
}

// A client that does not know the SIP settings leaves them alone. The audit trail has no values of headers.
func TestCarrierKeepsItsSIPSettings(t *testing.T) {
	f := newFixture(t, false)
	set := func(more string) v1.Carrier {
		return put[v1.Carrier](f, http.StatusOK, http.MethodPut, "/api/v1/carriers/Secure", `{"address":"sip.example.net",`+more+`}`)
	}
	want := v1.CarrierSIP{
		FromDomain: "example.net", FromUser: "pilot", IdentityHeader: "preferred", Privacy: "header", Proxy: "sbc.example.net",
		Login: "login", Headers: []string{"X-Token: geheim"}, Redirects: "same-number", RedirectHosts: []string{"192.0.2.0/24"},
		SRTP: "sdes", TLSName: "tls.example.net", TLSWildcard: true, ForwardedCallerID: "own",
	}
	text, err := json.Marshal(want)
	f.must(err)
	set(`"transport":"tls","username":"u","sip":` + string(text))
	if got := set(`"transport":"tls","username":"u","off":true`); !reflect.DeepEqual(got.SIP, want) || got.Transport != "tls" {
		t.Errorf("%+v", got)
	}
	if _, body := f.ask("operator", http.MethodGet, "/api/v1/audit?limit=100", ""); strings.Contains(body, "geheim") ||
		!strings.Contains(body, "sbc.example.net") {
		t.Errorf("the audit trail: %s", body)
	}
	for more, fix := range map[string]string{
		`"username":"u"`: "use the transport tls",
		`"sip":{"redirects":"any-number","redirectHosts":["a b"]}`:           "*.example.net",
		`"sip":{"forwardedCallerId":"own-identity","identityHeader":"none"}`: "it needs an identity header",
		`"sip":{"headers":["Via: x"]}`:                                       "only the node may set it",
	} {
		status, body := f.ask("operator", http.MethodPut, "/api/v1/carriers/Secure", `{"address":"sip.example.net",`+more+`}`)
		if status != http.StatusUnprocessableEntity || !strings.Contains(body, fix) {
			t.Errorf("%s: %d %s", more, status, body)
		}
	}
	if got := set(`"sip":{}`); !reflect.DeepEqual(got.SIP, v1.CarrierSIP{}) {
		t.Errorf("after a reset: %+v", got.SIP)
	}
}

func TestTheCallerIDOfForwardedCallsWaitsForTheUpgrade(t *testing.T) {
	f := newFixture(t, false)
	f.config.Cluster = withAnOlderNode{f.config.Cluster}
	f.handler = api.New(f.config)
	f.server.Config.Handler = f.handler
	for value, want := range map[string]int{"original": http.StatusOK, "own": http.StatusConflict, "own-identity": http.StatusConflict} {
		request := `{"address":"sip.example.net","sip":{"forwardedCallerId":"` + value + `"}}`
		if status, body := f.ask("operator", http.MethodPut, "/api/v1/carriers/Strict", request); status != want {
			t.Errorf("%s: %d %s, want %d", value, status, body, want)
		}
	}
}
