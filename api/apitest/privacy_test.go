package apitest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/smtp"
)

// answers checks the status of a request, and returns the body.
func (f *fixture) answers(status int, token, method, path, body string) string {
	f.Helper()
	got, text := f.ask(token, method, rest.Prefix+path, body)
	if got != status {
		f.Fatalf("%s %s %s as %s: %d %s, want %d", method, path, body, token, got, text, status)
	}
	return text
}

func TestALinkEndsWithItsRole(t *testing.T) {
	f := newFixture(t, false)
	path := "/people/" + string(f.one.person.ID)
	for _, c := range []struct {
		change string
		status int
	}{
		{`{"name":"Ann Lee"}`, http.StatusOK}, {`{"email":"lee@example.com"}`, http.StatusNotFound},
		{fmt.Sprintf(`{"customerId":%q}`, f.two.customer.ID), http.StatusNotFound}, {`{"role":"operator"}`, http.StatusNotFound},
	} {
		link := put[v1.PersonLink](f, http.StatusOK, http.MethodPost, rest.Prefix+path+"/invitation", `{}`).Link
		f.answers(http.StatusOK, "operator", http.MethodPatch, path, c.change)
		f.answers(c.status, "", http.MethodPost, "/session/link", fmt.Sprintf(`{"secret":%q}`, link[strings.LastIndex(link, "/")+1:]))
	}
}

// A customer's manager can choose the password of its people.
func TestAPasswordDoesNotBecomeAnOperators(t *testing.T) {
	f := newFixture(t, false)
	for _, c := range []struct {
		change string
		status int
	}{{`{"role":"readonly"}`, http.StatusOK}, {`{"role":"operator"}`, http.StatusUnauthorized}} {
		f.answers(http.StatusOK, "operator", http.MethodPatch, "/people/"+string(f.one.person.ID), c.change)
		if status, text := (&tab{f: f}).signIn(f.one.person.Email, annsPassword); status != c.status {
			t.Errorf("after %s: %d %s", c.change, status, text)
		}
	}
}

// A customer learns nothing of another's addresses, takes none away, and gains no guesses at their passwords.
func TestCustomersShareNoAddresses(t *testing.T) {
	f := newFixture(t, false)
	const theirs = "another long password"
	email := f.one.person.Email
	f.answers(http.StatusCreated, "other", http.MethodPost, "/people",
		fmt.Sprintf(`{"email":%q,"role":"customer","password":%q}`, email, theirs))
	f.answers(http.StatusConflict, "operator", http.MethodGet, "/people/"+email, "")
	signsIn := func(password, customer string) bool {
		_, text := (&tab{f: f}).signIn(email, password)
		return strings.Contains(text, `"customerName":"`+customer+`"`)
	}
	if !signsIn(annsPassword, "one") {
		t.Error("the first person cannot sign in")
	}
	for range 10 {
		if !signsIn(theirs, "two") {
			t.Fatal("the second person cannot sign in")
		}
	}
	if signsIn(annsPassword, "one") {
		t.Error("ten passwords were tried on the first person, and none was counted")
	}
}

func TestTheTrailHasNoSecrets(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.answers(http.StatusOK, "customer", http.MethodPut, "/callbacks/4989123456", `{"account":"account one","pin":"4711"}`)
	stored := store.TrailEntry{ID: store.NewTrailID(), At: f.clock.Now(), CustomerID: f.one.customer.ID, Operation: "old",
		By: store.Author{Name: "customer"}, Fields: []store.FieldChange{{Name: "contact", New: "sip:100:hidden@pbx.example.com:5060"}}}
	for _, name := range []string{"pin", "wsAuth.Password", "dtmf.digit", "whisper", "metadata.token", "tag.card.number"} {
		stored.Fields = append(stored.Fields, store.FieldChange{Name: name, Old: "hidden", New: "hidden"})
	}
	f.must(f.journal.PutTrailEntry(t.Context(), stored))
	shown := fmt.Sprintf("%+v", f.trail("customer", ""))
	if strings.Contains(shown, "hidden") || strings.Contains(shown, "$2") || !strings.Contains(shown, "sip:100@pbx.example.com:5060") ||
		strings.Count(shown, "{Name:pin Old: New: Secret:true}") != 2 {
		t.Error(shown)
	}
}

