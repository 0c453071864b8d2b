package apitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

const annsPassword = "correct horse battery"

var annsHash = sync.OnceValue(func() string {
	hash, err := auth.HashPassword(annsPassword)
	if err != nil {
		panic(err)
	}
	return hash
})

// tab keeps cookies as browsers do.
type tab struct {
	f       *fixture
	cookies []*http.Cookie
	origin  string // of the requesting page; empty: the node's own
}

func (b *tab) ask(method, path, body string) (int, string) {
	b.f.Helper()
	req, err := http.NewRequestWithContext(b.f.Context(), method, b.f.server.URL+path, strings.NewReader(body))
	b.f.must(err)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "Firefox")
	req.Header.Set("Origin", b.f.server.URL)
	if b.origin != "" {
		req.Header.Set("Origin", b.origin)
	}
	for _, c := range b.cookies {
		req.AddCookie(c)
	}
	res, err := http.DefaultClient.Do(req)
	b.f.must(err)
	defer res.Body.Close()
	if set := res.Cookies(); len(set) > 0 {
		b.cookies = set
	}
	text, err := io.ReadAll(res.Body)
	b.f.must(err)
	return res.StatusCode, string(text)
}

func (b *tab) signIn(email, password string) (int, string) {
	b.f.Helper()
	return b.ask(http.MethodPost, "/api/v1/session", fmt.Sprintf(`{"email":%q,"password":%q}`, email, password))
}

func (b *tab) is(status int, method, path, body string) string {
	b.f.Helper()
	got, text := b.ask(method, path, body)
	if got != status {
		b.f.Errorf("%s %s: %d %s, want %d", method, path, got, text, status)
	}
	return text
}

// A session has the rights of its role until sign-out.
func TestSignIn(t *testing.T) {
	f := newFixture(t, false)
	b := &tab{f: f}
	b.is(http.StatusUnauthorized, http.MethodGet, "/api/v1/session", "")
	status, text := b.signIn(" Ann@One.example", annsPassword)
	var s v1.Session
	f.must(json.Unmarshal([]byte(text), &s))
	if status != http.StatusOK || s.Kind != "person" || s.Name != "Ann one" || s.Email != "ann@one.example" || s.Role != "customer" || s.CustomerName != "one" || s.EndsAt.IsZero() {
		t.Fatalf("%d %s", status, text)
	}
	if c := b.cookies[0]; !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Secure || c.Path != "/api/v1" {
		t.Errorf("the cookie %v", c)
	}
	if again := b.is(http.StatusOK, http.MethodGet, "/api/v1/session", ""); again != text {
		t.Errorf("%s, then %s", text, again)
	}
	if rooms := b.is(http.StatusOK, http.MethodGet, "/api/v1/rooms", ""); !strings.Contains(rooms, "room one") || strings.Contains(rooms, "room two") {
		t.Error(rooms)
	}
	b.is(http.StatusForbidden, http.MethodGet, "/api/v1/tokens", "")
	b.is(http.StatusOK, http.MethodPatch, "/api/v1/rooms/"+string(f.one.room.ID), `{"name":"renamed"}`)
	secret := b.cookies[0].Value
	b.is(http.StatusNoContent, http.MethodDelete, "/api/v1/session", "")
	if b.cookies[0].MaxAge >= 0 {
		t.Errorf("the cookie stays: %v", b.cookies[0])
	}
	b.cookies[0].Value = secret
	b.is(http.StatusUnauthorized, http.MethodGet, "/api/v1/rooms", "")

	trail, err := f.store.ListTrail(t.Context(), store.Scope{CustomerID: f.one.customer.ID}, store.TrailFilter{Who: string(f.one.person.ID)}, store.Page{})
	f.must(err)
	told := ""
	for _, e := range trail {
		told += e.Operation + " "
	}
	if told != "sign-in edit-room sign-out " {
		t.Errorf("the audit trail tells %q", told)
	}
	if log := f.logged(); strings.Contains(log, secret) || strings.Contains(log, annsPassword) {
		t.Error("the log tells a secret")
	}
}

