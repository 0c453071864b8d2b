package apitest

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
)

// delivering runs the journal's delivery until the test ends.
func (f *fixture) delivering() {
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- f.journal.Run(ctx) }()
	f.Cleanup(func() { stop(); f.must(<-done) })
}

// trail returns the audit entries that a token sees, newest first.
func (f *fixture) trail(token, query string) []v1.TrailEntry {
	f.Helper()
	f.must(f.journal.Drained(f.Context()))
	status, text := f.ask(token, http.MethodGet, "/api/v1/audit?newest=true&"+query, "")
	var page v1.Page[v1.TrailEntry]
	if status != http.StatusOK {
		f.Fatalf("%d %s", status, text)
	}
	f.must(json.Unmarshal([]byte(text), &page))
	return page.Items
}

// Every mutating operation has one audit entry on success, and one on refusal.
func TestEachChangeIsAudited(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.leaveMessage()
	f.recordCallOf("bob")
	f.exchanges([]exchange{
		{"operator", "POST /groups", `{"account":"account two","name":"main","kind":"hours","hours":{"zone":"UTC"}}`, 201, ""},
	})
	operations := f.operations()
	names := slices.Sorted(maps.Keys(operations))
	slices.SortStableFunc(names, func(a, b string) int { return strings.Index(b, "GET") - strings.Index(a, "GET") }) // reads run before removals
	for _, name := range names {
		op := operations[name]
		if len(op.Security) == 0 { // unauthenticated: see TestSignIn
			continue
		}
		method, path, _ := strings.Cut(name, " ")
		path = strings.Replace(path, "{group}/calendar", "main/calendar", 1)
		if op.OperationID == "download-user-recording" { // bob is of customer one
			path = fillIn(path, f.one)
		}
		exports := strings.Contains(path, "export") || strings.HasSuffix(path, "corrections") || strings.HasSuffix(path, "audio") ||
			strings.HasSuffix(path, "{video}") || strings.Contains(path, "{transcript}/") || strings.HasSuffix(path, "film/captions")
		reads := op.OperationID == "try-prompt" || strings.Contains(queries(f.two)[op.OperationID], "dryRun") ||
			method == http.MethodGet && !exports
		f.clock.Advance(2 * rest.RefusalTime / rest.MaxRefusals) // audited refusals are rate-limited
		before := len(f.trail("operator", "limit=1000&operation="+op.OperationID))
		status, text := f.ask("operator", method, fillIn(path, f.two)+queries(f.two)[op.OperationID], bodies(f.two)[op.OperationID])
		list := f.trail("operator", "limit=1000&operation="+op.OperationID)
		want := before + 1
		if strings.HasSuffix(op.OperationID, "block-customer") {
			want++ // for its account
		}
		if reads = reads || op.OperationID == "check-script" || op.OperationID == "read-calendar"; reads {
			want = before
		}
		if len(list) != want {
			t.Errorf("%s has %d entries, want %d: %d %s", name, len(list), want, status, text)
			continue
		}
		if reads {
			continue
		}
		e := list[0]
		if e.Who != "operator" || e.Address != "127.0.0.1" || e.Node.Node != "n1" || (e.Refused != 0) != (status >= 400) || e.Kind == "" && strings.Contains(path, "{") {
			t.Errorf("%s: %d %+v", name, status, e)
		}
	}
}

