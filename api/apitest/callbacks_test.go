package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// Customers list the same phone without learning of each other. Only an operator grants it.
func TestCallbacksOfSeveralCustomers(t *testing.T) {
	f := newFixture(t, false)
	const path = "/api/v1/callbacks/+49891234567"
	ask := func(token, method, path, account string, status int, has string) string {
		t.Helper()
		body := ""
		if account != "" {
			body = fmt.Sprintf(`{"account":%q}`, account)
		}
		got, answer := f.ask(token, method, path, body)
		if got != status || !strings.Contains(answer, has) {
			t.Errorf("%s %s as %s: %d %s, want %d with %s", method, path, token, got, answer, status, has)
		}
		return answer
	}
	one, two := string(f.one.account.ID), string(f.two.account.ID)
	ask("other", http.MethodPut, path, two, http.StatusOK, `"granted":false`)
	ask("customer", http.MethodPut, path, one, http.StatusOK, `"granted":false`)
	if list := ask("customer", http.MethodGet, "/api/v1/callbacks", "", http.StatusOK, one); strings.Contains(list, two) {
		t.Errorf("a customer sees the entry of another: %s", list)
	}
	ask("operator", http.MethodDelete, path, "", http.StatusConflict, "several customers")
	ask("operator", http.MethodPut, path, one, http.StatusOK, `"granted":true`)
	ask("customer", http.MethodPut, path, one, http.StatusOK, `"granted":true`)
	ask("other", http.MethodPut, path, two, http.StatusOK, `"granted":false`)
	ask("operator", http.MethodDelete, path+"?customer="+string(f.two.customer.ID), "", http.StatusNoContent, "")
	ask("other", http.MethodDelete, path, "", http.StatusNotFound, "")
	ask("customer", http.MethodGet, "/api/v1/callbacks", "", http.StatusOK, `"granted":true`)
}

func TestOnlyOperatorsAllowReferralsToNumbers(t *testing.T) {
	f := newFixture(t, false)
	path, body := "/api/v1/applications/"+string(f.one.application.ID), `{"referNumbers":true}`
	if status, answer := f.ask("customer", http.MethodPatch, path, body); status != http.StatusForbidden {
		t.Errorf("a customer: %d %s", status, answer)
	}
	f.ask("operator", http.MethodPatch, path, body)
	if _, answer := f.ask("customer", http.MethodGet, path, ""); !strings.Contains(answer, `"referNumbers":true`) {
		t.Errorf("after an operator has allowed it: %s", answer)
	}
}
