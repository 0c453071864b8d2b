package s3

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/seaweedfs"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func keyFile(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "key")
	must(t, os.WriteFile(name, []byte(text), 0o600))
	return name
}

func TestBadConfigurationsNameTheFixAndNoSecret(t *testing.T) {
	good := keyFile(t, "id:hush\n")
	for _, c := range []struct{ url, keyFile, want string }{
		{"s3://recordings", good, "https://HOST/BUCKET"},
		{"https://id:hush@127.0.0.1/recordings", good, "into the key file"},
		{"https://127.0.0.1/recordings?key=hush", good, "into the key file"},
		{"https://127.0.0.1", good, "https://HOST/BUCKET"},
		{"https://127.0.0.1/recordings", "", "ACCESS-KEY-ID:SECRET"},
		{"https://127.0.0.1/recordings", keyFile(t, "hush"), "ACCESS-KEY-ID:SECRET"},
		{"https://127.0.0.1/recordings", keyFile(t, "id:hush\nid:hush"), "one line"},
	} {
		_, err := New(Config{URL: c.url, KeyFile: c.keyFile})
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v, want %q", c.url, err, c.want)
		}
	}
}

func TestUploadsDrawOnTheRateLimit(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }))
	defer server.Close()
	limit := rate.NewLimiter(1, 1<<20) // it hardly refills
	client := http.Client{Transport: throttled{server.Client().Transport, limit}}
	answer, err := client.Post(server.URL, "audio/vnd.wave", bytes.NewReader(make([]byte, 1<<19)))
	must(t, err)
	must(t, answer.Body.Close())
	if left := limit.Tokens(); left > 1<<19+1000 {
		t.Errorf("%v bytes are left of the limit", left)
	}
}

func TestArchivedObjectDoesNotOpen(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodHead {
			w.Header().Set("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT")
			w.Header().Set("Content-Length", "100")
			return
		}
		http.Error(w, "<Error><Code>InvalidObjectState</Code><Message>archived</Message></Error>", http.StatusForbidden)
	}))
	defer server.Close()
	b, err := New(Config{URL: server.URL + "/recordings", Region: "here", KeyFile: keyFile(t, "id:hush")})
	must(t, err)
	defer b.Close()
	if _, err := b.Open(t.Context(), "mix.wav"); !errors.Is(err, ErrFailed) || !strings.Contains(err.Error(), "archived") {
		t.Error(err)
	}
}

func TestRealStore(t *testing.T) {
	server, ctx := seaweedfs.Start(t), t.Context()
	open := func(url, keyFile string) *Bucket {
		b, err := New(Config{URL: url, KeyFile: keyFile, Limit: rate.NewLimiter(1e9, 64<<10)})
		must(t, err)
		t.Cleanup(b.Close)
		return b
	}
	b := open(server.URL+"/some/prefix/", server.KeyFile)
	must(t, b.Check(ctx))
	content := make([]byte, partSize+12345) // two parts
	_, _ = rand.NewChaCha8([32]byte{1}).Read(content)
	must(t, b.Put(ctx, "b/large", bytes.NewReader(content), int64(len(content))))
	must(t, b.Put(ctx, "a/empty", bytes.NewReader(nil), 0))
	if keys, err := server.Keys(ctx); err != nil || !slices.Equal(keys, []string{"some/prefix/a/empty", "some/prefix/b/large"}) {
		t.Errorf("the bucket has %q, %v", keys, err)
	}
	var later []string
	must(t, b.List(ctx, "", "aa", func(key string, _ int64) error { later = append(later, key); return nil }))
	if !slices.Equal(later, []string{"b/large"}) {
		t.Errorf("behind aa: %q", later)
	}
	object, err := b.Open(ctx, "b/large")
	must(t, err)
	for _, at := range []int64{0, partSize - 1, int64(len(content)) - 1, 7} {
		_, err := object.Seek(at, io.SeekStart)
		must(t, err)
		if got, err := io.ReadAll(object); err != nil || !bytes.Equal(got, content[at:]) {
			t.Errorf("from %d: %d bytes, %v", at, len(got), err)
		}
	}
	must(t, object.Close())
	for range 2 {
		must(t, b.Delete(ctx, "b/large"))
	}
	if _, err := b.Open(ctx, "b/large"); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a deleted object: %v", err)
	}
	if err := open(server.URL, keyFile(t, "conclave:hush")).Check(ctx); !errors.Is(err, ErrFailed) || strings.Contains(err.Error(), "hush") {
		t.Errorf("a wrong secret: %v", err)
	}
	server.Process.Kill()
	if _, err := b.Open(ctx, "a/empty"); !errors.Is(err, ErrFailed) {
		t.Errorf("a store that is down: %v", err)
	}
}
