package recognizer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/soundfile"
)

const (
	// maxAttempts bounds the requests for an utterance that get 429 or 5xx without a Retry-After. The pause doubles.
	maxAttempts = 3
	firstPause  = 250 * time.Millisecond
	// azureVersion is the parameter of Azure OpenAI's URLs, which must stay in the query.
	azureVersion = "api-version"
)

// httpServer implements OpenAI's POST /v1/audio/transcriptions, which takes one file for each utterance.
type httpServer struct {
	address string
	fields  url.Values // of the form, from the query of the operator's URL
	header  http.Header
	terse   atomic.Bool // it refuses verbose_json
}

func newHTTPServer(address *url.URL, key string) *httpServer {
	bare, s := *address, &httpServer{fields: address.Query(), header: http.Header{}}
	bare.RawQuery = ""
	if key != "" {
		s.header.Set("Authorization", "Bearer "+key)
	}
	if version := s.fields.Get(azureVersion); version != "" {
		s.fields.Del(azureVersion)
		bare.RawQuery = (url.Values{azureVersion: {version}}).Encode()
		if key != "" {
			s.header.Set("Api-Key", key)
		}
	}
	s.address = bare.String()
	return s
}

// statusError is a response other than 200.
type statusError struct {
	code       int
	retryAfter time.Duration // 0 if it names none
	text       string
}

func (e *statusError) Error() string { return "the server has responded with " + e.text }

func (s *httpServer) recognize(ctx context.Context, audio *reader, r Request, report func(hypothesis)) error {
	pcm, err := audio.rest(ctx)
	if err != nil {
		return err
	}
	deadline, verbose := time.Now().Add(r.timeout), !s.terse.Load()
	for attempt := 1; ; attempt++ {
		t, err := s.post(ctx, pcm, r, verbose)
		refused, is := errors.AsType[*statusError](err)
		switch {
		case err == nil:
			s.terse.Store(!verbose)
			report(hypothesis{text: t.speech(), final: true})
			return nil
		case !is:
			return err
		case verbose && (refused.code == http.StatusBadRequest || refused.code == http.StatusUnprocessableEntity):
			verbose = false // only Whisper's models have that format
			continue
		case r.hasFallback || refused.code != http.StatusTooManyRequests && refused.code < 500:
			return err
		}
		pause := cmp.Or(refused.retryAfter, pacing.Backoff(firstPause, firstPause<<(maxAttempts-1), attempt))
		if refused.retryAfter == 0 && attempt >= maxAttempts || pause >= time.Until(deadline) || !pacing.Sleep(ctx, pacing.Real, pause) {
			return err
		}
	}
}

func (s *httpServer) post(ctx context.Context, pcm []int16, r Request, verbose bool) (t transcription, err error) {
	body, contentType := s.form(pcm, r, verbose)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.address, body)
	if err != nil {
		return t, err
	}
	request.Header = s.header.Clone()
	request.Header.Set("Content-Type", contentType)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return t, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	switch {
	case err != nil:
		return t, fmt.Errorf("read the response: %w", err)
	case response.StatusCode != http.StatusOK:
		return t, &statusError{response.StatusCode, retryAfter(response.Header), fmt.Sprintf("%s: %.200q", response.Status, content)}
	case json.Unmarshal(content, &t) != nil || t.Text == nil:
		return t, fmt.Errorf("the response is not JSON with a field text: %.200q", content)
	}
	return t, nil
}

// retryAfter reads seconds or a date (RFC 9110 section 10.2.3).
func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if at, err := http.ParseTime(value); err == nil {
		return max(time.Until(at), 0)
	}
	seconds, _ := strconv.ParseUint(value, 10, 16) // anything else is 0, or the maximum
	return time.Duration(seconds) * time.Second
}

// transcription is a response. Only verbose_json has segments.
type transcription struct {
	Text     *string `json:"text"`
	Segments []struct {
		Text     string  `json:"text"`
		NoSpeech float64 `json:"no_speech_prob"`
		LogProb  float64 `json:"avg_logprob"`
	} `json:"segments"`
}

// speech leaves out the sentences that Whisper invents for noise. Its own rule (0.6 and -1) misses those that it is sure of.
func (t transcription) speech() string {
	var kept []string
	for _, s := range t.Segments {
		if noise := s.NoSpeech > 0.8 || s.NoSpeech > 0.6 && s.LogProb < -1; !noise {
			kept = append(kept, s.Text)
		}
	}
	if len(kept) == len(t.Segments) {
		return *t.Text
	}
	return strings.Join(kept, " ")
}

// form encodes a request. Writing to memory cannot fail.
func (s *httpServer) form(pcm []int16, r Request, verbose bool) (body *bytes.Buffer, contentType string) {
	fields := url.Values{"response_format": {"json"}}
	if verbose {
		fields.Set("response_format", "verbose_json")
	}
	language, _, _ := strings.Cut(r.Language, "-") // ISO 639-1 has no regions
	fields.Set("language", strings.ToLower(language))
	if len(r.Hints) > 0 {
		fields.Set("prompt", strings.Join(r.Hints, ", "))
	}
	maps.Copy(fields, s.fields)
	body = new(bytes.Buffer)
	form := multipart.NewWriter(body)
	for name := range fields {
		_ = form.WriteField(name, fields.Get(name))
	}
	file, _ := form.CreateFormFile("file", "speech.wav")
	_, _ = file.Write(soundfile.WAV(pcm, rate, true))
	_ = form.Close()
	return body, form.FormDataContentType()
}
