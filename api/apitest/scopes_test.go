package apitest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// scopedFixture adds the token "account", for account one, and the token "reseller", for the customers one and three.
type scopedFixture struct {
	*fixture
	sibling tenantData // another account of customer one
	three   tenantData
	ids     map[string]string // of tokens, by name
}

func newScopedFixture(t *testing.T) *scopedFixture { return scoped(newFixture(t, false)) }

func scoped(base *fixture) *scopedFixture {
	f := &scopedFixture{fixture: base, ids: map[string]string{}}
	f.sibling.customer = f.one.customer
	f.fill(&f.sibling, "sibling", "18003", f.one.account.TariffID)
	f.fill(&f.three, "three", "18004", f.one.account.TariffID)
	f.calls.calls = append(f.calls.calls, runningCall(f.sibling), runningCall(f.three))
	f.addToken("operator", "account", `"role":"account","account":"account one"`)
	f.addToken("operator", "reseller", `"role":"reseller","customers":["one","three"]`)
	return f
}

func (f *scopedFixture) addToken(by, name, fields string) {
	f.Helper()
	var made v1.TokenSecret
	text := f.expect(by, http.StatusCreated, http.MethodPost, "/tokens", fmt.Sprintf(`{"name":%q,%s}`, name, fields))
	f.must(json.Unmarshal([]byte(text), &made))
	f.tokens[name], f.ids[name] = made.Secret, made.ID
}

func (f *scopedFixture) expect(token string, want int, method, path, body string) string {
	f.Helper()
	status, text := f.ask(token, method, rest.Prefix+path, body)
	if status != want {
		f.Errorf("%s %s %s by %s: %d %s, want %d", method, path, body, token, status, text, want)
	}
	return text
}

// scopedRequest is an operation with the path and the body that apply it to a tenant.
type scopedRequest struct {
	operation
	method, path, body string
}

// requestsFor gives a tenant the objects that all tests know by one name, and returns a request of each operation. Removals come last.
func (f *scopedFixture) requestsFor(d tenantData) (list []scopedRequest) {
	body := bodies(d)
	f.expect("operator", http.StatusOK, http.MethodPut, "/sip-users/bob", body["put-sip-user"])
	f.expect("operator", http.StatusCreated, http.MethodPost, "/groups", body["add-group"])
	f.expect("operator", http.StatusOK, http.MethodPut, "/callbacks/498912345678", body["put-callback"])
	var sound struct{ ID string }
	text := f.expect("operator", http.StatusCreated, http.MethodPost, "/prompts"+queries(d)["add-prompt"], body["add-prompt"])
	f.must(json.Unmarshal([]byte(text), &sound))
	body["add-token"] = fmt.Sprintf(`{"name":"new","role":"customer","customerId":%q}`, d.customer.ID)
	f.addToken("operator", "theirs", fmt.Sprintf(`"role":"readonly","customerId":%q`, d.customer.ID))
	more := strings.NewReplacer("{token}", f.ids["theirs"], "{prompt}", sound.ID, "/numbers/{number}", "/numbers/"+string(d.number.ID))
	for name, op := range f.operations() {
		if method, path, _ := strings.Cut(name, " "); len(op.Security) > 0 {
			list = append(list, scopedRequest{op, method, fillIn(more.Replace(path), d) + queries(d)[op.OperationID], body[op.OperationID]})
		}
	}
	order := []string{http.MethodGet, http.MethodPut, http.MethodPost, http.MethodPatch, http.MethodDelete}
	slices.SortFunc(list, func(a, b scopedRequest) int {
		return cmp.Or(slices.Index(order, a.method)-slices.Index(order, b.method), cmp.Compare(a.OperationID, b.OperationID))
	})
	return list
}

// accepts reports whether the OpenAPI document offers the operation to the token "account" or "reseller".
func (o operation) accepts(token string) bool {
	if token == "account" {
		return strings.Contains(o.Description, rest.AlsoAccounts)
	}
	return strings.Contains(o.Description, rest.AlsoResellers) || !strings.Contains(o.Description, auth.Operator.Requirement())
}

// operatorsView is all that the operator can read with the requests, except what every request adds to.
func (f *scopedFixture) operatorsView(requests []scopedRequest) map[string]string {
	view := map[string]string{}
	for _, r := range requests {
		if r.method == http.MethodGet && !slices.Contains([]string{"Audit trail", "Journal", "Cluster"}, r.Tags[0]) {
			_, view[r.path] = f.ask("operator", r.method, r.path, "")
		}
	}
	return view
}

