package e2e

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
)

func TestHooksOfACallWithoutAnApplicationAreSigned(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	command(t, ctx, n, "accounts", "add", "acme-1", "--customer", "Acme", "--tariff", "Standard", "--balance", "10.00")
	var oldest v1.Application
	must(t, n.Read(ctx, &oldest, "applications", "add", "First", "--account", "acme-1", "--url", "https://example.com/"))
	command(t, ctx, n, "applications", "add", "Second", "--account", "acme-1", "--url", "https://example.com/")
	addUser(t, ctx, n, "bob", "acme-1")
	deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{Answers: true})

	completed := make(chan struct{})
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		at, got, _ := strings.Cut(strings.TrimPrefix(r.Header.Get("Jambonz-Signature"), "t="), ",v1=")
		mac := hmac.New(sha256.New, []byte(oldest.Secret))
		fmt.Fprintf(mac, "%s.%s", at, body)
		if got != fmt.Sprintf("%x", mac.Sum(nil)) {
			t.Errorf("%s has the signature %q: %s", r.URL.Path, got, body)
		}
		if strings.Contains(string(body), `"call_status":"completed"`) {
			close(completed)
		}
		fmt.Fprint(w, `[{"verb":"hangup"}]`)
	}))
	defer app.Close()
	request := fmt.Sprintf(`{"from":"+4989777","to":{"type":"user","name":"bob@acme.example"},
		"call_hook":"%s/call","call_status_hook":"%[1]s/status"}`, app.URL)
	var made struct{ SID string }
	status, answer := postAPI(t, ctx, n, "/Accounts/acme-1/Calls", "", request)
	if status != http.StatusCreated || json.Unmarshal([]byte(answer), &made) != nil {
		t.Fatalf("%d %s", status, answer)
	}
	select {
	case <-completed:
	case <-ctx.Done():
		t.Fatal("the call has not been completed")
	}
	await(t, ctx, "the trace names the foreign caller ID", func() (string, bool) {
		trace, _ := n.Command(ctx, "calls", "show", made.SID) // it fails until the trace is stored
		return trace, strings.Contains(trace, "ignored: from (it is no number of the customer)")
	})
}