// Use extends a session. An idle or old one expires.
func TestSessionsEnd(t *testing.T) {
	f := newFixture(t, false)
	b := &tab{f: f}
	b.signIn(f.one.person.Email, annsPassword)
	for elapsed := time.Duration(0); elapsed < auth.SessionLifetime; elapsed += auth.SessionIdleTimeout - time.Minute {
		b.is(http.StatusOK, http.MethodGet, "/api/v1/session", "")
		f.clock.Advance(auth.SessionIdleTimeout - time.Minute)
	}
	b.is(http.StatusUnauthorized, http.MethodGet, "/api/v1/session", "")
	b.signIn(f.one.person.Email, annsPassword)
	f.clock.Advance(auth.SessionIdleTimeout)
	b.is(http.StatusUnauthorized, http.MethodGet, "/api/v1/session", "")
	b.signIn(f.one.person.Email, annsPassword)
	put[v1.Person](f, http.StatusOK, http.MethodPatch, "/api/v1/people/"+f.one.person.Email, `{"role":"readonly"}`)
	b.is(http.StatusUnauthorized, http.MethodGet, "/api/v1/session", "")
}

// A cross-origin page cannot use the session to change anything.
func TestCrossOriginRequestsChangeNothing(t *testing.T) {
	f := newFixture(t, false)
	b := &tab{f: f}
	b.signIn(f.one.person.Email, annsPassword)
	b.origin = "https://evil.example"
	b.is(http.StatusForbidden, http.MethodDelete, "/api/v1/rooms/"+string(f.one.room.ID), "")
	b.is(http.StatusForbidden, http.MethodPost, "/api/v1/session", fmt.Sprintf(`{"email":%q,"password":%q}`, f.two.person.Email, annsPassword))
	b.origin = ""
	b.is(http.StatusOK, http.MethodGet, "/api/v1/session", "")
}

// Accounts cannot be enumerated, and password attempts are limited.
func TestGuessingAPassword(t *testing.T) {
	f := newFixture(t, false)
	b := &tab{f: f}
	_, wrong := b.signIn(f.one.person.Email, "wrong")
	if _, unknown := b.signIn("nobody@one.example", "wrong"); unknown != wrong {
		t.Errorf("%s, but %s", wrong, unknown)
	}
	status := 0
	for range 8 {
		status, _ = b.signIn(f.one.person.Email, "wrong")
	}
	if status != http.StatusTooManyRequests {
		t.Errorf("the tenth wrong password: %d", status)
	}
	if status, _ := b.signIn(f.one.person.Email, annsPassword); status != http.StatusTooManyRequests {
		t.Errorf("then the right one: %d", status)
	}
	f.clock.Advance(time.Hour)
	if status, text := b.signIn(f.one.person.Email, annsPassword); status != http.StatusOK {
		t.Errorf("an hour later: %d %s", status, text)
	}
}

// An open API needs no session, but still describes the caller.
func TestSessionOfAnOpenAPI(t *testing.T) {
	f := newFixture(t, true)
	b := &tab{f: f, cookies: []*http.Cookie{{Name: auth.SessionCookie, Value: auth.NewSecret()}}} // of an earlier run
	if text := b.is(http.StatusOK, http.MethodGet, "/api/v1/session", ""); !strings.Contains(text, `"kind":"local"`) || !strings.Contains(text, `"role":"operator"`) {
		t.Error(text)
	}
	b.is(http.StatusNoContent, http.MethodDelete, "/api/v1/session", "")
	b.signIn(f.one.person.Email, annsPassword)
	b.is(http.StatusForbidden, http.MethodGet, "/api/v1/tokens", "")
	if _, text := f.ask("reader", http.MethodGet, "/api/v1/session", ""); !strings.Contains(text, `"kind":"token"`) || !strings.Contains(text, `"customerName":"one"`) {
		t.Error(text)
	}
}

