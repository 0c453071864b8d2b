package portal

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"
)

func get(t *testing.T, path string) *httptest.ResponseRecorder {
	t.Helper()
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w
}

// Pages are served with a policy that lets no other script run.
func TestPages(t *testing.T) {
	for path, kind := range map[string]string{"/console/": "text/html", "/console/index.html": "text/html", "/console/style.css": "text/css",
		"/console/app.js": "text/javascript", "/console/views/codecs.js": "text/javascript", "/console/icon.svg": "image/svg+xml"} {
		w := get(t, path)
		if w.Code != http.StatusOK || !strings.HasPrefix(w.Header().Get("Content-Type"), kind) ||
			!strings.Contains(w.Header().Get("Content-Security-Policy"), "default-src 'none'; script-src 'self'; style-src 'sha256-") {
			t.Errorf("%s: %d %v", path, w.Code, w.Header())
		}
	}
	for _, path := range []string{"/console/nothing", "/console/views", "/console/../portal.go", "/console/../../doc.go"} {
		if w := get(t, path); w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), Prefix) {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
	}
}

// The browser caches the first page's assets until a release changes them. A node of another release serves them too, but uncached.
func TestPagesAreCached(t *testing.T) {
	first := get(t, "/console/")
	version := regexp.MustCompile(`src="(\w+)/app.js"`).FindStringSubmatch(first.Body.String())
	if version == nil || first.Header().Get("Cache-Control") != "no-cache" || !strings.Contains(first.Body.String(), "<style>") {
		t.Fatalf("%v %s", first.Header(), first.Body)
	}
	for folder, want := range map[string]string{version[1]: "public, max-age=31536000, immutable", strings.Repeat("0", len(version[1])): "no-cache"} {
		if w := get(t, "/console/"+folder+"/views/home.js"); w.Code != http.StatusOK || w.Header().Get("Cache-Control") != want {
			t.Errorf("%s: %d %v", folder, w.Code, w.Header())
		}
	}
}

// The first page suits a slow link: it loads less than 100 kB, uncompressed, before its first API request.
func TestFirstPageIsSmall(t *testing.T) {
	first := get(t, "/console/").Body.String()
	size := len(first)
	for _, m := range regexp.MustCompile(`(?:src|rel="modulepreload" href)="([^"]+)"`).FindAllStringSubmatch(first, -1) {
		size += get(t, "/console/"+m[1]).Body.Len()
	}
	if size < 10_000 || size > 100_000 {
		t.Errorf("%d octets", size)
	}
	t.Logf("%d octets", size)
}

// Whatever a page loads is there, and nothing is loaded from elsewhere.
func TestWhatPagesLoadIsThere(t *testing.T) {
	loads := regexp.MustCompile(`(?:from|src=|href=) ?["']([\w./-]+)["']`)
	found := 0
	err := fs.WalkDir(files, "assets", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		for _, m := range loads.FindAllStringSubmatch(string(text), -1) {
			found++
			if _, err := fs.Stat(files, path.Join(path.Dir(name), m[1])); err != nil {
				t.Errorf("%s loads %s: %v", name, m[1], err)
			}
		}
		if strings.Contains(string(text), "innerHTML") || strings.Contains(string(text), "style=") {
			t.Errorf("%s makes markup of text, or styles that the policy forbids", name)
		}
		return nil
	})
	if err != nil || found < 10 {
		t.Errorf("%d loads, %v", found, err)
	}
}
