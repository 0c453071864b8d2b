package rest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

const (
	maxBody  = 256 << 10 // octets; the largest, a product of 1,000 services, has some 100,000
	maxDepth = 32        // nesting levels; the deepest body has 3
)

// receive reads the body of an admitted request, and passes it on if it is unambiguous JSON (RFC 8259). The handler gets UTF-8 without a
// byte-order mark.
func (s *Server) receive(ctx huma.Context, next func(huma.Context)) {
	if ctx.Operation().RequestBody == nil {
		next(ctx)
		return
	}
	if most, _ := ctx.Operation().Metadata[metaFile].(int); most > 0 {
		s.receiveFile(ctx, most, next)
		return
	}
	r, _ := humachi.Unwrap(ctx)
	text, p := readBody(r)
	if p != nil { // the timeout still applies to the rest of the body
		s.refuse(ctx, p)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(text))
	r.Header.Set("Content-Type", "application/json")
	next(ctx)
}

// readBody returns the JSON of a request, which is empty if there is no body.
func readBody(r *http.Request) ([]byte, *huma.ErrorModel) {
	text, err := io.ReadAll(io.LimitReader(r.Body, maxBody+1))
	var slow net.Error
	switch {
	case errors.As(err, &slow) && slow.Timeout():
		return nil, problem.New(http.StatusRequestTimeout, "timeout: the body was not received within %s", bodyTimeout)
	case err != nil:
		return nil, problem.New(http.StatusBadRequest, "cannot read the body: %s", err)
	case len(text) > maxBody:
		return nil, problem.New(http.StatusRequestEntityTooLarge, "the body exceeds %d bytes", maxBody)
	case len(text) == 0:
		return nil, nil
	}
	if p := checkType(r.Header); p != nil {
		return nil, p
	}
	text = bytes.TrimPrefix(text, []byte("\uFEFF")) // Windows writes it, and RFC 8259 section 8.1 lets us ignore it
	if err := checkJSON(text); err != nil {
		return nil, problem.New(http.StatusBadRequest, "invalid body: %s", err)
	}
	return text, nil
}

// checkType refuses content types that rule out JSON. It ignores the charset, because JSON is UTF-8.
func checkType(h http.Header) *huma.ErrorModel {
	if coding := h.Get("Content-Encoding"); coding != "" && !strings.EqualFold(coding, "identity") {
		return problem.New(http.StatusUnsupportedMediaType, "Content-Encoding %q is not supported; send the body uncompressed",
			problem.Excerpt(coding))
	}
	given := h.Get("Content-Type")
	kind, _, err := mime.ParseMediaType(given)
	if given == "" || err == nil && (kind == "application/json" || kind == "text/json" || strings.HasSuffix(kind, "+json")) {
		return nil
	}
	return problem.New(http.StatusUnsupportedMediaType, "Content-Type %q is not supported; send JSON with Content-Type: application/json",
		problem.Excerpt(given))
}

// checkJSON returns an error for invalid JSON, and for JSON that parsers may read differently.
func checkJSON(text []byte) error {
	if err := checkEncoding(text); err != nil {
		return err
	}
	var all json.RawMessage
	if err := json.Unmarshal(text, &all); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return fmt.Errorf("JSON syntax error at byte %d: %w", syntax.Offset, err)
		}
		return err
	}
	return checkTokens(text)
}

func checkEncoding(text []byte) error {
	if bytes.HasPrefix(text, []byte{0xFE, 0xFF}) || bytes.HasPrefix(text, []byte{0xFF, 0xFE}) || len(text) > 1 &&
		(text[0] == 0) != (text[1] == 0) {
		return errors.New("the encoding is UTF-16; save or send it as UTF-8")
	}
	for at := 0; at < len(text); {
		char, size := utf8.DecodeRune(text[at:])
		if char == utf8.RuneError && size == 1 {
			return fmt.Errorf("invalid UTF-8: byte %d is %#x; save or send it as UTF-8", at+1, text[at])
		}
		at += size
	}
	return nil
}
