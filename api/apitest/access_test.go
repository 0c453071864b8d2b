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
	"github.com/conclave-voice/conclave/api/sheets"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// operation is an operation in the OpenAPI document.
type operation struct {
	OperationID string           `json:"operationId"`
	Summary     string           `json:"summary"`
	Description string           `json:"description"`
	Tags        []string         `json:"tags"`
	Security    []map[string]any `json:"security"`
	Responses   map[string]any   `json:"responses"`
	Parameters  []parameter      `json:"parameters"`
	RequestBody struct {
		Content map[string]struct {
			Schema map[string]any `json:"schema"`
		} `json:"content"`
	} `json:"requestBody"`
}

type parameter struct {
	Name   string `json:"name"`
	In     string `json:"in"`
	Schema struct {
		Type   any    `json:"type"`
		Format string `json:"format"`
		Enum   []any  `json:"enum"`
	} `json:"schema"`
}

func (o operation) takes(name string) bool {
	return slices.ContainsFunc(o.Parameters, func(p parameter) bool { return p.Name == name })
}

// operations reads the served OpenAPI document, by method and path, so that no test
// leaves out an operation that is added later.
func (f *fixture) operations() map[string]operation {
	f.Helper()
	status, body := f.ask("", http.MethodGet, "/api/v1/openapi.json", "")
	var document struct {
		OpenAPI string                          `json:"openapi"`
		Paths   map[string]map[string]operation `json:"paths"`
	}
	f.must(json.Unmarshal([]byte(body), &document))
	if status != http.StatusOK || !strings.HasPrefix(document.OpenAPI, "3.1") {
		f.Errorf("%d, and it is OpenAPI %s", status, document.OpenAPI)
	}
	all := map[string]operation{}
	for path, methods := range document.Paths {
		for method, op := range methods {
			all[strings.ToUpper(method)+" "+path] = op
		}
	}
	return all
}

