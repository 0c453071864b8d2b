package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// keepTranscript stores a customer's transcript with the given number of lines.
func (f *fixture) keepTranscript(d *tenantData, lines int) {
	now := f.clock.Now()
	d.transcript = store.Transcript{ID: store.NewTranscriptID(), CustomerID: d.customer.ID, AccountID: d.account.ID, RoomID: d.room.ID,
		ConferenceID: d.conference.ID, RoomName: d.room.Name, Language: "en", StartedAt: now}
	var b store.Batch
	for i := range lines {
		at := now.Add(time.Duration(i) * time.Second)
		b.Spoken = append(b.Spoken, store.SpokenLine{Transcript: d.transcript, Line: store.TranscriptLine{ID: fmt.Sprintf("%05d", i),
			ConferenceID: d.conference.ID, Speaker: "Ann", StartedAt: at, EndedAt: at, Text: fmt.Sprint("merger item ", i)}})
	}
	f.must(f.store.Deliver(f.Context(), b))
}

func TestTranscripts(t *testing.T) {
	f := newFixture(t, false)
	f.keepTranscript(&f.one, rest.MaxPage+1)
	path := "/api/v1/transcripts/" + string(f.one.transcript.ID)
	res, text := f.fetch("customer", path+"/file?format=txt", "")
	if strings.Count(text, "Ann: ") != rest.MaxPage+1 || !strings.HasSuffix(text, "[00:16:40] Ann: merger item 1000\n") ||
		!strings.Contains(res.Header.Get("Content-Disposition"), ".txt") {
		t.Errorf("%v: %.200s", res.Header, text)
	}
	if lines := put[v1.Page[v1.TranscriptLine]](f, http.StatusOK, http.MethodGet, path+"/lines?search=ITEM+100", ""); len(lines.Items) != 2 {
		t.Errorf("%+v", lines)
	}

	// A read-only token must not learn the text, not even by searching for it.
	for token, mayRead := range map[string]bool{"customer": true, "reader": false} {
		if _, found := f.ask(token, http.MethodGet, "/api/v1/transcripts?search=merger", ""); strings.Contains(found, "roomName") != mayRead {
			t.Errorf("%s finds %s", token, found)
		}
		for _, text := range []string{path + "/file", path + "/lines", "/api/v1/events?type=caption"} {
			if status, _ := f.ask(token, http.MethodGet, text, ""); (status != http.StatusForbidden) != mayRead {
				t.Errorf("%s gets %d for %s", token, status, text)
			}
		}
	}

	removed, _ := f.ask("customer", http.MethodDelete, path, "")
	if status, _ := f.ask("customer", http.MethodGet, path+"/file", ""); removed != http.StatusNoContent || status != http.StatusNotFound {
		t.Errorf("removal: %d; then %d", removed, status)
	}
}

func TestCaptionsNeedARecognizer(t *testing.T) {
	f := newFixture(t, false)
	status, text := f.ask("customer", http.MethodPost, "/api/v1/conferences/"+string(f.one.conference.ID)+"/captions", "{}")
	if status != http.StatusConflict || !strings.Contains(text, "setting recognizer") {
		t.Errorf("%d %s", status, text)
	}
	status, text = f.ask("customer", http.MethodPost, "/api/v1/rooms",
		fmt.Sprintf(`{"account":%q,"name":"new","codeSpace":%q,"captions":"always"}`, f.one.account.ID, f.one.number.CodeSpace))
	if status != http.StatusConflict || !strings.Contains(text, "setting recognizer") {
		t.Errorf("%d %s", status, text)
	}
}
