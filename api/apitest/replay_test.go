package apitest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
)

func TestAHoldRaisesAnAlarmUntilItsRelease(t *testing.T) {
	f := newFixture(t, false)
	for _, step := range []struct {
		request, body string
		status        int
		says          string
	}{
		{"POST /journal/replay/release", "{}", http.StatusConflict, `"the replay is not held"`},
		{"POST /journal/replay/hold", "", http.StatusOK, ""},
		{"GET /cluster", "", http.StatusOK, "The replay is held since"},
		{"POST /journal/replay/release", `{"leaveOut":["mistyped"]}`, http.StatusUnprocessableEntity, "conclave journal changes"},
		{"GET /journal/replay", "", http.StatusOK, `"held":true`},
		{"POST /journal/replay/release", "{}", http.StatusOK, ""},
		{"GET /journal/replay", "", http.StatusOK, `"held":false`},
	} {
		method, path, _ := strings.Cut(step.request, " ")
		if status, body := f.ask("operator", method, rest.Prefix+path, step.body); status != step.status || !strings.Contains(body, step.says) {
			t.Errorf("%s: %d %s", step.request, status, body)
		}
	}
}
