package apitest

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// The users of withProvider's provider, and their password.
const (
	ours, strangers = "test-user@localhost", "test-user2"
	theirPassword   = "verysecure"
)

// withProvider sets up sign-in through a real provider on another site than the portal. One node starts the flow, and another finishes it.
func (f *fixture) withProvider(t *testing.T) {
	slog.SetDefault(slog.New(slog.NewTextHandler(io.Discard, nil))) // the example server uses the default logger
	server := httptest.NewUnstartedServer(nil)
	issuer := "http://" + strings.Replace(server.Listener.Addr().String(), "127.0.0.1", "localhost", 1)
	client := storage.WebClient("conclave", "secret", auth.ReturnURL(f.server.URL))
	server.Config.Handler = exampleop.SetupServer(issuer, storage.NewStorageWithClients(storage.NewUserStore(issuer), map[string]*storage.Client{"conclave": client}), nil, false)
	server.Start()
	t.Cleanup(server.Close)

	f.config.PortalURL = f.server.URL
	var nodes [2]http.Handler
	for i := range nodes {
		f.config.Provider = auth.NewProvider(auth.ProviderConfig{Issuer: issuer, ClientID: "conclave", Secret: "secret", Name: "Example",
			Return: auth.ReturnURL(f.server.URL)})
		nodes[i] = api.New(f.config)
	}
	mux := http.NewServeMux()
	mux.Handle("/api/", nodes[0])
	mux.Handle("PUT /api/v1/session/provider", nodes[1])
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
}

// identify signs in at the provider.
func identify(b *browser.Browser, name string) {
	b.Type("[name=username]", name)
	b.Type("[name=password]", theirPassword)
	b.Click("form", "Login")
}

// Invited people can sign in through a provider, and strangers cannot.
func TestSigningInByAProvider(t *testing.T) {
	f := newFixture(t, false)
	f.withProvider(t)
	p := put[v1.Person](f, http.StatusCreated, http.MethodPost, "/api/v1/people", fmt.Sprintf(`{"email":"carl@example.com","name":"Carl","role":"customer","customerId":%q}`, f.one.customer.ID))
	invited := put[v1.PersonLink](f, http.StatusOK, http.MethodPost, "/api/v1/people/"+p.ID+"/invitation", `{}`)

	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix)
	b.Click("main", "Sign in with Example")
	identify(b, ours)
	b.Shows("Your Example account is not connected to this portal. Ask for an invitation")
	b.Open("about:blank")
	b.Open(invited.Link)
	b.Shows("Welcome, Carl")
	b.Click("main", "Sign in with Example")
	identify(b, ours)
	b.Shows("Carl", "My account")
	b.Click("nav", "Sign out")
	b.Click("main", "Sign in with Example")
	identify(b, ours)
	b.Click("nav", "Employees")
	b.Click("tbody", "Carl")
	b.Shows("carl@example.com", "Example")
	b.Click("nav", "Sign out")
	b.Click("main", "Sign in with Example")
	identify(b, strangers)
	b.Shows("Ask for an invitation")

	b.Type("[name=email]", f.one.person.Email)
	b.Type("[name=password]", annsPassword)
	b.Click("form", "Sign in")
	b.Click("nav", "My account")
	b.Click("main", "Sign in with Example, too")
	b.Type("dialog [name=password]", annsPassword)
	b.Click("dialog", "Continue")
	identify(b, ours)
	b.Shows("This Example account is connected to another user")
	b.Click("main", "My account")
	b.Click("main", "Sign in with Example, too")
	b.Type("dialog [name=password]", annsPassword)
	b.Click("dialog", "Continue")
	identify(b, strangers)
	b.Shows("You sign in with Example, too", "this session")
	if n := b.Rows(); n != 1 {
		t.Errorf("%d sessions, after one has taken the place of the other", n)
	}
	b.Click("main", "Disconnect Example")
	b.Click("dialog", "Disconnect")
	b.Shows("Sign in with Example, too")
	b.Click("nav", "Employees")
	b.Click("tbody", "Carl")
	b.Click("main", "Disconnect Example")
	b.Shows("Disconnect Carl from Example?")
	b.Click("dialog", "Disconnect")
	b.Shows("Not invited")

	// One person starts a sign-in, and sends another to the provider to finish it.
	_, page := (&tab{f: f}).ask(http.MethodPost, "/api/v1/session/provider", `{}`)
	var sent v1.ProviderPage
	f.must(json.Unmarshal([]byte(page), &sent))
	b.Click("nav", "Sign out")
	b.Open(sent.URL)
	identify(b, ours)
	b.Shows("started in another browser")
}

// answered signs in at the provider without a browser, and returns its response.
func (f *fixture) answered(page string) (answer string) {
	f.Helper()
	res, err := http.Get(page)
	f.must(err)
	res.Body.Close()
	form := res.Request.URL
	res, err = http.PostForm(form.String(), url.Values{"id": {form.Query().Get("authRequestID")}, "username": {ours}, "password": {theirPassword}})
	f.must(err)
	res.Body.Close()
	back := res.Request.URL.Query()
	return fmt.Sprintf(`{"state":%q,"code":%q}`, back.Get("state"), back.Get("code"))
}

