package meeting

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func get(path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, Prefix+path, nil))
	return w
}

func TestThePageOfAnyRoom(t *testing.T) {
	page := get("01a2af36-6965-7c1b-bf5a-4a4abe696fe6")
	if page.Code != http.StatusOK || !strings.Contains(page.Header().Get("Content-Security-Policy"), "default-src 'none'") {
		t.Fatal(page.Code, page.Header())
	}
	loaded := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(page.Body.String(), -1)
	for _, m := range loaded {
		if w := get(m[1]); w.Code != http.StatusOK || strings.Contains(w.Header().Get("Content-Type"), "html") {
			t.Errorf("%s: %d %v", m[1], w.Code, w.Header())
		}
	}
	if len(loaded) < 4 || get("missing.js").Code != http.StatusNotFound {
		t.Errorf("the page loads %v, and a file that is missing gets %d", loaded, get("missing.js").Code)
	}
}

func TestJsSIPIsUnchanged(t *testing.T) {
	if sum := fmt.Sprintf("%x", sha256.Sum256(get("jssip/jssip.min.js").Body.Bytes())); !strings.Contains(get("jssip/README.txt").Body.String(), sum) {
		t.Errorf("its checksum is %s", sum)
	}
}
