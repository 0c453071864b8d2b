package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

const bobsLogin = `{"username":"bob","password":"long enough"}`

// signInBob adds bob, with a message, and his colleague carol. It returns bob's browser.
func (f *fixture) signInBob() *tab {
	f.leaveMessage()
	f.answers(http.StatusOK, "operator", http.MethodPut, "/sip-users/carol", `{"account":"account one","password":"long enough"}`)
	b := &tab{f: f}
	f.answers(http.StatusCreated, "operator", http.MethodPost, "/call-rules", `{"position":900,"source":"198.51.100.0/24","action":"digest"}`)
	b.is(http.StatusForbidden, http.MethodPost, rest.Prefix+"/session/sip-user", bobsLogin) // no rule admits its phone
	f.answers(http.StatusCreated, "operator", http.MethodPost, "/call-rules", `{"position":901,"transport":"tls","action":"digest"}`)
	b.is(http.StatusOK, http.MethodPost, rest.Prefix+"/session/sip-user", bobsLogin)
	return b
}

// Every operation is closed to a SIP user, except those that are named here, and those only for the user itself.
func TestSIPUserReachesOnlyItsOwn(t *testing.T) {
	f := newFixture(t, false)
	b := f.signInBob()
	f.recordCallOf("bob")
	open := []string{ // in an order in which they succeed
		"list-user-recordings", "get-user-recording", "download-user-recording",
		"get-session", "get-forwarding", "edit-forwarding", "list-user-calls", "list-user-call-log", "list-contacts",
		"get-mailbox", "list-voice-messages", "download-voice-message",
		"edit-voice-message", "remove-voice-message", "put-mailbox-pin", "remove-mailbox-pin", "add-greeting", "download-greeting",
		"remove-greeting", "get-phone-setup", "get-phone-credentials", "sign-out", "reset-sip-password",
	}
	own := map[string]func() (int, string){}
	for name, op := range f.operations() {
		if len(op.Security) == 0 {
			continue
		}
		method, path, _ := strings.Cut(name, " ")
		path, id := fillIn(path, f.one)+queries(f.one)[op.OperationID], op.OperationID
		if slices.Contains(open, id) != strings.Contains(op.Description, rest.AlsoUsers) {
			t.Errorf("%s is documented as: %s", id, op.Description)
		}
		closed := []string{path}
		if slices.Contains(open, id) {
			own[id] = func() (int, string) { return b.ask(method, path, bodies(f.one)[id]) }
			closed = []string{path + "?realm=other"}
			for _, other := range []string{"carol", "Bob", "nobody"} {
				if op.Tags[0] != "Session" && id != "list-contacts" {
					closed = append(closed, strings.Replace(path, "/bob", "/"+other, 1))
				}
			}
		}
		for _, path := range closed {
			if status, text := b.ask(method, path, bodies(f.one)[id]); status != http.StatusForbidden {
				t.Errorf("%s %s: %d %s", method, path, status, text)
			}
		}
	}
	for _, id := range open {
		b.is(http.StatusOK, http.MethodPost, rest.Prefix+"/session/sip-user", bobsLogin)
		if status, text := own[id](); status >= http.StatusMultipleChoices {
			t.Errorf("%s: %d %s", id, status, text)
		}
	}
	b.is(http.StatusUnauthorized, http.MethodGet, rest.Prefix+"/session", "")
	f.delivering()
	trail := f.trail("customer", "operation=edit-forwarding")
	if !slices.ContainsFunc(trail, func(e v1.TrailEntry) bool { return e.Who == "bob" && e.Refused == 0 }) {
		t.Errorf("the customer's audit trail: %+v", trail)
	}
	if all := fmt.Sprintf("%+v", f.trail("operator", "operation=sign-in-sip-user")); strings.Contains(all, "long enough") {
		t.Error(all)
	}
}

// Earlier releases, and the nodes that execute a forwarded request, know only VerifyToken.
func TestSIPUsersSessionIsNoToken(t *testing.T) {
	f := newFixture(t, false)
	secret := f.signInBob().cookies[0].Value
	if _, err := auth.VerifyToken(t.Context(), nil, f.clock.Now(), secret); problem.Status(err) != http.StatusUnauthorized {
		t.Errorf("without a store: %v", err)
	}
	f.tokens["session"] = secret
	f.answers(http.StatusUnauthorized, "session", http.MethodGet, "/session", "")
}