func TestMailOfCustomers(t *testing.T) {
	f := newFixture(t, false)
	// It is not run, so all mail waits.
	mailer, err := mail.New(mail.Config{Server: smtp.New(t).Address, From: "a@example.com", PerDay: 2}, f.clock, hclog.NewNullLogger())
	f.must(err)
	f.config.Mail, f.config.PortalURL = mailer, "https://conferences.example.com"
	f.server = httptest.NewServer(api.New(f.config))
	defer f.server.Close()
	invite := func(status int, token string, d tenantData, to string) {
		t.Helper()
		f.answers(status, token, http.MethodPost, "/rooms/"+string(d.room.ID)+"/invitation", `{"to":[`+to+`]}`)
	}
	invite(http.StatusOK, "customer", f.one, `"a@example.com"`)
	invite(http.StatusTooManyRequests, "customer", f.one, `"a@example.com","b@example.com"`)
	invite(http.StatusOK, "other", f.two, `"a@example.com"`)
	limits := store.AccountEdit{Blocked: new(true), Settings: func(a *store.Account) {
		a.CreditLimit = 0
		a.MaxParticipants = 0
	}}
	_, err = f.store.EditAccount(t.Context(), store.Scope{}, f.two.account.ID, limits)
	f.must(err)
	invite(http.StatusForbidden, "other", f.two, `"a@example.com"`)
	f.answers(http.StatusForbidden, "other", http.MethodPost, "/people/"+f.two.person.Email+"/invitation", `{"mail":true}`)

	defer f.keepTicking()()
	for _, status := range []int{http.StatusNoContent, http.StatusNoContent, http.StatusServiceUnavailable} {
		f.answers(status, "", http.MethodPost, "/session/forgotten", fmt.Sprintf(`{"email":%q}`, f.two.person.Email))
		f.clock.Advance(auth.ResetInterval)
	}
	if got := mailer.Stats(); got.Waiting != 4 || got.Refused != 3 {
		t.Errorf("%+v", got)
	}
}

// keepTicking advances the clock by a second whenever something waits for it, until stop is called.
func (f *fixture) keepTicking() (stop func()) {
	ctx, cancel := context.WithCancel(f.Context())
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for ctx.Err() == nil && f.clock.BlockUntilContext(ctx, 1) == nil {
			f.clock.Advance(time.Second)
		}
	})
	return func() { cancel(); ticking.Wait() }
}

func TestEventReaders(t *testing.T) {
	f := newFixture(t, false)
	open := func(token string) (*socket.Conn, error) {
		address, _ := url.Parse("ws" + strings.TrimPrefix(f.server.URL, "http") + rest.Prefix + "/events")
		conn, err := socket.Dial(t.Context(), nil, address, "", http.Header{"Authorization": {"Bearer " + f.tokens[token]}}, 1<<10)
		if err == nil {
			t.Cleanup(conn.Close)
			_, _, err = conn.Read() // stream.ready
		}
		return conn, err
	}
	var last *socket.Conn
	for conn, err := open("reader"); err == nil; conn, err = open("reader") {
		last = conn
	}
	text := f.answers(http.StatusTooManyRequests, "customer", http.MethodGet, "/events", "")
	if !strings.Contains(text, "256 event readers") {
		t.Error(text)
	}
	for _, token := range []string{"other", "operator"} {
		if _, err := open(token); err != nil {
			t.Errorf("%s gets %v", token, err)
		}
	}

	token, err := f.store.TokenByHash(t.Context(), auth.HashToken(f.tokens["reader"]))
	f.must(err)
	f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/tokens/"+string(token.ID), "")
	f.must(f.clock.BlockUntilContext(t.Context(), 256+2))
	f.clock.Advance(3 * time.Second)
	if _, _, err := last.Read(); err == nil || !strings.Contains(err.Error(), "closed the WebSocket") {
		t.Errorf("3 s after its token was removed, a reader gets %v", err)
	}
}

// heldStore lets requests for rooms last until it is released.
type heldStore struct {
	backend.Store
	audited, release chan struct{}
}

func (h heldStore) Room(context.Context, store.Scope, store.RoomID) (store.Room, error) {
	h.audited <- struct{}{}
	<-h.release
	return store.Room{}, store.ErrNotFound
}

func TestACustomerHasAShareOfTheOpenRequests(t *testing.T) {
	f := newFixture(t, false)
	held := heldStore{f.config.Store, make(chan struct{}, rest.RequestsEach), make(chan struct{})}
	f.config.Store, f.config.Logger = held, hclog.NewNullLogger()
	f.server = httptest.NewServer(api.New(f.config))
	defer f.server.Close()
	var requests sync.WaitGroup
	defer requests.Wait()
	defer close(held.release)
	statuses := make(chan int, rest.RequestsEach+1)
	for range cap(statuses) {
		requests.Go(func() {
			status, _ := f.ask("reader", http.MethodGet, rest.Prefix+"/rooms/"+string(f.one.room.ID), "")
			statuses <- status
		})
	}
	if first := <-statuses; first != http.StatusTooManyRequests {
		t.Errorf("the request beyond the share gets %d", first)
	}
	for range backend.DefaultConnections / 2 {
		<-held.audited
	}
	f.answers(http.StatusTooManyRequests, "customer", http.MethodGet, "/session", "")
	f.answers(http.StatusOK, "other", http.MethodGet, "/rooms", "")
	if more := len(held.audited); more > 0 {
		t.Errorf("the customer has %d queries more than half of the database's connections", more)
	}
	f.answers(http.StatusOK, "operator", http.MethodGet, "/session", "")
}