func TestLimitedTokensReachNothingOutsideTheirScope(t *testing.T) {
	for name, c := range map[string]struct {
		token   string
		outside func(*scopedFixture) tenantData
	}{
		"account, another account of its customer": {"account", func(f *scopedFixture) tenantData { return f.sibling }},
		"account, another customer":                {"account", func(f *scopedFixture) tenantData { return f.two }},
		"reseller, another customer":               {"reseller", func(f *scopedFixture) tenantData { return f.two }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newScopedFixture(t)
			d := c.outside(f)
			requests := f.requestsFor(d)
			secrets := append(d.known(), "bob", "sales", "498912345678", f.ids["theirs"], f.ids["reseller"], "gateway")
			if d.customer == f.one.customer {
				secrets = secrets[1:]
			}
			before := f.operatorsView(requests)
			for _, r := range requests {
				filters := []string{""}
				for name, value := range map[string]string{"customer": string(d.customer.ID), "account": string(d.account.ID),
					"room": string(d.room.ID), "conference": string(d.conference.ID), "name": strings.ReplaceAll(d.room.Name, " ", "%20"),
					"roomName": strings.ReplaceAll(d.room.Name, " ", "%20"), "order": "arrived", "ended": "true", "by": "room"} {
					if r.method == http.MethodGet && r.takes(name) && r.accepts(c.token) {
						filters = append(filters, "?"+name+"="+value)
					}
				}
				for _, filter := range filters {
					status, text := f.ask(c.token, r.method, r.path+filter, r.body)
					changes := r.method != http.MethodGet && r.Tags[0] != "Session" && r.OperationID != "try-prompt" &&
						r.OperationID != "check-script" && r.OperationID != "read-calendar" &&
						!strings.HasPrefix(r.OperationID, "import-") // a dry run
					if !r.accepts(c.token) && status != http.StatusForbidden || changes && status < 400 || status >= 500 {
						t.Errorf("%s %s: %d %s", r.method, r.path+filter, status, text)
					}
					for _, secret := range secrets {
						if strings.Contains(text, secret) && !strings.Contains(r.path+filter+r.body, secret) &&
							r.OperationID != "list-sentences" && r.OperationID != "list-example-scripts" {
							t.Errorf("%s %s reveals %s: %s", r.method, r.path+filter, secret, text)
						}
					}
				}
			}
			for path, is := range f.operatorsView(requests) {
				if is != before[path] {
					t.Errorf("%s has changed from\n%s\nto\n%s", path, before[path], is)
				}
			}
			if len(f.focus.commands)+len(f.calls.commands)+len(f.calls.orders) > 0 {
				t.Errorf("commands were given: %q, %+v, %+v", f.focus.commands, f.calls.commands, f.calls.orders)
			}
		})
	}
}

// Within its scope, each operation that accepts the token has the same outcome as with a customer's or an operator's.
func TestLimitedTokensWorkWithinTheirScope(t *testing.T) {
	for token, needed := range map[string][]string{
		"account": {"make-call", "hold-call", "list-live-calls", "end-conference", "eject-participant", "read-events", "list-xdrs",
			"open-socket", "get-usage", "jambonz-make-call", "jambonz-update-call"},
		"reseller": {"add-account", "top-up", "put-sip-user", "add-token", "add-room", "add-person", "make-call", "read-events"},
	} {
		t.Run(token, func(t *testing.T) {
			t.Parallel()
			statuses := func(as func(operation) string) map[string]int {
				f, all := newScopedFixture(t), map[string]int{}
				for _, r := range f.requestsFor(f.one) {
					if r.accepts(token) {
						all[r.OperationID], _ = f.ask(as(r.operation), r.method, r.path, r.body)
					}
				}
				return all
			}
			got := statuses(func(operation) string { return token })
			want := statuses(func(o operation) string {
				if strings.Contains(o.Description, rest.AlsoResellers) || o.OperationID == "edit-sip-user" {
					return "operator"
				}
				return "customer"
			})
			for _, id := range append(slices.Collect(maps.Keys(want)), needed...) {
				if got[id] != want[id] || got[id] == 0 {
					t.Errorf("%s: %d, want %d", id, got[id], want[id])
				}
			}
		})
	}
}

