package meeting

import (
	"context"
	"encoding/json"
	"mime"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/web/langtest"
)

func TestFilesAreDownloadsForParticipants(t *testing.T) {
	const name, content = `<b>"ü"; a=b.html`, "<html>text</html>"
	clock, logger, mux := clockwork.NewFakeClock(), hclog.NewNullLogger(), http.NewServeMux()
	present := map[store.ParticipantID][]conference.Running{"ann": {{}}}
	service := chatfiles.New(chatfiles.Config{MaxSize: 1 << 20, Space: 4 << 20, Dir: t.TempDir(), Clock: clock, Logger: logger,
		Keys: func() [][]byte { return [][]byte{[]byte("secret")} },
		Running: func(_ context.Context, _ store.Place, q conference.Query) []conference.Running {
			return present[q.Participant]
		}})
	ChatFiles{Files: service, Connections: httpserver.NewConnections(), Logger: logger}.AddTo(t.Context(), mux)
	send := func(method, token, body string, status int) *httptest.ResponseRecorder {
		t.Helper()
		r, w := httptest.NewRequest(method, filePath, strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set(ticketHeader, token)
		mux.ServeHTTP(w, r)
		if w.Code != status {
			t.Fatalf("got %d %s, want %d", w.Code, w.Body, status)
		}
		return w
	}

	ticket := chatfiles.Ticket{File: chatfiles.File{Name: name, Size: int64(len(content))}, Participant: "ann"}
	upload, _ := service.Sign(chatfiles.Upload, ticket)
	send("POST", "", content, http.StatusForbidden)
	send("POST", upload, content+"more", http.StatusBadRequest)
	var stored struct{ Receipt string }
	_ = json.NewDecoder(send("POST", upload, content, http.StatusOK).Body).Decode(&stored)
	send("POST", upload, content, http.StatusInsufficientStorage)
	ticket, err := service.Verify(chatfiles.Receipt, stored.Receipt)
	if err != nil {
		t.Fatal(err)
	}

	download, _ := service.Sign(chatfiles.Download, ticket)
	got := send("GET", download, "", http.StatusOK)
	h := got.Header()
	kind, parameters, _ := mime.ParseMediaType(h.Get("Content-Disposition"))
	if got.Body.String() != content || kind != "attachment" || parameters["filename"] != name || h.Get("Cache-Control") != "no-store" ||
		h.Get("Content-Type") != "application/octet-stream" || h.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("got %q with %v", got.Body, h)
	}
	send("GET", stored.Receipt, "", http.StatusForbidden)
	ticket.Participant = "removed"
	removed, _ := service.Sign(chatfiles.Download, ticket)
	send("GET", removed, "", http.StatusForbidden)
	clock.Advance(time.Minute + time.Second)
	send("GET", download, "", http.StatusForbidden)
}

func TestFileRefusalsHaveTexts(t *testing.T) {
	for _, r := range fileRefusals {
		if _, found := langtest.English(t)["error."+r.code]; !found {
			t.Errorf("no text for %s", r.code)
		}
	}
}
