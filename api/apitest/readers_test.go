package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// No response to a read-only token reveals a moderator's credentials or a webhook's address. Customers see them.
func TestReadOnlyTokensSeeNoCredentials(t *testing.T) {
	f := newFixture(t, false)
	open := put[v1.Room](f, http.StatusCreated, http.MethodPost, "/api/v1/rooms", `{"account":"account one","name":"open","guestRole":"moderator"}`)
	event, err := f.store.TestWebhook(t.Context(), store.Scope{}, f.one.webhook.ID, f.clock.Now())
	f.must(err)
	f.must(f.store.EndAttempt(t.Context(), store.Attempt{Event: event.ID, At: f.clock.Now(), Error: "lookup one.example: no such host"}))
	quoted := func(code string) string { return `"` + code + `"` }
	secrets := map[string]string{"host code": quoted(f.one.room.HostCode), "host code of an open room": quoted(open.HostCode), "guest code that moderates": quoted(open.GuestCode),
		"webhook": "one.example", "webhook's secret": f.one.webhook.Secret,
		"program": f.one.application.URL, "program's variable": "variable of one", "program's secret": f.one.application.Secret}
	seen := map[string]bool{}
	for name, op := range f.operations() {
		path, get := strings.CutPrefix(name, "GET ")
		if !get {
			continue
		}
		paths := []string{fillIn(path, f.one)}
		if op.OperationID == "get-room" {
			paths = append(paths, "/api/v1/rooms/"+open.ID)
		}
		for _, path := range paths {
			_, shown := f.ask("reader", http.MethodGet, path, "")
			_, whole := f.ask("customer", http.MethodGet, path, "")
			for what, secret := range secrets {
				if strings.Contains(shown, secret) {
					t.Errorf("%s tells a reader the %s: %s", path, what, shown)
				}
				seen[what] = seen[what] || strings.Contains(whole, secret)
			}
		}
	}
	for _, what := range []string{"host code", "host code of an open room", "guest code that moderates", "webhook", "program", "program's variable"} {
		if !seen[what] {
			t.Errorf("a customer does not see the %s", what)
		}
	}
	// The fields are there, and the code that lets guests in.
	if _, text := f.ask("reader", http.MethodGet, "/api/v1/rooms/"+string(f.one.room.ID), ""); !strings.Contains(text, `"hostCode":""`) || !strings.Contains(text, fmt.Sprintf(`"guestCode":%q`, f.one.room.GuestCode)) {
		t.Error(text)
	}
	if _, text := f.ask("reader", http.MethodGet, "/api/v1/webhooks", ""); !strings.Contains(text, `"url":""`) {
		t.Error(text)
	}
}
