package httpserver

import (
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

// Recover answers a request that panics with a problem document (RFC 9457), like other API errors. A response that
// has begun is aborted, so that the client does not take it for complete.
func Recover(h http.Handler, logger hclog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a := &response{ResponseWriter: w}
		if contain.Do("request", logger, func() error { h.ServeHTTP(a, r); return nil }) == nil {
			return
		}
		logger.Error("request failed: panic in its handler", "method", r.Method, "path", r.URL.Path)
		if a.begun {
			panic(http.ErrAbortHandler) // net/http then closes the connection
		}
		writeProblem(w, http.StatusInternalServerError, "internal error; see the node's log")
	})
}

func writeProblem(w http.ResponseWriter, status int, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(huma.ErrorModel{Status: status, Title: http.StatusText(status), Detail: detail}) // the client may have gone
}

// response records whether anything has been sent.
type response struct {
	http.ResponseWriter
	begun bool
}

func (a *response) WriteHeader(status int) {
	a.begun = true
	a.ResponseWriter.WriteHeader(status)
}

func (a *response) Write(b []byte) (int, error) {
	a.begun = true
	return a.ResponseWriter.Write(b)
}

// Unwrap is for http.ResponseController.
func (a *response) Unwrap() http.ResponseWriter { return a.ResponseWriter }
