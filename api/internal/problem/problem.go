package problem

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/store"
)

// MaxQuoted is the number of characters of a client's input that an error repeats.
const MaxQuoted = 64

// New returns an error whose status and text are sent to the client.
func New(status int, format string, args ...any) *huma.ErrorModel {
	return &huma.ErrorModel{Status: status, Title: http.StatusText(status), Detail: fmt.Sprintf(format, args...)}
}

// Status returns the HTTP status that err carries, or 0 if it has none.
func Status(err error) int {
	if p := huma.StatusError(nil); errors.As(err, &p) {
		return p.GetStatus()
	}
	return 0
}

// Reference turns store.ErrNotFound for an object that a request body names into status 422: the path exists, so 404 would mislead.
// Other errors pass unchanged.
func Reference(err error, object string) error {
	if errors.Is(err, store.ErrNotFound) {
		return New(http.StatusUnprocessableEntity, "%s not found; check its id or name", object)
	}
	return err
}

// Excerpt shortens a client's input for use in an error.
func Excerpt(input string) string { return Truncate(input, MaxQuoted) }

// Truncate returns the first limit characters of text, with an ellipsis if there were more.
func Truncate(text string, limit int) string {
	characters := 0
	for at := range text {
		if characters == limit {
			return text[:at] + "…"
		}
		characters++
	}
	return text
}

// Write writes an error response outside an operation.
func Write(w http.ResponseWriter, p *huma.ErrorModel) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // fails only if the client has gone
}