func TestListsOfLimitedTokens(t *testing.T) {
	f := newScopedFixture(t)
	for path, id := range map[string]func(tenantData) string{
		"/accounts":                              func(d tenantData) string { return string(d.account.ID) },
		"/rooms":                                 func(d tenantData) string { return string(d.room.ID) },
		"/conferences":                           func(d tenantData) string { return string(d.conference.ID) },
		"/live-calls":                            func(d tenantData) string { return string(d.call.ID) },
		"/recordings":                            func(d tenantData) string { return string(d.recording.ID) },
		"/transcripts":                           func(d tenantData) string { return string(d.transcript.ID) },
		"/xdrs":                                  func(d tenantData) string { return string(d.left.ID) },
		"/xdrs/export?format=jsonl":              func(d tenantData) string { return string(d.left.ID) },
		"/usage?by=room&to=2026-03-02T00:00:00Z": func(d tenantData) string { return string(d.room.ID) },
	} {
		for token, want := range map[string]string{"account": "one", "reseller": "one sibling three"} {
			text, seen := f.expect(token, http.StatusOK, http.MethodGet, path, ""), []string{}
			for _, d := range []tenantData{f.one, f.sibling, f.two, f.three} {
				if strings.Contains(text, id(d)) {
					seen = append(seen, strings.TrimPrefix(d.account.Name, "account "))
				}
			}
			if got := strings.Join(seen, " "); got != want {
				t.Errorf("%s shows %s: %s, want %s", path, token, got, want)
			}
		}
	}
	text := f.expect("reseller", http.StatusOK, http.MethodGet, "/rooms?customer="+string(f.three.customer.ID), "")
	if !strings.Contains(text, "room three") || strings.Contains(text, "room one") {
		t.Errorf("the rooms of one of its customers: %s", text)
	}
	f.expect("operator", http.StatusOK, http.MethodPatch, "/tokens/"+f.ids["reseller"], `{"customers":["two","three"]}`)
	f.expect("reseller", http.StatusOK, http.MethodGet, "/customers/two", "")
	f.expect("reseller", http.StatusNotFound, http.MethodGet, "/customers/one", "")
}

// These requests begin inside the scope, and try to lead out of it.
func TestLimitedTokensGrantNothingWider(t *testing.T) {
	f := newScopedFixture(t)
	f.expect("operator", http.StatusOK, http.MethodPut, "/sip-users/bob", bodies(f.two)["put-sip-user"])
	f.expect("reseller", http.StatusOK, http.MethodPut, "/sip-users/ann", bodies(f.one)["put-sip-user"])
	f.addToken("reseller", "narrower", `"role":"account","account":"account three"`)
	f.addToken("operator", "peer", `"role":"reseller","customers":["one","two"]`)
	f.addToken("operator", "root", `"role":"operator"`)
	topUp := fmt.Sprintf(`{"id":%q,"amount":"1.00"}`, store.NewEntryID())
	f.expect("operator", http.StatusCreated, http.MethodPost, "/accounts/account two/top-ups", topUp)
	person, call := "/people/"+string(f.one.person.ID), "/calls/"+string(f.one.call.ID)
	for _, c := range []struct {
		token, method, path, body string
		want                      int
	}{
		{"reseller", "POST", "/tokens", `{"name":"x","role":"operator"}`, 403},
		{"reseller", "POST", "/tokens", `{"name":"x","role":"reseller","customers":["one"]}`, 403},
		{"reseller", "POST", "/tokens", `{"name":"x","role":"account","account":"account two"}`, 422},
		{"reseller", "POST", "/tokens", `{"name":"x","role":"customer"}`, 422},
		{"reseller", "POST", "/tokens", `{"name":"x","role":"account","account":"account one","customers":["one"]}`, 422},
		{"reseller", "PATCH", "/tokens/" + f.ids["narrower"], `{"customers":["one"]}`, 422},
		{"reseller", "PATCH", "/tokens/" + f.ids["reseller"], `{"expiresAt":"2099-01-01T00:00:00Z"}`, 404},
		{"reseller", "DELETE", "/tokens/" + f.ids["peer"], "", 404},
		{"reseller", "DELETE", "/tokens/" + f.ids["root"], "", 404},
		{"reseller", "POST", "/people", `{"email":"x@example.com","role":"operator"}`, 403},
		{"reseller", "POST", "/people", `{"email":"x@example.com","role":"customer"}`, 422},
		{"reseller", "POST", "/people", `{"email":"x@example.com","role":"reseller"}`, 422},
		{"reseller", "PATCH", person, `{"role":"operator"}`, 403},
		{"reseller", "PATCH", person, fmt.Sprintf(`{"customerId":%q}`, f.two.customer.ID), 422},
		{"reseller", "POST", "/webhooks", `{"url":"https://example.com/"}`, 422},
		{"reseller", "PUT", "/sip-users/bob", bodies(f.one)["put-sip-user"], 409},
		{"reseller", "PATCH", "/sip-users/ann", `{"account":"account two"}`, 422},
		{"reseller", "PATCH", "/accounts/account one", `{"calls":{"from":"18002"}}`, 403},
		{"reseller", "PATCH", "/accounts/account one", `{"calls":{"from":"18001"}}`, 200},
		{"reseller", "POST", "/accounts/account one/top-ups", topUp, 409},
		{"reseller", "PATCH", "/applications/menu one", `{"trusted":["192.0.2.1"]}`, 403},
		{"account", "POST", "/tokens", `{"name":"x","role":"account","account":"account one"}`, 403},
		{"account", "POST", "/people", `{"email":"x@example.com","role":"readonly"}`, 403},
		{"account", "POST", "/accounts/account one/top-ups", `{"amount":"1.00"}`, 403},
		{"account", "POST", "/accounts/account one/calls", `{"to":{"user":"ann"},"application":"menu sibling"}`, 422},
		{"account", "POST", "/accounts/account one/calls", `{"to":{"user":"ann"},"application":"menu one"}`, 202},
		{"account", "POST", call + "/bridge", fmt.Sprintf(`{"call":%q}`, f.sibling.call.ID), 404},
		{"account", "POST", call + "/join", fmt.Sprintf(`{"call":%q}`, f.sibling.call.ID), 404},
		{"operator", "POST", "/tokens", `{"name":"x","role":"reseller"}`, 422},
		{"operator", "POST", "/tokens", `{"name":"x","role":"operator","account":"account one"}`, 422},
		{"operator", "POST", "/tokens", fmt.Sprintf(`{"name":"x","role":"account","customerId":%q}`, f.one.customer.ID), 422},
	} {
		f.expect(c.token, c.want, c.method, c.path, c.body)
	}
	text := f.expect("reseller", http.StatusOK, http.MethodGet, "/tokens", "")
	for name, listed := range map[string]bool{"account": true, "narrower": true, "peer": false, "root": false} {
		if strings.Contains(text, f.ids[name]) != listed {
			t.Errorf("token %s in the reseller's list: want %t: %s", name, listed, text)
		}
	}
}

