package apitest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/recordings"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// recordingServices are those of a node without ffmpeg, which has the films in dir.
func (f *fixture) recordingServices(dir string) backend.RecordingServices {
	maker, err := film.NewMaker(film.Config{Dir: dir, Clock: f.clock})
	f.must(err)
	return backend.RecordingServices{Films: film.Service{Maker: maker}, Links: sqlstore.NewRecordingLinks(f.store, store.MaxRecordingLinks)}
}

// keepFilm restarts the API with a film of the first customer's recording, which is larger than a connection's buffers.
func (f *fixture) keepFilm() {
	source, err := film.Load(f.Context(), f.store, store.Scope{}, f.one.recording.ID)
	name := filepath.Join(f.TempDir(), fmt.Sprintf("%s.%s.%s.mp4", f.one.customer.ID, f.one.recording.ID, source.Key.Version))
	f.must(errors.Join(err, os.WriteFile(name, []byte("a film"), 0o600), os.Truncate(name, 256<<20)))
	f.config.Recordings = f.recordingServices(filepath.Dir(name))
	f.server = httptest.NewServer(api.New(f.config))
	f.Cleanup(f.server.Close)
}

func TestFilmWithoutFFmpeg(t *testing.T) {
	f := newFixture(t, false)
	path := "/api/v1/recordings/" + string(f.one.recording.ID)
	got := put[v1.Film](f, http.StatusOK, http.MethodPost, path+"/film", "")
	if got.State != "unavailable" || !strings.Contains(got.Detail, "ffmpeg") {
		t.Errorf("%+v", got)
	}
	put[any](f, http.StatusConflict, http.MethodGet, path+"/film/file", "")
	put[any](f, http.StatusConflict, http.MethodPost, path+"/links", "{}")
}

func TestRecordingLinks(t *testing.T) {
	f := newFixture(t, false)
	f.keepFilm()
	path := "/api/v1/recordings/" + string(f.one.recording.ID)
	create := func(body string) (id, secret string) {
		link := put[v1.RecordingLink](f, http.StatusCreated, http.MethodPost, path+"/links", body)
		return link.ID, strings.TrimPrefix(link.Path, "/watch/#")
	}
	orders := backend.NewRemoteCommands(f.store, nil, f.clock).WithLinks(f.config.Recordings.Links)
	expect := func(what, secret string, works bool) {
		t.Helper()
		for part, want := range map[string]string{"state": `"title":"room one"`, "captions": "WEBVTT", "file": "film"} {
			res, body := f.fetch("", "/api/watch/"+secret+"/"+part, "bytes=2-5")
			if strings.Contains(body, want) != works || (res.StatusCode == http.StatusNotFound) == works {
				t.Errorf("%s, %s: %s %s", what, part, res.Status, body)
			}
		}
		ctx := rpc.WithToken(t.Context(), secret)
		if err := orders.MayHear(ctx, f.one.recording.ID, f.one.segment.Path); (err == nil) != works {
			t.Errorf("%s, at another node: %v", what, err)
		}
		f.tokens["link"] = secret
		status, _ := f.ask("link", http.MethodGet, path, "")
		if status != http.StatusUnauthorized || orders.MayHear(ctx, f.two.recording.ID, f.two.segment.Path) == nil {
			t.Errorf("%s gives more than its film: %d", what, status)
		}
	}
	id, revoked := create("{}")
	_, expired := create("{}")
	_, lasting := create(`{"until":"2026-06-01T00:00:00Z"}`)
	put[any](f, http.StatusUnprocessableEntity, http.MethodPost, path+"/links", `{"until":"2036-06-01T00:00:00Z"}`)
	expect("a new link", revoked, true)
	expect("a truncated link", revoked[:20], false)

	download, err := http.Get(f.server.URL + "/api/watch/" + revoked + "/file")
	f.must(err)
	defer download.Body.Close()
	f.ask("customer", http.MethodDelete, path+"/links/"+id, "")
	expect("a revoked link", revoked, false)
	f.clock.Advance(recordings.RecheckLink)
	if n, err := io.Copy(io.Discard, download.Body); err == nil {
		t.Errorf("its download has continued for %d bytes", n)
	}

	f.clock.Advance(7 * 24 * time.Hour)
	expect("an expired link", expired, false)
	expect("a longer link", lasting, true)
	listed := put[v1.Page[v1.RecordingLink]](f, http.StatusOK, http.MethodGet, path+"/links", "").Items
	if len(listed) != 1 || listed[0].Path != "" {
		t.Errorf("%+v", listed)
	}
	f.ask("customer", http.MethodDelete, path, "")
	expect("the link of a removed recording", lasting, false)
	_, trail := f.ask("operator", http.MethodGet, "/api/v1/audit", "")
	if !strings.Contains(trail, "revoke-recording-link") || strings.Contains(trail+f.logged(), backend.LinkSecretPrefix) {
		t.Errorf("the audit trail lacks the revocation, or a secret was written down: %s", trail)
	}
}