// bodies returns valid request bodies.
func bodies(d tenantData) map[string]string {
	all := map[string]string{
		"add-customer":          `{"name":"three"}`,
		"edit-customer":         `{"name":"renamed"}`,
		"edit-tariff":           `{"name":"spare"}`, // which there is: others ask for this one by its name
		"edit-product":          `{"name":"business 2"}`,
		"edit-carrier":          `{"name":"another"}`,
		"edit-number":           `{"language":"de"}`,
		"put-push-gateway":      `{"provider":"fcm","url":"https://push.example/"}`,
		"edit-call-rule":        `{"position":7}`,
		"edit-sip-user":         `{"password":"longer than that"}`,
		"add-sip-user":          fmt.Sprintf(`{"username":"new","account":%q}`, d.account.ID),
		"check-script":          `{"script":"hooks: {/: [{verb: hangup}]}"}`,
		"edit-forwarding":       `{"doNotDisturb":true}`,
		"edit-speed-dials":      `{"speedDials":{"1":"102"}}`,
		"add-group":             fmt.Sprintf(`{"name":"sales","account":%q}`, d.account.ID),
		"edit-group":            `{"ringSeconds":15}`,
		"put-agent-login":       `{"loggedIn":true}`,
		"put-night-key":         `{"on":true}`,
		"make-call-link":        fmt.Sprintf(`{"to":%q}`, d.number.Number),
		"edit-office":           `{"ringSeconds":15}`,
		"edit-token":            `{"name":"renamed"}`,
		"add-account":           fmt.Sprintf(`{"customerId":%q,"name":"another","tariffId":"conferencing"}`, d.customer.ID),
		"limit-account":         `{"maxParticipants":5}`,
		"top-up":                `{"amount":"1.00"}`,
		"adjust":                `{"amount":"-1.00","reason":"test"}`,
		"add-tariff":            `{"name":"cheap","currency":"USD"}`,
		"set-tariff-waiting":    `{"waiting":"free"}`,
		"put-rate":              `{"perMinute":"0.01","firstSeconds":1,"nextSeconds":1}`,
		"put-rate-batch":        `{"prefix":"+49 30","perMinute":"0.01","firstSeconds":1,"nextSeconds":1}`,
		"import-rates":          "Prefix,Rate,Billing\n4940,0.01,60/1\n",
		"put-rates":             `{"rates":[{"prefix":"+49 89","perMinute":"0.01","firstSeconds":1,"nextSeconds":1}]}`,
		"put-carrier":           `{"address":"192.0.2.1"}`,
		"add-route":             `{"carrier":"gateway"}`,
		"make-test-call":        `{"number":"+49 89 12345678","carrier":"gateway"}`,
		"add-number":            `{"number":"18009"}`,
		"add-call-rule":         `{"position":5,"action":"trust","source":"192.0.2.0/24"}`,
		"put-sip-user":          fmt.Sprintf(`{"account":%q,"password":"long enough"}`, d.account.ID),
		"add-token":             `{"name":"new","role":"operator"}`,
		"add-prompt":            string(soundfile.WAV([]int16{20000, -20000}, prompt.Wideband, true)),
		"try-prompt":            string(soundfile.WAV([]int16{20000, -20000}, prompt.Wideband, true)),
		"add-greeting":          string(soundfile.WAV(twoSeconds, prompt.Narrowband, true)),
		"edit-setup":            `{"step":"trunk","skipped":true}`,
		"edit-branding":         `{"name":"Nord Telecom"}`,
		"upload-logo":           logoFile(40, 40),
		"upload-customer-logo":  logoFile(40, 40),
		"put-mailbox-listeners": `{"listeners":[]}`,
		"put-mailbox-pin":       `{"pin":"4711"}`,
		"edit-voice-message":    `{"heard":true}`,
		"add-person":            fmt.Sprintf(`{"email":"bob@example.com","role":"customer","customerId":%q}`, d.customer.ID),
		"add-employee":          fmt.Sprintf(`{"name":"Eve","account":%q}`, d.account.ID),
		"edit-employee":         `{"name":"Eva"}`,
		"edit-person":           `{"name":"Bob"}`,
		"send-invitation":       `{"to":["ann@example.com"]}`,
		"invite-person":         `{}`,
		"forget-password":       `{"email":"ann@example.com"}`,
		"sign-in-sip-user":      `{"username":"bob","password":"long enough"}`,
		"show-link":             `{"secret":"x"}`,
		"choose-password":       `{"secret":"x","password":"long enough"}`,
		"change-password":       `{"old":"x","new":"long enough"}`,
		"set-authenticator":     `{"password":"x"}`,
		"go-to-provider":        `{}`,
		"sign-in-by-provider":   `{"state":"x"}`,
		"connect-identity":      `{"password":"x"}`,
		"sign-in":               fmt.Sprintf(`{"email":%q,"password":%q}`, d.person.Email, annsPassword),
		"add-room":              fmt.Sprintf(`{"account":%q,"name":"new","codeSpace":%q}`, d.account.ID, d.number.CodeSpace),
		"set-room-owner":        `{"person":""}`,
		"edit-room":             `{"name":"renamed"}`,
		"call-into-room":        `{"numbers":["+49 89 12345678"]}`,
		"put-callback":          fmt.Sprintf(`{"account":%q}`, d.account.ID),
		"connect-numbers":       `{"from":"+49 89 12345678","to":"+43 1 2345678"}`,
		"control-conference":    `{"locked":true}`,
		"open-breakout-rooms":   `{"rooms":2}`,
		"start-recording":       `{"format":"ogg"}`,
		"make-recording-link":   `{}`,
		"start-captions":        `{"language":"de"}`,
		"control-participant":   `{"muted":true}`,
		"drain-node":            `{"draining":true}`,
		"force-site":            `{"mode":"down"}`,
		"put-product":           `{"currency":"USD","services":[{"service":"conferencing","tariff":"conferencing"}]}`,
		"rotate-webhook-secret": `{}`,
		"add-application":       fmt.Sprintf(`{"name":"new","account":%q,"url":"wss://example.com/"}`, d.account.ID),
		"edit-application":      `{"statusUrl":"https://example.com/"}`,
		"make-call":             `{"to":{"user":"bob"},"verbs":[{"verb":"hangup"}]}`,
		"deflect-call":          `{"user":"bob"}`,
		"park-call":             `{}`,
		"hold-call":             `{"on":true}`,
		"mute-call":             `{"on":true}`,
		"record-call":           `{"on":true}`,
		"record-phone-call":     `{"on":true}`,
		"redirect-call":         `{"url":"/next"}`,
		"transfer-call":         `{"user":"bob"}`,
		"whisper-call":          `{"text":"Hello"}`,
		"play-call":             `{"url":"https://example.com/hello.wav"}`,
		"keys-call":             `{"keys":"1"}`,
		"streams-call":          `{"url":"wss://example.com/"}`,
		"stream-conference":     `{"url":"wss://example.com/"}`,
		"bridge-call":           `{"call":"another"}`,
		"join-call":             `{"call":"another"}`,
		"take-next-caller":      `{"verbs":[{"verb":"hangup"}]}`,
		"jambonz-make-call":     `{"to":{"type":"user","name":"bob"},"call_hook":"https://example.com/"}`,
		"jambonz-update-call":   `{"mute_status":"mute"}`,
		"jambonz-command-call":  `{"mute_status":"mute"}`,
		"jambonz-listen":        `{"url":"wss://example.com/"}`,
		"refund":                `{"amount":"1.00"}`,
		"add-webhook":           fmt.Sprintf(`{"url":"https://example.com/","customerId":%q}`, d.customer.ID),
	}
	all["add-erasure"] = fmt.Sprintf(`{"number":"+49 30 7654321","customerId":%q}`, d.customer.ID)
	all["add-device"], all["edit-device"] = `{"name":"Desk","vendor":"snom"}`, `{"keys":["*701"]}`
	all["add-contact"] = fmt.Sprintf(`{"name":"Dora","number":"+49 40 5551234","customerId":%q}`, d.customer.ID)
	all["add-blocked-caller"] = fmt.Sprintf(`{"number":"anonymous","customerId":%q}`, d.customer.ID)
	all["edit-contact"], all["edit-blocked-caller"] = `{"company":"Diaz"}`, `{"note":"Spam"}`
	all["put-number-destination"], all["read-calendar"] = `{"none":true}`, mayDayCalendar
	all["start-capture"] = `{"number":"+49 30 7654321"}`
	all["add-hold"] = `{"number":"+49 30 7654321","reason":"traceback"}`
	all["export-personal-data"] = all["add-erasure"]
	all["jambonz-add-application"] = `{"name":"newer","call_hook":"https://example.com/"}`
	all["edit-retention"], all["edit-customer-retention"] = `{"traceDays":30}`, `{"traceDays":7}`
	all["apply-configuration"] = fmt.Sprintf(`{"customers":[{"name":%q,"branding":{"name":"From a file"}}]}`, d.customer.Name)
	all["edit-customer-branding"] = all["edit-branding"]
	for _, k := range sheets.Kinds {
		all["import-"+k.Name] = "name,username,number\nnew,new,4989123\n"
	}
	return all
}

