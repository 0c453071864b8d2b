package apitest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
)

// maxAnswer exceeds the size of any error response.
const maxAnswer = 8 << 10

// An error names what is wrong, and does not grow with the request.
func TestBadBodies(t *testing.T) {
	f := newFixture(t, false)
	rooms, topUps := "/api/v1/rooms", "/api/v1/accounts/account%20one/top-ups"
	unknown := func(n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, `"k%d":1,`, i)
		}
		return "{" + strings.TrimSuffix(b.String(), ",") + "}"
	}
	long := strings.Repeat("a", 60_000)
	for name, c := range map[string]struct {
		path, body string
		status     int
		says       []string
	}{
		"unknown names":       {rooms, unknown(6000), 422, []string{"first 10 of at least 100 errors", "body.k"}},
		"some unknown names":  {topUps, `{"amount":"1.00",` + unknown(30)[1:], 422, []string{"first 10 of 30 errors"}},
		"an unknown name":     {topUps, `{"amount":"1.00","currancy":"USD"}`, 422, []string{"body.currancy", "unexpected property"}},
		"a long name":         {rooms, `{"` + long + `":1}`, 422, []string{"body.aaa", "…"}},
		"a long text":         {topUps, `{"amount":"1.00","reason":"` + long + `"}`, 422, []string{"body.reason", "255"}},
		"a long number":       {topUps, `{"amount":` + strings.Repeat("9", 60_000) + `}`, 400, []string{"999… is too large"}},
		"a large number":      {rooms, `{"account":"account one","name":"x","maxParticipants":1e400}`, 400, []string{"1e400 is too large"}},
		"a long list":         {"/api/v1/webhooks", `{"url":"https://example.com/","events":[` + strings.Repeat("1,", 20_000) + `1]}`, 422, []string{"first 10 of at least 100 errors"}},
		"deep lists":          {rooms, strings.Repeat("[", 5_000) + strings.Repeat("]", 5_000), 400, []string{"nested more than"}},
		"a name twice":        {topUps, `{"amount":"1.00","amount":"100.00"}`, 400, []string{`amount\" appears twice`}},
		"in two cases":        {topUps, `{"amount":"1.00","AMOUNT":"100.00"}`, 400, []string{`AMOUNT\" appears twice`}},
		"no JSON":             {topUps, `{"amount":1.00,}`, 400, []string{"JSON syntax error at byte 16"}},
		"two values":          {topUps, `{"amount":"1.00"} {"amount":"1.00"}`, 400, []string{"JSON syntax error at byte 19"}},
		"too much":            {topUps, `{"reason":"` + strings.Repeat(long, 5) + `"}`, 413, []string{"262144"}},
		"Latin-1":             {topUps, "{\"amount\":\"1.00\",\"reason\":\"B\xfcro\"}", 400, []string{"UTF-8", "byte 29 is 0xfc"}},
		"UTF-16":              {topUps, "\xff\xfe{\x00}\x00", 400, []string{"UTF-16"}},
		"UTF-16 without mark": {topUps, "\x00{\x00}", 400, []string{"UTF-16"}},
		"a NUL":               {topUps, `{"amount":"1.00","reason":"a\u0000"}`, 400, []string{"NUL"}},
		"half a letter":       {topUps, `{"amount":"1.00","reason":"B\udcfcro"}`, 400, []string{"surrogate"}},
		"a mark":              {topUps, "\uFEFF" + `{"amount":"1.00","reason":"Büro \ud83d\ude00"}`, 201, []string{"Büro 😀"}},
		"nothing":             {topUps, "", 400, []string{"required"}},
	} {
		status, answer := f.ask("operator", http.MethodPost, c.path, c.body)
		if status != c.status || len(answer) > maxAnswer {
			t.Errorf("%s: %d with %d octets: %.300s", name, status, len(answer), answer)
		}
		for _, want := range c.says {
			if !strings.Contains(answer, want) {
				t.Errorf("%s: the answer does not say %q: %.500s", name, want, answer)
			}
		}
	}
}

// Clients label JSON in many ways, and curl labels it as a form.
func TestContentTypes(t *testing.T) {
	f := newFixture(t, false)
	for kind, want := range map[string]int{
		"": 201, "application/json": 201, "application/json; charset=utf-8": 201, "application/json;charset=UTF-8": 201, "Application/JSON": 201,
		"text/json": 201, "application/vnd.api+json": 201, "application/x-www-form-urlencoded": 415, "text/plain": 415, "json": 415,
	} {
		req := httptest.NewRequest(http.MethodPost, "/api/v1/accounts/account%20one/top-ups", strings.NewReader(`{"amount":"1.00"}`))
		req.Header.Set("Authorization", "Bearer "+f.tokens["operator"])
		if kind != "" {
			req.Header.Set("Content-Type", kind)
		}
		res := httptest.NewRecorder()
		f.handler.ServeHTTP(res, req)
		if res.Code != want || want == 415 && !strings.Contains(res.Body.String(), "Content-Type: application/json") {
			t.Errorf("%q: %d %s", kind, res.Code, res.Body)
		}
	}
}