// Entries have the old values, but no secrets.
func TestTrailRecordsChangedFields(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	room := "/api/v1/rooms/" + string(f.one.room.ID)
	account := "/api/v1/accounts/account%20one"
	for _, c := range []struct{ token, method, path, body, want string }{
		{"customer", "PATCH", room, `{"guestCode":"13572468","maxParticipants":50,"recording":{"mode":"always"}}`, "room room one: guestCode secret, maxParticipants 0>50, recording.mode off>always"},
		{"customer", "PATCH", room, `{"maxParticipants":20}`, "room room one: maxParticipants 50>20"},
		{"operator", "PATCH", account, `{"creditLimit":"5.00"}`, "account account one: creditLimit 0.00>5.00"},
		{"operator", "POST", account + "/top-ups", `{"amount":"5.00","reason":"=1+1"}`, "account account one: amount >5.00, balance 99.94>104.94, reason >=1+1"},
		{"operator", "PUT", "/api/v1/sip-users/bob", fmt.Sprintf(`{"account":%q,"password":"open sesame"}`, f.one.account.ID), "password secret"},
		{"operator", "PUT", "/api/v1/sip-users/bob", fmt.Sprintf(`{"account":%q,"password":"close sesame"}`, f.one.account.ID), "sip-user bob: password secret"},
		{"customer", "POST", "/api/v1/webhooks", `{"url":"https://93.184.215.14/key-in-the-path"}`, "secret secret, url >93.184.215.14"},
		{"customer", "PATCH", "/api/v1/participants/" + string(f.one.participant.ID), `{"muted":false}`, "muted >false"},
		{"customer", "DELETE", "/api/v1/webhooks/" + string(f.one.webhook.ID), "", "url one.example>"},
	} {
		if status, text := f.ask(c.token, c.method, c.path, c.body); status >= 300 {
			t.Errorf("%s %s: %d %s", c.method, c.path, status, text)
		}
		e := f.trail("operator", "limit=1")[0]
		var fields []string
		for _, d := range e.Fields {
			if text := d.Name + " " + d.Old + ">" + d.New; d.Secret {
				fields = append(fields, d.Name+" secret"+d.Old+d.New)
			} else {
				fields = append(fields, text)
			}
		}
		if got := e.Kind + " " + e.ObjectName + ": " + strings.Join(fields, ", "); !strings.Contains(got, c.want) {
			t.Errorf("%s %s: %s, want %s", c.method, c.path, got, c.want)
		}
		f.clock.Advance(time.Second)
	}
	n := len(f.trail("operator", ""))
	f.ask("customer", http.MethodPatch, room, `{"maxParticipants":20}`)
	if after := len(f.trail("operator", "")); after != n {
		t.Errorf("an edit that changes nothing has an entry")
	}
	_, all := f.ask("operator", http.MethodGet, "/api/v1/audit?limit=1000", "")
	secrets := []string{"13572468", "sesame", "key-in-the-path", f.one.webhook.Secret, f.one.room.HostCode, f.one.room.GuestCode}
	for _, secret := range secrets {
		if strings.Contains(all, secret) {
			t.Errorf("the trail tells %q", secret)
		}
	}
}

// Customers see their own entries, without operators' addresses. Read-only tokens see none.
func TestWhoSeesTheTrail(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.ask("customer", http.MethodPatch, "/api/v1/rooms/"+string(f.one.room.ID), `{"name":"own"}`)
	f.ask("other", http.MethodPatch, "/api/v1/rooms/"+string(f.two.room.ID), `{"name":"another's"}`)
	f.ask("other", http.MethodDelete, "/api/v1/rooms/"+string(f.one.room.ID), "")
	f.ask("operator", http.MethodPatch, "/api/v1/accounts/"+string(f.one.account.ID), `{"blocked":true}`)
	f.ask("operator", http.MethodPost, "/api/v1/tariffs", `{"name":"cheap","currency":"USD"}`)
	f.ask("reader", http.MethodDelete, "/api/v1/rooms/"+string(f.one.room.ID), "")
	f.ask("unknown", http.MethodGet, "/api/v1/rooms", "")
	seen := map[string]string{}
	for _, e := range f.trail("customer", "") {
		seen[e.Who+" "+e.Operation] = e.Address
	}
	if len(seen) != 3 || seen["customer edit-room"] == "" || seen["reader remove-room"] == "" {
		t.Errorf("the customer sees %v", seen)
	}
	if address, known := seen["operator limit-account"]; !known || address != "" {
		t.Errorf("of the operator the customer sees %q, %v", address, known)
	}
	if list := f.trail("operator", ""); len(list) != 7 || list[0].Refused != 0 && list[0].Who == "operator" {
		t.Errorf("the operator sees %+v", list)
	}
	if list := f.trail("operator", "operation=list-rooms"); len(list) != 1 || list[0].Refused != http.StatusUnauthorized || list[0].Who != "" {
		t.Errorf("of a refused log-in: %+v", list)
	}
	if status, text := f.ask("reader", http.MethodGet, "/api/v1/audit", ""); status != http.StatusForbidden {
		t.Errorf("who may only read: %d %s", status, text)
	}
	if status, text := f.ask("customer", http.MethodGet, "/api/v1/audit?customer="+string(f.two.customer.ID), ""); status != http.StatusNotFound {
		t.Errorf("another's: %d %s", status, text)
	}
}

func TestOpeningTheSignInPageIsNoFailedAuthentication(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.tokens["wrong"] = "cv_wrong"
	for entries, token := range []string{"", "wrong"} {
		f.exchanges([]exchange{{token, "GET /session", "", http.StatusUnauthorized, ""}})
		if list := f.trail("operator", "operation=get-session"); len(list) != entries {
			t.Errorf("with the token %q: %+v", token, list)
		}
	}
}
