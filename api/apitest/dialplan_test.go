package apitest

import (
	"strings"
	"testing"
)

func TestForwardingToANumberAndItsDialPlan(t *testing.T) {
	f := newFixture(t, false)
	forward := func(contact string) string {
		return `{"number":"4989555000","forwarding":{"account":"account one","contact":"` + contact + `"}}`
	}
	for _, c := range []struct {
		method, path, body string
		status             int
		says               string
	}{
		{"POST", "/numbers", forward("112"), 422, "emergency"},
		{"POST", "/numbers", forward("+49 1"), 422, "wrong length"},
		{"POST", "/numbers", forward("bob"), 422, "or a telephone number"},
		{"POST", "/numbers", forward("+49 (171) 1234567"), 201, `"contact":"tel:+491711234567"`},
		{"GET", "/dial-plan/4930123456?account=account%20one", "", 200, `"explanation":"+4930123456 is an outside number"`},
		{"GET", "/dial-plan/4930123456?account=nobody", "", 404, ""},
		{"GET", "/dial-plan/4930123456?account=a&user=b", "", 422, "either account or user"},
	} {
		if text := f.answers(c.status, "operator", c.method, c.path, c.body); !strings.Contains(text, c.says) {
			t.Errorf("%s %s %s: %s", c.method, c.path, c.body, text)
		}
	}
}