// queries returns the required query parameters of operations.
func queries(d tenantData) map[string]string {
	all := map[string]string{"add-prompt": "?name=welcome&customer=" + string(d.customer.ID)}
	for _, id := range []string{"list-call-log", "export-call-log", "get-call-report"} {
		all[id] = "?customer=" + string(d.customer.ID)
	}
	for _, k := range sheets.Kinds {
		all["import-"+k.Name] = "?dryRun=true"
	}
	all["import-contacts"] += "&customer=" + string(d.customer.ID)
	return all
}

// fillIn puts ids into a path.
func fillIn(path string, d tenantData) string {
	path = strings.Replace(path, "{employee}", "{person}", 1)
	return strings.NewReplacer("{customer}", string(d.customer.ID), "{account}", string(d.account.ID), "{room}", string(d.room.ID), "{conference}", string(d.conference.ID),
		"{participant}", string(d.participant.ID), "{webhook}", string(d.webhook.ID), "{recording}", string(d.recording.ID), "{segment}", string(d.segment.ID),
		"{transcript}", string(d.transcript.ID), "{gateway}", "android", "{device}", "Desk", "{hold}", "nothing", "{capture}", "nothing",
		"{contact}", "nothing", "{caller}", "nothing",
		"{video}", "ann-camera.webm", "{call}", string(d.call.ID), "{xdr}", string(d.left.ID), "{tariff}", "conferencing", "{product}", "business",
		"{application}", string(d.application.ID), "{queue}", "support", "{group}", "sales", "{name}", "standup", "{person}", string(d.person.ID), "{username}", "bob", "{message}", "m1", "{rule}", "nothing", "{route}", "nothing", "{carrier}", "another", "{number}", "498912345678", "{token}", "nothing", "{session}", "nothing", "{node}", "n1", "{site}", "there").Replace(path)
}