// The URL is bounded and checked like a body, whoever asks.
func TestBadURLs(t *testing.T) {
	f := newFixture(t, false)
	for path, want := range map[string]int{
		"/api/v1/accounts/" + strings.Repeat("a", 10_000): 414, "/api/v1/rooms?" + strings.Repeat("a&", 5_000): 414,
		"/api/v1/accounts/a%00": 400, "/api/v1/accounts/B%FCro": 400, "/api/v1/rooms?after=%FC": 400, "/api/v1/rooms?after=%zz": 400,
		"/api/v1/rooms?" + strings.Repeat("a&b&c&", 1_000): 422, "/api/v1/" + strings.Repeat("a", 5_000): 404, "/api/v1/accounts/B%C3%BCro": 404,
	} {
		if status, answer := f.ask("operator", http.MethodGet, path, ""); status != want || len(answer) > maxAnswer {
			t.Errorf("%.60s: %d with %d octets: %.300s", path, status, len(answer), answer)
		}
	}
}

// watchedStore records the deadline of a token lookup.
type watchedStore struct {
	backend.Store
	until time.Time
}

func (s *watchedStore) TokenByHash(ctx context.Context, _ string) (store.APIToken, error) {
	s.until, _ = ctx.Deadline()
	return store.APIToken{}, store.ErrNotFound
}

// watchedConnection records its read deadline.
type watchedConnection struct {
	http.ResponseWriter
	until []time.Time
}

func (c *watchedConnection) SetReadDeadline(at time.Time) error {
	c.until = append(c.until, at)
	return nil
}

// The time limits also apply to requests without a token.
func TestTimeLimitsBeforeLogin(t *testing.T) {
	f := newFixture(t, false)
	watched := &watchedStore{Store: f.store}
	handler := api.New(backend.Config{Store: watched, Database: backend.NewDatabase(f.store.Ping, f.clock),
		Ledger: billing.NewLedger(f.store, f.clock), Journal: f.journal, Clock: f.clock, Logger: hclog.NewNullLogger()})
	ask := func(handler http.Handler, token string) []time.Time {
		req := httptest.NewRequest(http.MethodPost, "/api/v1/accounts/account%20one/top-ups", strings.NewReader(`{"amount":"1.00"}`))
		req.Header.Set("Authorization", "Bearer "+token)
		c := &watchedConnection{ResponseWriter: httptest.NewRecorder()}
		handler.ServeHTTP(c, req)
		return c.until
	}
	if until := ask(handler, auth.NewSecret()); len(until) != 1 || until[0].IsZero() || watched.until.IsZero() {
		t.Errorf("the body has time until %v, the login until %v", until, watched.until)
	}
	if until := ask(f.handler, f.tokens["operator"]); !until[len(until)-1].IsZero() {
		t.Errorf("while the handler works, the connection may be read until %v", until)
	}
}

// No body causes a long response or a server error.
func FuzzBodies(f *testing.F) {
	api := newFixture(f, false)
	type operation struct{ method, path, body string }
	var all []operation
	for name, op := range api.operations() {
		method, path, _ := strings.Cut(name, " ")
		if body := bodies(api.one)[op.OperationID]; body != "" {
			all = append(all, operation{method, fillIn(path, api.one), body})
		}
	}
	slices.SortFunc(all, func(a, b operation) int { return strings.Compare(a.method+a.path, b.method+b.path) })
	for i, op := range all {
		f.Add(uint8(i), []byte(op.body))
	}
	f.Fuzz(func(t *testing.T, which uint8, body []byte) {
		op := all[int(which)%len(all)]
		req := httptest.NewRequest(op.method, op.path, strings.NewReader(string(body)))
		req.Header.Set("Authorization", "Bearer "+api.tokens["operator"])
		res := httptest.NewRecorder()
		api.handler.ServeHTTP(res, req)
		if res.Code >= 500 || res.Code >= 400 && res.Body.Len() > maxAnswer {
			t.Errorf("%s %s: %d with %d octets: %.300s", op.method, op.path, res.Code, res.Body.Len(), res.Body)
		}
		isFile := slices.Contains([]string{"audio/wav", "application/zip"}, res.Header().Get("Content-Type"))
		if res.Body.Len() > 0 && !isFile && !json.Valid(res.Body.Bytes()) {
			t.Errorf("%s %s: no JSON: %.300s", op.method, op.path, res.Body)
		}
	})
}

// The largest body that the OpenAPI document allows is accepted.
func TestLargeProduct(t *testing.T) {
	f := newFixture(t, false)
	var services []string
	for i := range 1000 {
		services = append(services, fmt.Sprintf(`{"service":"conferencing","prefix":"1866555%d","tariff":%q}`, i, f.one.account.TariffID))
	}
	status, answer := f.ask("operator", http.MethodPut, "/api/v1/products/large", `{"currency":"USD","services":[`+strings.Join(services, ",")+`]}`)
	if status != http.StatusOK {
		t.Errorf("%d %.300s", status, answer)
	}
}