// Customers manage their own people, and cannot create operators.
func TestPeopleOfACustomer(t *testing.T) {
	f := newFixture(t, false)
	p := put[v1.Person](f, http.StatusCreated, http.MethodPost, "/api/v1/people", fmt.Sprintf(`{"email":"Jürgen Groß <JG@Example.com>","role":"readonly","customerId":%q}`, f.one.customer.ID))
	if p.Name != "Jürgen Groß" || p.Email != "jg@example.com" || p.Password {
		t.Errorf("%+v", p)
	}
	for _, c := range []struct {
		method, path, body string
		want               int
	}{
		{http.MethodPost, "", `{"email":"eve@example.com","role":"customer"}`, http.StatusCreated},
		{http.MethodPost, "", `{"email":"eve@example.com","role":"customer"}`, http.StatusConflict},
		{http.MethodPost, "", `{"email":"eva@example.com","role":"operator"}`, http.StatusForbidden},
		{http.MethodPost, "", fmt.Sprintf(`{"email":"eva@example.com","role":"customer","customerId":%q}`, f.two.customer.ID), http.StatusUnprocessableEntity},
		{http.MethodPost, "", `{"email":"eva at example.com","role":"customer"}`, http.StatusUnprocessableEntity},
		{http.MethodPatch, "/eve@example.com", `{"role":"operator"}`, http.StatusForbidden},
		{http.MethodPatch, "/eve@example.com", fmt.Sprintf(`{"customerId":%q}`, f.two.customer.ID), http.StatusUnprocessableEntity},
		{http.MethodPatch, "/eve@example.com", `{"password":"short"}`, http.StatusUnprocessableEntity},
		{http.MethodPatch, "/eve@example.com", `{"password":"EVE@example.com"}`, http.StatusUnprocessableEntity},
		{http.MethodPatch, "/eve@example.com", `{"password":"long enough, too"}`, http.StatusOK},
		{http.MethodDelete, "/" + f.two.person.Email, "", http.StatusNotFound},
		{http.MethodDelete, "/eve@example.com", "", http.StatusNoContent},
	} {
		if status, text := f.ask("customer", c.method, "/api/v1/people"+c.path, c.body); status != c.want {
			t.Errorf("%s %s %s: %d %s, want %d", c.method, c.path, c.body, status, text, c.want)
		}
	}
}

// A password link works once, and expires.
func TestLinks(t *testing.T) {
	f := newFixture(t, false)
	const mine = "long enough, and mine"
	p := put[v1.Person](f, http.StatusCreated, http.MethodPost, "/api/v1/people", `{"email":"carl@example.com","role":"operator"}`)
	invite := func() (secret string) {
		l := put[v1.PersonLink](f, http.StatusOK, http.MethodPost, "/api/v1/people/"+p.ID+"/invitation", `{}`)
		return l.Link[strings.LastIndex(l.Link, "/")+1:]
	}
	old := invite()
	f.clock.Advance(auth.InvitationLifetime)
	replaced, secret := invite(), invite()
	b := &tab{f: f}
	for _, useless := range []string{old, replaced, "x", ""} {
		if status, text := b.ask(http.MethodPut, "/api/v1/session/link", fmt.Sprintf(`{"secret":%q,"password":%q}`, useless, mine)); status != http.StatusNotFound && status != http.StatusUnprocessableEntity {
			t.Errorf("%q: %d %s", useless, status, text)
		}
	}
	if text := b.is(http.StatusOK, http.MethodPost, "/api/v1/session/link", fmt.Sprintf(`{"secret":%q}`, secret)); !strings.Contains(text, "carl@example.com") {
		t.Error(text)
	}
	choose := fmt.Sprintf(`{"secret":%q,"password":%q}`, secret, mine)
	b.is(http.StatusOK, http.MethodPut, "/api/v1/session/link", choose)
	b.is(http.StatusNotFound, http.MethodPut, "/api/v1/session/link", choose)
	if status, text := b.signIn(p.Email, mine); status != http.StatusOK {
		t.Errorf("%d %s", status, text)
	}
	b.is(http.StatusConflict, http.MethodPost, "/api/v1/session/forgotten", `{"email":"carl@example.com"}`) // there is no mail server
	if log := f.logged(); strings.Contains(log, secret) || strings.Contains(log, mine) {
		t.Error("the log tells a secret")
	}
}

