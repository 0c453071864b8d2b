package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestApplicationsUnderJambonzPaths(t *testing.T) {
	f := newScopedFixture(t)
	path := "/Accounts/" + string(f.one.account.ID) + "/Applications"
	request := fmt.Sprintf(`{"name":"Menu","account_sid":%q,"call_hook":{"url":"wss://example.com/ivr","username":"ann","password":"a@b"},
		"call_status_hook":"wss://example.com/ivr","env_vars":{"zone":"UTC"},"speech_synthesis_vendor":"google"}`, f.one.account.ID)
	f.expect("account", http.StatusForbidden, http.MethodPost, path, request)
	var added struct {
		SID     string
		Secret  string `json:"webhook_secret"`
		Ignored []string
	}
	f.must(json.Unmarshal([]byte(f.expect("customer", http.StatusCreated, http.MethodPost, path, request)), &added))
	p, err := f.store.Application(t.Context(), store.Scope{}, added.SID)
	f.must(err)
	if p.URL != "wss://ann:a%40b@example.com/ivr" || p.StatusURL != "" || p.Dialect != store.DialectJambonz || p.Variables["zone"] != "UTC" ||
		p.Secret != added.Secret || !slices.Equal(added.Ignored, []string{"speech_synthesis_vendor"}) {
		t.Errorf("the response is %+v, and the application %+v", added, p)
	}

	for token, seesURL := range map[string]bool{"account": true, "reader": false} {
		for _, at := range []string{path + "/", path + "/" + added.SID} {
			if text := f.expect(token, http.StatusOK, http.MethodGet, at, ""); !strings.Contains(text, `"application_sid":"`+added.SID) ||
				strings.Contains(text, "example.com/ivr") != seesURL || strings.Contains(text, added.Secret) {
				t.Errorf("%s reads %s: %s", token, at, text)
			}
		}
	}
	f.expect("customer", http.StatusNotFound, http.MethodDelete, "/Accounts/"+string(f.sibling.account.ID)+"/Applications/"+added.SID, "")
	f.expect("account", http.StatusForbidden, http.MethodDelete, path+"/"+added.SID, "")
	f.expect("customer", http.StatusNoContent, http.MethodDelete, path+"/"+added.SID, "")
	f.expect("customer", http.StatusNotFound, http.MethodGet, path+"/"+added.SID, "")

	for _, invalid := range []string{
		`{"name":"Menu"}`,
		`{"call_hook":"https://example.com/"}`,
		`{"name":"Menu","call_hook":7}`,
		`{"name":"Menu","call_hook":{"url":"https://example.com/","method":"GET"}}`,
		fmt.Sprintf(`{"name":"Menu","call_hook":"https://example.com/","account_sid":%q}`, f.sibling.account.ID),
	} {
		f.expect("customer", http.StatusUnprocessableEntity, http.MethodPost, path, invalid)
	}
}
