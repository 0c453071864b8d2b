package apitest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestPushGateways(t *testing.T) {
	f := newFixture(t, false)
	const ios = `{"provider":"apns","url":"https://push.example/"}`
	secret := put[v1.PushGateway](f, http.StatusOK, http.MethodPut, "/api/v1/push-gateways/ios", ios).Secret
	f.exchanges([]exchange{
		{"customer", "PUT /push-gateways/own", ios, 403, ""},
		{"operator", "PUT /push-gateways/twin", ios, 409, "same provider and app"},
		{"operator", "PUT /push-gateways/ios", `{"provider":"apns","url":"http://push.example/"}`, 422, "https://"},
		{"operator", "PUT /push-gateways/ios", `{"provider":"a\"b","url":"https://push.example/"}`, 422, "provider"},
		{"operator", "PUT /push-gateways/ios", `{"provider":"apns","url":"https://push.example/","secret":"weak"}`, 422, "base64"},
		{"operator", "PUT /push-gateways/ios", `{"provider":"apns","url":"https://push.example/2"}`, 200, `/2"}`},
	})
	if stored, err := f.config.Phones.Push.List(t.Context()); err != nil || len(stored) != 1 || stored[0].Secret != secret {
		t.Errorf("after a change: %v, %v", stored, err)
	}
	for _, path := range []string{"/api/v1/push-gateways", "/api/v1/audit"} {
		if _, text := f.ask("operator", http.MethodGet, path, ""); !strings.Contains(text, "push.example") || strings.Contains(text, secret) {
			t.Errorf("%s: %s", path, text)
		}
	}
	f.exchanges([]exchange{{"operator", "DELETE /push-gateways/ios", "", 204, ""}, {"operator", "DELETE /push-gateways/ios", "", 404, ""}})
}
