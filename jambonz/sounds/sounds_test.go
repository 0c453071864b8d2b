package sounds

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// serving returns a library whose speech and files come from one server. asked has the requested paths and texts.
func serving(t *testing.T) (l *Library, address *url.URL, clock *clockwork.FakeClock, asked chan string) {
	asked, clock = make(chan string, 10), clockwork.NewFakeClock()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var fields map[string]string
		json.NewDecoder(r.Body).Decode(&fields)
		asked <- strings.Join(strings.Fields(r.URL.Path+" "+r.Header.Get("Authorization")+" "+fields["model"]+" "+fields["voice"]+" "+fields["input"]), " ")
		switch r.URL.Path {
		case "/gone":
			http.NotFound(w, r)
		case "/large":
			w.Header().Set("Content-Length", "40000000")
		case "/endless":
			for _, err := w.Write(make([]byte, 1<<20)); err == nil; _, err = w.Write(make([]byte, 1<<20)) {
			}
		case "/slow":
			<-r.Context().Done()
			asked <- "gone"
		case "/page":
			w.Write([]byte("<html>"))
		default:
			w.Write(soundfile.WAV(tone.Sine(8000, 440, -20, time.Second).Samples, 8000, true))
		}
	}))
	t.Cleanup(server.Close)
	speech, err := NewSpeech(server.URL+"/v1/audio/speech?model=small&voice=ann", "key")
	address, _ = url.Parse(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	return New(Config{Client: server.Client(), Speech: speech, Workers: isolate.NewWorkers(hclog.NewNullLogger()), Clock: clock, Logger: hclog.NewNullLogger()}), address, clock, asked
}

func TestTextIsSpokenOnce(t *testing.T) {
	l, _, _, asked := serving(t)
	for range 2 {
		if sound, err := l.Say(t.Context(), "acme", `<speak>Tom <break/>&amp; Ann</speak>`, "en-US", "bob"); err != nil || !tone.Heard(sound.PCM(8000), 8000, 0, 900*time.Millisecond, 440) {
			t.Fatal("it has not the server's sound: ", err)
		}
	}
	if got := <-asked; got != "/v1/audio/speech Bearer key small bob Tom & Ann" || len(asked) > 0 {
		t.Errorf("the server was asked %q, and %d more times", got, len(asked))
	}
	if _, err := l.Say(t.Context(), "acme", "Hello", "--output=/etc/passwd", ""); err == nil || len(asked) > 0 {
		t.Error("a language may be an option of the command")
	}
}

func TestFileIsKeptForAWhile(t *testing.T) {
	l, address, clock, asked := serving(t)
	for _, want := range []int{1, 1, 2} {
		if _, err := l.File(t.Context(), "acme", address.JoinPath("music.wav")); err != nil || len(asked) != want {
			t.Errorf("it was fetched %d times, want %d: %v", len(asked), want, err)
		}
		clock.Advance(fileTime * 2 / 3)
	}
	address.RawQuery = "token=secret"
	for path, want := range map[string]string{"gone": "404 Not Found", "page": "the file ", "large": "limit of 32 MiB", "endless": "limit of 32 MiB"} {
		if _, err := l.File(t.Context(), "acme", address.JoinPath(path)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestSpeechCommandThatDoesNotEndIsKilled(t *testing.T) {
	for command, want := range map[string]string{"yes": "limit of 32 MiB", "false": "has failed for the language en"} {
		speech, err := NewSpeech(command, "")
		if err != nil {
			t.Fatal(err)
		}
		l := New(Config{Speech: speech, Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()})
		if _, err := l.Say(t.Context(), "acme", "Hello", "", ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestLoadingStopsWhenNoCallWaits(t *testing.T) {
	l, address, _, asked := serving(t)
	ctx, hangUp := context.WithCancel(t.Context())
	go func() { <-asked; hangUp() }()
	if _, err := l.File(ctx, "acme", address.JoinPath("slow")); !errors.Is(err, context.Canceled) || len(l.loading.byKey) > 0 {
		t.Errorf("%v, and %d sounds are still loading", err, len(l.loading.byKey))
	}
	if got := <-asked; got != "gone" {
		t.Errorf("the server has seen %q", got)
	}
}