// No operation finds another customer's objects.
func TestForeignObjectsAreNotFound(t *testing.T) {
	f := newFixture(t, false)
	ofTenants := 0
	for name, op := range f.operations() {
		method, path, _ := strings.Cut(name, " ")
		if !strings.Contains(path, "{") || slices.Contains([]string{"{tariff}", "{product}", "{username}", "{rule}", "{route}", "{carrier}", "{number}", "{token}", "{session}", "{node}", "{site}"}, path[strings.Index(path, "{"):strings.Index(path, "}")+1]) {
			continue
		}
		status, body := f.ask("other", method, fillIn(path, f.one)+queries(f.one)[op.OperationID], bodies(f.one)[op.OperationID])
		if strings.Contains(op.Description, auth.Operator.Requirement()) {
			if status != http.StatusForbidden {
				t.Errorf("%s: %d %s", name, status, body)
			}
			continue
		}
		ofTenants++
		if status != http.StatusNotFound {
			t.Errorf("%s gives another customer %d: %s", name, status, body)
		}
	}
	if ofTenants < 12 {
		t.Errorf("only %d operations on a customer's things were found", ofTenants)
	}
	if len(f.focus.commands) > 0 {
		t.Errorf("the focus was told %q", f.focus.commands)
	}
	if len(f.calls.commands)+len(f.calls.orders) > 0 {
		t.Errorf("calls were told %+v, or made: %+v", f.calls.commands, f.calls.orders)
	}
}

// No list shows another customer's objects, whatever its filters.
func TestListsShowNothingOfAnother(t *testing.T) {
	f := newFixture(t, false)
	secrets := []string{string(f.one.customer.ID), string(f.one.account.ID), string(f.one.room.ID), f.one.room.GuestCode, "18001", "call of one", string(f.one.conference.ID), string(f.one.recording.ID), string(f.one.webhook.ID), f.one.webhook.URL,
		string(f.one.application.ID), string(f.one.call.ID)}
	for name := range f.operations() {
		path, get := strings.CutPrefix(name, "GET ")
		if !get || strings.Contains(path, "{") {
			continue
		}
		for _, query := range []string{"", "?customer=" + string(f.one.customer.ID), "?account=" + string(f.one.account.ID), "?room=" + string(f.one.room.ID)} {
			_, body := f.ask("other", http.MethodGet, path+query, "")
			for _, secret := range secrets {
				if strings.Contains(body, secret) && !strings.Contains(query, secret) {
					t.Errorf("%s%s tells %s: %s", path, query, secret, body)
				}
			}
		}
	}
	status, body := f.ask("other", http.MethodPost, "/api/v1/rooms", bodies(f.one)["add-room"])
	if status != http.StatusUnprocessableEntity {
		t.Errorf("a room of another's account: %d %s", status, body)
	}
	status, body = f.ask("other", http.MethodPost, "/api/v1/rooms", fmt.Sprintf(`{"account":%q,"name":"x","codeSpace":"space one"}`, f.two.account.ID))
	if status != http.StatusUnprocessableEntity {
		t.Errorf("a room in another's code space: %d %s", status, body)
	}
}

// Each role may do what its operations say, and nothing else.
func TestRoles(t *testing.T) {
	f := newFixture(t, false)
	may := map[string]int{}
	for name, op := range f.operations() {
		method, path, _ := strings.Cut(name, " ")
		if slices.Contains(op.Tags, "Session") { // everybody's own
			may["operator"]++
			continue
		}
		if len(op.Security) == 0 || op.Responses["401"] == nil && op.Responses["default"] == nil {
			t.Errorf("%s does not say that it needs a token", name)
		}
		if status, body := f.ask("", method, fillIn(path, f.one)+queries(f.one)[op.OperationID], bodies(f.one)[op.OperationID]); status != http.StatusUnauthorized {
			t.Errorf("%s without a token: %d %s", name, status, body)
		}
		for _, token := range []string{"reader", "customer", "operator"} {
			status, body := f.ask(token, method, fillIn(path, f.one)+queries(f.one)[op.OperationID], bodies(f.one)[op.OperationID])
			switch {
			case status == http.StatusForbidden:
				may[token]--
				continue
			case status >= 500 || status == http.StatusUnauthorized || status == http.StatusUnprocessableEntity:
				t.Errorf("%s by %s: %d %s", name, token, status, body)
			case token == "reader" && method != http.MethodGet:
				t.Errorf("%s is open to who may only read: %d", name, status)
			}
			may[token]++
		}
		if op.OperationID == "block-customer" { // or it would refuse those that come later
			f.ask("operator", method, strings.Replace(fillIn(path, f.one), "/block", "/unblock", 1), "")
		}
		if op.OperationID == "edit-customer" { // a configuration file finds the customer by its name
			f.ask("operator", method, fillIn(path, f.one), fmt.Sprintf(`{"name":%q}`, f.one.customer.Name))
		}
	}
	if may["operator"] != len(f.operations()) {
		t.Errorf("an operator may do %d of %d", may["operator"], len(f.operations()))
	}
	if may["reader"] >= may["customer"] || may["customer"] >= may["operator"] {
		t.Errorf("the roles do not differ: %v", may)
	}
}