// Access to a person's mail yields a link, but no second factor. That is not enough through a provider either.
func TestALinkDoesNotStandForAnAuthenticator(t *testing.T) {
	f := newFixture(t, false)
	f.withProvider(t)
	signedIn, mailbox, email := &tab{f: f}, &tab{f: f}, f.one.person.Email
	signedIn.signIn(email, annsPassword)
	session := signedIn.cookies[0]
	_, err := f.store.EditPerson(t.Context(), store.Scope{}, f.one.person.ID, func(p *store.Person) error { p.Authenticator = "secret"; return nil }, "")
	f.must(err)
	invited := put[v1.PersonLink](f, http.StatusOK, http.MethodPost, "/api/v1/people/"+email+"/invitation", `{}`)
	link := invited.Link[strings.LastIndex(invited.Link, "/")+1:]
	mailbox.is(http.StatusForbidden, http.MethodPost, "/api/v1/session/provider", fmt.Sprintf(`{"link":%q}`, link))

	var sent v1.ProviderPage
	f.must(json.Unmarshal([]byte(mailbox.is(http.StatusOK, http.MethodPost, "/api/v1/session/provider", `{}`)), &sent))
	mailbox.cookies[0].Value += link // as if it had been sent there to connect
	if text := mailbox.is(http.StatusForbidden, http.MethodPut, "/api/v1/session/provider", f.answered(sent.URL)); !strings.Contains(text, "two-factor authentication") {
		t.Error(text)
	}

	f.must(json.Unmarshal([]byte(signedIn.is(http.StatusOK, http.MethodPost, "/api/v1/session/identity", fmt.Sprintf(`{"password":%q}`, annsPassword))), &sent))
	signedIn.cookies = append(signedIn.cookies, session)
	if text := signedIn.is(http.StatusOK, http.MethodPut, "/api/v1/session/provider", f.answered(sent.URL)); !strings.Contains(text, email) {
		t.Error(text)
	}
}

// A provider's response works once, only in the requesting browser, and only for a known person.
func TestAnswersOfAProvider(t *testing.T) {
	f := newFixture(t, false)
	b := &tab{f: f}
	if text := b.is(http.StatusOK, http.MethodGet, "/api/v1/session/provider", ""); text != "{}\n" {
		t.Error(text)
	}
	b.is(http.StatusConflict, http.MethodPost, "/api/v1/session/provider", `{}`)
	b.is(http.StatusForbidden, http.MethodPut, "/api/v1/session/provider", `{"state":"x"}`)
	f.withProvider(t)
	b.is(http.StatusNotFound, http.MethodPost, "/api/v1/session/provider", fmt.Sprintf(`{"link":%q}`, auth.NewSecret()))

	var sent v1.ProviderPage
	f.must(json.Unmarshal([]byte(b.is(http.StatusOK, http.MethodPost, "/api/v1/session/provider", `{}`)), &sent))
	if c := b.cookies[0]; !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path != "/api/v1/session/provider" || c.MaxAge != 600 {
		t.Errorf("the cookie %v", c)
	}
	u, err := url.Parse(sent.URL)
	f.must(err)
	state := u.Query().Get("state")
	for _, c := range []struct {
		from         *tab
		answer, want string
		status       int
	}{
		{b, `{"state":"x","code":"y"}`, "started in another browser", http.StatusForbidden},
		{&tab{f: f}, fmt.Sprintf(`{"state":%q,"code":"y"}`, state), "started in another browser", http.StatusForbidden},
		{b, fmt.Sprintf(`{"state":%q,"error":"access_denied"}`, state), "Example was denied", http.StatusForbidden},
		{b, fmt.Sprintf(`{"state":%q,"error":"server_error"}`, state), "try again later", http.StatusBadGateway},
		{b, fmt.Sprintf(`{"state":%q,"code":"y"}`, state), "try again later", http.StatusBadGateway},
	} {
		if text := c.from.is(c.status, http.MethodPut, "/api/v1/session/provider", c.answer); !strings.Contains(text, c.want) {
			t.Errorf("%s: %s", c.answer, text)
		}
	}

	b.signIn(f.one.person.Email, annsPassword)
	b.is(http.StatusForbidden, http.MethodPost, "/api/v1/session/identity", `{"password":"another one"}`)
	session, err := f.store.TokenByHash(t.Context(), auth.HashToken(b.cookies[0].Value))
	f.must(err)
	_, err = f.store.EditPerson(t.Context(), store.Scope{}, f.one.person.ID, func(p *store.Person) error {
		p.Password, p.Identity = "", store.Identity{Issuer: "https://id.example", Subject: "7"}
		return nil
	}, session.ID)
	f.must(err)
	b.is(http.StatusConflict, http.MethodDelete, "/api/v1/session/identity", "") // it is the last credential
}
