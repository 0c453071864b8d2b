package auth

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// An unavailable provider is retried, and the authorization URL does not reveal the browser's secret.
func TestUnavailableProviderIsRetried(t *testing.T) {
	unavailable := true
	var server *httptest.Server
	server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if unavailable {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintf(w, `{"issuer":%q,"authorization_endpoint":%q}`, server.URL, server.URL+"/sign-in")
	}))
	defer server.Close()
	p := NewProvider(ProviderConfig{Issuer: server.URL, ClientID: "conclave", Scopes: []string{"profile", "email"},
		Return: "https://conferences.example.com/console/"})
	if _, err := p.Address(t.Context(), "browser's"); err == nil {
		t.Error("it was found while it was away")
	}
	unavailable = false
	address, err := p.Address(t.Context(), "browser's")
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	if q.Get("scope") != "openid profile email" || q.Get("redirect_uri") != p.Return || q.Get("code_challenge_method") != "S256" || len(q.Get("nonce")) != 43 || strings.Contains(address, "browser") {
		t.Error(address)
	}
	if !isOwnState("browser's", q.Get("state")) || isOwnState("another's", q.Get("state")) || isOwnState("", deriveFromSecret("", oidcState)) {
		t.Error("the state does not tell the browser")
	}
}