// A person with an authenticator needs its code or a recovery code, and each works once.
func TestAuthenticator(t *testing.T) {
	f := newFixture(t, false)
	b, email := &tab{f: f}, f.one.person.Email
	b.signIn(email, annsPassword)
	var made v1.AuthenticatorSecret
	f.must(json.Unmarshal([]byte(b.is(http.StatusOK, http.MethodPost, "/api/v1/session/authenticator", "")), &made))
	code := func() string {
		text, err := totp.GenerateCode(made.Secret, f.clock.Now())
		f.must(err)
		return text
	}
	set := func(password, code string) string {
		return fmt.Sprintf(`{"password":%q,"secret":%q,"code":%q}`, password, made.Secret, code)
	}
	b.is(http.StatusForbidden, http.MethodPut, "/api/v1/session/authenticator", set("wrong", code()))
	b.is(http.StatusUnprocessableEntity, http.MethodPut, "/api/v1/session/authenticator", set(annsPassword, "1"))
	var recovery v1.RecoveryCodes
	f.must(json.Unmarshal([]byte(b.is(http.StatusOK, http.MethodPut, "/api/v1/session/authenticator", set(annsPassword, code()))), &recovery))
	b.is(http.StatusOK, http.MethodGet, "/api/v1/session", "") // the session continues

	with := func(code string) (int, string) {
		return (&tab{f: f}).ask(http.MethodPost, "/api/v1/session", fmt.Sprintf(`{"email":%q,"password":%q,"code":%q}`, email, annsPassword, code))
	}
	for _, c := range []struct {
		name, code, want string
		status           int
	}{
		{"none", "", `"codeNeeded":true`, http.StatusOK},
		{"a used one", code(), "the code is wrong", http.StatusUnauthorized},
		{"a recovery code", recovery.Codes[0], email, http.StatusOK},
		{"it again", recovery.Codes[0], "the code is wrong", http.StatusUnauthorized},
	} {
		if status, text := with(c.code); status != c.status || !strings.Contains(text, c.want) {
			t.Errorf("%s: %d %s", c.name, status, text)
		}
	}
	f.clock.Advance(time.Minute)
	if status, text := with(code()); status != http.StatusOK || strings.Contains(text, "codeNeeded") {
		t.Errorf("a new one: %d %s", status, text)
	}
	put[v1.Person](f, http.StatusOK, http.MethodPatch, "/api/v1/people/"+email, `{"hasAuthenticator":false}`)
	if status, text := with(""); status != http.StatusOK || strings.Contains(text, "codeNeeded") {
		t.Errorf("without one: %d %s", status, text)
	}
	page := b.is(http.StatusOK, http.MethodGet, "/api/v1/sessions", "")
	var sessions v1.Page[v1.OwnSession]
	f.must(json.Unmarshal([]byte(page), &sessions))
	if len(sessions.Items) != 4 || !sessions.Items[0].Current || sessions.Items[1].Current {
		t.Fatal(page)
	}
	b.is(http.StatusNoContent, http.MethodDelete, "/api/v1/sessions/"+sessions.Items[1].ID, "")
	b.is(http.StatusNoContent, http.MethodPut, "/api/v1/session/password", fmt.Sprintf(`{"old":%q,"new":"something else"}`, annsPassword))
	if page := b.is(http.StatusOK, http.MethodGet, "/api/v1/sessions", ""); strings.Count(page, `"id"`) != 1 {
		t.Error(page)
	}
	if _, text := f.ask("operator", http.MethodGet, "/api/v1/audit?limit=1000", ""); strings.Contains(text, made.Secret) || strings.Contains(text, recovery.Codes[1]) {
		t.Error("the audit trail tells a secret")
	}
}
