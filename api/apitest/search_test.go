package apitest

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
)

func TestSearch(t *testing.T) {
	f := newFixture(t, false)
	f.inGermany()
	f.exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"+49 89 1234567","customerId":"one"}`, 201, ""},
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `,"name":"Änne","extension":"101","number":"+49 89 1234567"}`, 200, ""},
		{"operator", "PUT /sip-users/sam", `{"account":"account two","password":"long enough"}`, 200, ""},
		{"operator", "PUT /callbacks/+49891234567", `{"account":"account one"}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"Sales","extension":"200"}`, 201, ""},
		{"operator", "DELETE /tariffs/spare", "", 204, ""},
		{"operator", "GET /rooms?search=one", "", 200, `"customerName":"one"`},
		{"operator", "GET /people?search=one", "", 200, `"customerName":"one"`},
		{"operator", "GET /rooms?search=" + strings.Repeat("x", 101), "", 422, "search"},
		{"reader", "GET /webhooks?search=one", "", 403, "cannot see the addresses"},
		{"other", "GET /sip-users?customer=" + string(f.one.customer.ID), "", 404, ""},
	})
	two := "?customer=" + string(f.two.customer.ID)
	want := map[string]int{
		"/sip-users" + two: 1, "/numbers" + two: 1, "/tokens" + two: 1, "/sip-users" + two + "&search=ann": 0,
		"/sip-users?search=%C3%A4NN": 1, "/sip-users?search=account+two": 1, "/mailboxes?search=101": 1, "/groups?search=200": 1,
		"/applications?search=MENU+T": 1, "/tokens?search=read": 1, "/tariffs?search=spa": 0, "/tariffs?removed=true&search=spa": 1,
		"/customers?name=one&search=n": 1, "/customers?name=one&search=w": 0,
	}
	for _, number := range []string{"+49 89 1234567", "089/123 45 67", "0049 (89) 123", "+49 (0)89 1234567",
		"tel:+49-89-1234567", "45 67"} {
		for _, list := range []string{"/numbers", "/sip-users", "/callbacks"} {
			want[list+"?search="+url.QueryEscape(number)] = 1
		}
	}
	for path, n := range want {
		if page := put[v1.Page[any]](f, http.StatusOK, http.MethodGet, rest.Prefix+path, ""); len(page.Items) != n {
			t.Errorf("%s: %v, want %d", path, page.Items, n)
		}
	}
}

// No list documents the parameter search and then ignores it.
func TestSearchIsNotIgnored(t *testing.T) {
	f := newFixture(t, false)
	type parameter struct{ Name string }
	var document struct {
		Paths map[string]struct {
			Get struct{ Parameters []parameter }
		}
	}
	_, text := f.ask("operator", http.MethodGet, rest.Prefix+"/openapi.json", "")
	f.must(json.Unmarshal([]byte(text), &document))
	lists := 0
	for path, operations := range document.Paths {
		if strings.Contains(path, "{") || strings.HasSuffix(path, "/export") || !slices.Contains(operations.Get.Parameters, parameter{"search"}) {
			continue
		}
		lists++
		path = rest.Prefix + strings.TrimPrefix(path, rest.Prefix) + "?search=nothing"
		if strings.Contains(path, "/call-log") {
			path += "&customer=" + string(f.one.customer.ID)
		}
		if page := put[v1.Page[any]](f, http.StatusOK, http.MethodGet, path, ""); len(page.Items) > 0 {
			t.Errorf("%s: %v", path, page.Items)
		}
	}
	if lists < 18 {
		t.Errorf("only %d lists can be searched", lists)
	}
}