func TestSIPUsersSessionEnds(t *testing.T) {
	f := newFixture(t, false)
	b := f.signInBob()
	for name, end := range map[string]func(){
		"time": func() { f.clock.Advance(auth.UserSessionLifetime) },
		"signed out": func() {
			(&tab{f: f, cookies: slices.Clone(b.cookies)}).is(http.StatusNoContent, http.MethodDelete, rest.Prefix+"/session", "")
		},
		"tampered": func() { b.cookies[0].Value = strings.Replace(b.cookies[0].Value, ".ey", ".ex", 1) },
		"password": func() {
			f.answers(http.StatusOK, "operator", http.MethodPatch, "/sip-users/bob", `{"password":"another one"}`)
		},
		"customer": func() {
			f.answers(http.StatusOK, "operator", http.MethodPatch, "/sip-users/bob", `{"account":"account two"}`)
		},
		"removed": func() { f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/sip-users/bob", "") },
		"namesake": func() {
			f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/sip-users/bob", "")
			f.answers(http.StatusOK, "operator", http.MethodPut, "/sip-users/bob", bodies(f.one)["put-sip-user"])
		},
	} {
		f.answers(http.StatusOK, "operator", http.MethodPut, "/sip-users/bob", bodies(f.one)["put-sip-user"])
		b.is(http.StatusOK, http.MethodPost, rest.Prefix+"/session/sip-user", bobsLogin)
		b.is(http.StatusOK, http.MethodGet, rest.Prefix+"/session", "")
		phone := b.phone()
		end()
		if got := phone(); (got == screening.Accepted) != (name == "tampered") { // that spoils only the cookie
			t.Errorf("%s: the phone's ticket is %s", name, got)
		}
		if status, text := b.ask(http.MethodGet, rest.Prefix+"/session", ""); status != http.StatusUnauthorized {
			t.Errorf("%s: %d %s", name, status, text)
		}
	}
}

func TestGuessingASIPUsersCredentials(t *testing.T) {
	f := newFixture(t, false)
	f.signInBob().is(http.StatusOK, http.MethodPut, rest.Prefix+"/sip-users/bob/mailbox/pin", `{"pin":"4711"}`)
	const path, login = rest.Prefix + "/session/sip-user", `{"username":%q,"password":%q,"pin":%q}`
	b := &tab{f: f}
	if text := b.is(http.StatusOK, http.MethodPost, path, bobsLogin); !strings.Contains(text, `"codeNeeded":true`) {
		t.Errorf("without the PIN: %s", text)
	}
	b.is(http.StatusUnauthorized, http.MethodGet, rest.Prefix+"/session", "")
	unknown := b.is(http.StatusUnauthorized, http.MethodPost, path, fmt.Sprintf(login, "nobody", "wrong", ""))
	if known := b.is(http.StatusUnauthorized, http.MethodPost, path, fmt.Sprintf(login, "bob", "wrong", "")); known != unknown {
		t.Errorf("an unknown user gets %s, a known one %s", unknown, known)
	}
	right := fmt.Sprintf(login, "bob", "long enough", "4711")
	for _, wrong := range []string{fmt.Sprintf(login, "bob", "wrong", "4711"), fmt.Sprintf(login, "bob", "long enough", "0000")} {
		for range 10 {
			if status, text := b.ask(http.MethodPost, path, wrong); status < http.StatusBadRequest {
				t.Fatalf("%s: %d %s", wrong, status, text)
			}
		}
		b.is(http.StatusTooManyRequests, http.MethodPost, path, right)
		f.clock.Advance(24 * time.Hour)
		b.is(http.StatusOK, http.MethodPost, path, right)
	}
	b.is(http.StatusOK, http.MethodGet, rest.Prefix+"/sip-users/bob/mailbox", "")
}

func TestCallHistoryOfASIPUser(t *testing.T) {
	f := newFixture(t, false)
	f.clock.Advance(time.Since(f.clock.Now())) // the ids of users contain the real time
	b := f.signInBob()
	f.answers(http.StatusOK, "operator", http.MethodPatch, "/sip-users/carol", `{"name":"Carol Clark"}`)
	start := time.Now().UTC().Truncate(time.Second)
	for _, c := range []struct {
		customer            store.CustomerID
		direction, from, to string
		at, talked          time.Duration
	}{
		{f.one.customer.ID, "in", "bob", "4930111", -time.Hour, time.Second}, // an earlier bob
		{f.one.customer.ID, "in", "bob", "carol", time.Minute, 30 * time.Second},
		{f.one.customer.ID, "out", "bob", "carol", time.Minute, 30 * time.Second}, // its second leg
		{f.one.customer.ID, "out", "4930222", "bob", 2 * time.Minute, time.Minute},
		{f.one.customer.ID, "out", "4930222", "bob", 2*time.Minute + time.Millisecond, 0}, // his other phone
		{f.one.customer.ID, "in", "carol", "bob", 3 * time.Minute, 0},                     // she withholds her name
		{f.one.customer.ID, "out", "", "bob", 3 * time.Minute, 0},
		{f.one.customer.ID, "in", "bobby", "4930333", 4 * time.Minute, time.Second},
		{f.one.customer.ID, "out", "4930444", "carol", 5 * time.Minute, time.Second},
		{f.two.customer.ID, "in", "bob", "4930555", 6 * time.Minute, time.Second},
	} {
		leg := store.Call{ID: store.NewCallID(), CustomerID: c.customer, Direction: c.direction, From: c.from, To: c.to, Node: f.config.Place,
			Transport: "udp", StartedAt: start.Add(c.at), EndedAt: start.Add(c.at + c.talked), Cause: store.CauseHangup}
		leg.SIPCallID = string(leg.ID)
		if c.talked > 0 {
			leg.AnsweredAt = leg.StartedAt
		}
		f.must(f.store.PutCall(t.Context(), leg))
	}
	var page v1.Page[v1.UserCall]
	f.must(json.Unmarshal([]byte(b.is(http.StatusOK, http.MethodGet, rest.Prefix+"/sip-users/bob/calls", "")), &page))
	want := []v1.UserCall{
		{Direction: "incoming", StartedAt: start.Add(3 * time.Minute), Outcome: "unanswered"},
		{Direction: "incoming", Party: "4930222", StartedAt: start.Add(2 * time.Minute), Outcome: "answered", DurationSeconds: 60},
		{Direction: "outgoing", Party: "carol", PartyName: "Carol Clark", StartedAt: start.Add(time.Minute), Outcome: "answered", DurationSeconds: 30},
	}
	if !slices.Equal(page.Items, want) {
		t.Errorf("%+v\nwant %+v", page.Items, want)
	}
	f.answers(http.StatusNotFound, "other", http.MethodGet, "/sip-users/bob/calls", "")
}
