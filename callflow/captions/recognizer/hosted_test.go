package recognizer

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/stt"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func TestRecognizerThatWarmsUpLosesNoWord(t *testing.T) {
	t.Parallel()
	server := stt.Start(t)
	server.Set(stt.WarmsUp)
	s := start(t, server.WebSocket(), "", func(c *Config) { c.WarmUp = 10 * stt.WarmUp })
	sp := listen(t, s, Request{})
	for n := 1; n <= 3; n++ {
		sp.isUnderstood(t, n)
	}
	const probe, ahead = 1, 1
	if n := server.Connections(); n > probe+3+ahead {
		t.Errorf("%d connections for three utterances", n)
	}
	message, began := tone.Sine(8000, tone.Caller(4), -20, 400*time.Millisecond), time.Now()
	text, err := s.Transcribe(t.Context(), Request{}, message.Samples, 8000)
	if took := time.Since(began); err != nil || !strings.HasPrefix(text, stt.Text(4)) || took < s.config.WarmUp+300*time.Millisecond {
		t.Errorf("a recording in real time: %q after %v, %v", text, took, err)
	}
}

func TestNextUtteranceFindsAnOpenSession(t *testing.T) {
	backend, err := ParseBackend(stt.Start(t).WebSocket(), "")
	if err != nil {
		t.Fatal(err)
	}
	server, r, b := backend.protocol.(webSocket), Request{warmUp: time.Second}, newSpare(t.Context())
	defer b.close()
	if b.next(t.Context(), server, r) != nil {
		t.Error("a session was open before the first utterance")
	}
	second := b.next(t.Context(), server, r)
	if second == nil {
		t.Fatal("no session was open for the second utterance")
	}
	second.close()
}

type response struct {
	status           int
	retryAfter, body string
}

func TestHostedServer(t *testing.T) {
	words, busy := response{200, "", `{"text": "words"}`}, response{429, "1", ""}
	segments := func(noSpeech, logProb float64) response {
		return response{200, "", fmt.Sprintf(`{"text": "Yes. Thanks for watching.", "segments": [{"text": "Yes.", "no_speech_prob": 0.1},
			{"text": "Thanks for watching.", "no_speech_prob": %v, "avg_logprob": %v}]}`, noSpeech, logProb)}
	}
	const v, j = "verbose_json", "json"
	afterAll := t.Cleanup // a server that closes also closes the default transport's connections to the others
	for name, c := range map[string]struct {
		responses   []response
		hasFallback bool
		formats     []string // of the requests
		want        string   // the text, or a part of the error
	}{
		"rate limit":          {[]response{busy, words}, false, []string{v, v}, "words"},
		"short outage":        {[]response{{503, "", ""}, {500, "", ""}, words}, false, []string{v, v, v}, "words"},
		"long outage":         {slices.Repeat([]response{{500, "", ""}}, 4), false, []string{v, v, v}, "500"},
		"wait is too long":    {[]response{{429, "3600", ""}}, false, []string{v}, "429"},
		"fallback is faster":  {[]response{busy}, true, []string{v}, "429"},
		"wrong key":           {[]response{{401, "", ""}}, false, []string{v}, "401"},
		"no verbose format":   {[]response{{400, "", ""}, words}, false, []string{v, j}, "words"},
		"bad request":         {[]response{{400, "", ""}, {400, "", ""}}, false, []string{v, j}, "400"},
		"noise":               {[]response{segments(0.9, -0.2)}, false, []string{v}, "Yes."},
		"likely noise":        {[]response{segments(0.7, -1.2)}, false, []string{v}, "Yes."},
		"soft speech is kept": {[]response{segments(0.7, -0.3)}, false, []string{v}, "Yes. Thanks for watching."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			formats := make(chan string, len(c.responses))
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				next := c.responses[len(formats)]
				formats <- r.FormValue("response_format")
				w.Header().Set("Retry-After", next.retryAfter)
				w.WriteHeader(next.status)
				fmt.Fprint(w, next.body)
			}))
			afterAll(server.Close)
			text, err := post(t.Context(), server.URL, c.hasFallback)
			if text != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%q, %v; want %q", text, err, c.want)
			}
			var got []string
			for len(formats) > 0 {
				got = append(got, <-formats)
			}
			if !slices.Equal(got, c.formats) {
				t.Errorf("requests for %q, want %q", got, c.formats)
			}
		})
	}
}

func post(ctx context.Context, address string, hasFallback bool) (text string, err error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return "", err
	}
	u := newUtterance(time.Time{})
	u.end()
	r := Request{timeout: time.Minute, hasFallback: hasFallback}
	err = newHTTPServer(parsed, "secret").recognize(ctx, &reader{utterance: u}, r, func(h hypothesis) { text = h.text })
	return text, err
}

func TestAzureGetsItsVersionAndKey(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"text": "%s %s %s"}`, r.URL.RawQuery, r.Header.Get("api-key"), r.PostFormValue("model"))
	}))
	defer server.Close()
	for query, want := range map[string]string{"model=m&api-version=2024-10-21": "api-version=2024-10-21 secret m", "model=m": "  m"} {
		if text, err := post(t.Context(), server.URL+"?"+query, false); err != nil || text != want {
			t.Errorf("%s: %q, %v", query, text, err)
		}
	}
}