func TestTokens(t *testing.T) {
	f := newFixture(t, false)
	f.token("short", store.TokenOperator, "", f.clock.Now().Add(time.Hour))
	if status, body := f.ask("short", http.MethodGet, "/api/v1/rooms", ""); status != http.StatusOK {
		t.Errorf("before its end: %d %s", status, body)
	}
	f.clock.Advance(time.Hour)
	f.tokens["unknown"], f.tokens["silly"], f.tokens["hash"] = auth.NewSecret(), "' OR 1=1", auth.HashToken(f.tokens["operator"])
	for _, token := range []string{"short", "unknown", "silly", "hash"} {
		if status, body := f.ask(token, http.MethodGet, "/api/v1/rooms", ""); status != http.StatusUnauthorized || strings.Contains(body, f.tokens[token]) {
			t.Errorf("%s: %d %s", token, status, body)
		}
	}
	status, body := f.ask("operator", http.MethodPost, "/api/v1/tokens", fmt.Sprintf(`{"name":"new","role":"customer","customerId":%q}`, f.two.customer.ID))
	var made struct{ ID, Secret string }
	f.must(json.Unmarshal([]byte(body), &made))
	f.tokens["new"] = made.Secret
	if got, body := f.ask("new", http.MethodGet, "/api/v1/rooms/"+string(f.two.room.ID), ""); status != http.StatusCreated || got != http.StatusOK {
		t.Errorf("the new token: %d, then %d %s", status, got, body)
	}
	if _, body := f.ask("operator", http.MethodGet, "/api/v1/tokens", ""); strings.Contains(body, made.Secret) ||
		strings.Contains(body, auth.HashToken(made.Secret)) {
		t.Error("the list tells a secret")
	}
	f.ask("operator", http.MethodDelete, "/api/v1/tokens/"+made.ID, "")
	if status, _ := f.ask("new", http.MethodGet, "/api/v1/rooms", ""); status != http.StatusUnauthorized {
		t.Errorf("a removed token: %d", status)
	}
	if log := f.logged(); strings.Contains(log, made.Secret) || strings.Contains(log, f.tokens["operator"]) {
		t.Error("a secret is in the log")
	}
}

// An open API needs no token, but honours one. Package auth tests which requests count as local.
func TestTokensCountWhenOpen(t *testing.T) {
	f := newFixture(t, true)
	if status, body := f.ask("", http.MethodGet, "/api/v1/rooms/"+string(f.one.room.ID), ""); status != http.StatusOK {
		t.Errorf("without a token: %d %s", status, body)
	}
	if status, _ := f.ask("other", http.MethodGet, "/api/v1/rooms/"+string(f.one.room.ID), ""); status != http.StatusNotFound {
		t.Errorf("a token does not count on an open API: %d", status)
	}
}

// Every change leaves a line that says who did what, and holds no secret.
func TestAudit(t *testing.T) {
	f := newFixture(t, false)
	f.ask("customer", http.MethodPatch, "/api/v1/rooms/"+string(f.one.room.ID), `{"guestCode":"13572468"}`)
	f.ask("reader", http.MethodDelete, "/api/v1/rooms/"+string(f.one.room.ID), "")
	f.ask("operator", http.MethodPut, "/api/v1/sip-users/bob", fmt.Sprintf(`{"account":%q,"password":"open sesame"}`, f.one.account.ID))
	log := f.logged()
	for _, want := range []string{"audit: operation=edit-room path=/api/v1/rooms/" + string(f.one.room.ID) + " who=customer",
		"audit: operation=remove-room", "who=reader", "status=403", "operation=put-sip-user"} {
		if !strings.Contains(log, want) {
			t.Errorf("the log does not say %q:\n%s", want, log)
		}
	}
	for _, secret := range []string{"13572468", "open sesame"} {
		if strings.Contains(log, secret) {
			t.Errorf("the log tells %q", secret)
		}
	}
}
