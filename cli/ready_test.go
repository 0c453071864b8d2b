package cli

import (
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A health check fails while the node takes no calls, and says why.
func TestReady(t *testing.T) {
	status, body := http.StatusOK, `{"status":"ready"}`
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body)) // the client would see it
	}))
	defer node.Close()
	run := func() (string, error) {
		cmd, out := nodesCommand(), &strings.Builder{}
		cmd.SetOut(out)
		cmd.SetErr(out)
		cmd.SetArgs([]string{"ready", "--api", node.URL})
		err := cmd.Execute()
		return out.String(), err
	}
	if out, err := run(); err != nil || out != "ready\n" {
		t.Errorf("%q, %v", out, err)
	}
	status, body = http.StatusServiceUnavailable, `{"status":"draining"}`
	if _, err := run(); err == nil || !strings.Contains(err.Error(), "takes no calls: draining") {
		t.Errorf("while it drains: %v", err)
	}
	node.Close()
	if _, err := run(); err == nil {
		t.Error("no node is there, and it is said to be ready")
	}
}

// A node with HTTPS is asked by it, whoever has signed its certificate; commands with a token ask
// only one that they know.
func TestNodeWithHTTPS(t *testing.T) {
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := "[]"
		if r.URL.Path == "/readyz" {
			answer = `{"status":"ready"}`
		}
		_, _ = io.WriteString(w, answer) // the client would see it
	}))
	node.Config.ErrorLog = log.New(io.Discard, "", 0) // handshakes fail on purpose
	node.StartTLS()
	defer node.Close()
	authority := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, want string }{
		{"ready --api " + node.URL, ""},
		{"list --api " + node.URL + " --api-ca " + authority, ""},
		{"list --api " + node.URL, "give its certificate with --api-ca"},
		{"list --api " + strings.Replace(node.URL, "https", "http", 1), "begin its address with https://"},
		{"list --api " + node.URL + " --api-ca /nowhere", "--api-ca"},
	} {
		cmd := nodesCommand()
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(strings.Fields(c.args))
		if err := cmd.Execute(); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.args, err, c.want)
		}
	}
}
