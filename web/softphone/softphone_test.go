package softphone

import (
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestEverythingThatThePageLoadsIsServed(t *testing.T) {
	references := regexp.MustCompile(`(?:src|href)="([^"/][^"]*)"|from '([^']+)'`)
	bodies := map[string]string{}
	var load func(name string)
	load = func(name string) {
		if _, seen := bodies[name]; seen {
			return
		}
		w := httptest.NewRecorder()
		Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, Prefix+name, nil))
		if w.Code != http.StatusOK || !strings.Contains(w.Header().Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: %d %v", name, w.Code, w.Header())
		}
		bodies[name] = w.Body.String()
		if !strings.Contains(name, "jssip/") {
			for _, m := range references.FindAllStringSubmatch(bodies[name], -1) {
				load(path.Join(path.Dir(name), m[1]+m[2]))
			}
		}
	}
	load("")
	if len(bodies) < 10 || !strings.Contains(bodies[""], "--accent:") || !strings.Contains(bodies[""], "#keypad") {
		t.Errorf("the page loads %d files, or lacks one of its styles:\n%s", len(bodies), bodies[""])
	}
}
