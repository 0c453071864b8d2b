package apitest

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

// Names are kept clean, whoever sends them.
func TestNamesAreKeptClean(t *testing.T) {
	f := newFixture(t, false)
	c := put[v1.Customer](f, http.StatusCreated, http.MethodPost, "/api/v1/customers", `{"name":" Bu\u0308ro\u00a0\u200b Nord "}`)
	a := put[v1.Account](f, http.StatusCreated, http.MethodPost, "/api/v1/accounts", fmt.Sprintf(`{"customerId":%q,"name":"Büro  1\n","tariffId":"conferencing"}`, c.ID))
	r := put[v1.Room](f, http.StatusCreated, http.MethodPost, "/api/v1/rooms", fmt.Sprintf(`{"account":"account one ","name":"Sales ","codeSpace":%q}`, f.one.number.CodeSpace))
	edited := put[v1.Room](f, http.StatusOK, http.MethodPatch, "/api/v1/rooms/"+r.ID, `{"name":" Sales\tNorth"}`)
	if c.Name != "Büro Nord" || a.Name != "Büro 1" || r.Name != "Sales" || edited.Name != "Sales North" {
		t.Errorf("%q, %q, %q, %q", c.Name, a.Name, r.Name, edited.Name)
	}
	if got := put[v1.Account](f, http.StatusOK, http.MethodGet, "/api/v1/accounts/Bu%CC%88ro%201%20", ""); got.ID != a.ID {
		t.Errorf("%+v", got)
	}
	for path, body := range map[string]string{
		"/api/v1/customers": `{"name":"Büro Nord\u200b"}`,
		"/api/v1/accounts":  fmt.Sprintf(`{"customerId":%q,"name":"Bu\u0308ro 1","tariffId":"conferencing"}`, c.ID),
	} {
		if status, text := f.ask("operator", http.MethodPost, path, body); status != http.StatusConflict {
			t.Errorf("one that looks alike: %d %s", status, text)
		}
	}
	if status, text := f.ask("operator", http.MethodPost, "/api/v1/customers", `{"name":"a\u001b[2J"}`); status != http.StatusUnprocessableEntity {
		t.Errorf("a control character: %d %s", status, text)
	}
}