// The node that has a conference, a call or a recording checks the token again.
func TestRemoteRequestsOfLimitedTokens(t *testing.T) {
	f := newScopedFixture(t)
	for token, outside := range map[string]tenantData{"account": f.sibling, "reseller": f.two} {
		ctx := rpc.WithToken(t.Context(), f.tokens[token])
		for _, d := range []tenantData{f.one, outside} {
			o, own := backend.NewRemoteCommands(f.store, oneRoom{d.room}, f.clock), d.account.ID == f.one.account.ID
			command, hear := o.MayCommand(ctx, d.conference.ID), o.MayHear(ctx, d.recording.ID, d.segment.Path)
			if own && (command != nil || hear != nil) || !own && !(errors.Is(command, conference.ErrNoSuch) && errors.Is(hear, store.ErrNotFound)) {
				t.Errorf("%s, %s: %v, %v", token, d.account.Name, command, hear)
			}
			if _, scope, err := o.MayControl(ctx); err != nil || scope.Covers(d.customer.ID, d.account.ID) != own || o.MayRun(ctx) == nil {
				t.Errorf("%s, %s: %+v, %v", token, d.account.Name, scope, err)
			}
		}
	}
}

func TestLimitedTokensWithoutTheDatabase(t *testing.T) {
	var f *scopedFixture
	_, c, guest := withConference(t, func(base *fixture) conference.Store { return base.journal }, func(base *fixture) {
		f = scoped(base)
		f.addToken("operator", "sibling", `"role":"account","account":"account sibling"`)
		f.addToken("operator", "stranger", `"role":"reseller","customers":["two","three"]`)
	})
	f.must(f.store.Close())
	for token, own := range map[string]bool{"account": true, "reseller": true, "sibling": false, "stranger": false} {
		if text := f.expect(token, http.StatusOK, http.MethodGet, "/conferences", ""); strings.Contains(text, string(c.ID())) != own {
			t.Errorf("%s sees %s", token, text)
		}
		for _, r := range []struct {
			method, path, body string
			own, other         int
		}{
			{"PATCH", "/conferences/" + string(c.ID()), `{"locked":true}`, 204, 503},
			{"PATCH", "/participants/" + string(guest), `{"muted":true}`, 204, 503},
			{"POST", "/calls/" + string(f.one.call.ID) + "/hold", `{"on":true}`, 200, 404},
			{"POST", "/accounts/account one/calls", bodies(f.one)["make-call"], 202, 404},
		} {
			f.expect(token, map[bool]int{true: r.own, false: r.other}[own], r.method, r.path, r.body)
		}
	}
}
