package recognizer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/media/soundfile"
)

// httpServer implements OpenAI's POST /v1/audio/transcriptions, which takes one file for each utterance.
type httpServer struct {
	address string
	fields  url.Values // of the form, from the query of the operator's URL
	key     string
}

func newHTTPServer(address *url.URL, key string) httpServer {
	bare := *address
	bare.RawQuery = ""
	return httpServer{bare.String(), address.Query(), key}
}

func (s httpServer) recognize(ctx context.Context, audio *reader, r Request, report func(hypothesis)) error {
	pcm, err := audio.rest(ctx)
	if err != nil {
		return err
	}
	body, contentType := s.form(pcm, r)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.address, body)
	if err != nil {
		return err
	}
	if request.Header.Set("Content-Type", contentType); s.key != "" {
		request.Header.Set("Authorization", "Bearer "+s.key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	var result struct{ Text *string }
	switch {
	case err != nil:
		return fmt.Errorf("read the response: %w", err)
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("the server has responded with %s: %.200q", response.Status, content)
	case json.Unmarshal(content, &result) != nil || result.Text == nil:
		return fmt.Errorf("the response is not JSON with a field text: %.200q", content)
	}
	report(hypothesis{text: *result.Text, final: true})
	return nil
}

// form encodes a request. Writing to memory cannot fail.
func (s httpServer) form(pcm []int16, r Request) (body *bytes.Buffer, contentType string) {
	fields := url.Values{"response_format": {"json"}}
	language, _, _ := strings.Cut(r.Language, "-") // ISO 639-1 has no regions
	if fields.Set("language", strings.ToLower(language)); len(r.Hints) > 0 {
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
