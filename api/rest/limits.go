package rest

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

const (
	maxURL         = 8 << 10 // bytes of path and query; names of 255 characters need about 3,000
	bodyTimeout    = 10 * time.Second
	RequestTimeout = 30 * time.Second // of everything but exports
)

// LimitRequest bounds the cost of a request before authentication: the length of its URL, and the time to receive its body.
func LimitRequest(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p := checkURL(r); p != nil {
			problem.Write(w, p)
			return
		}
		if r.Body != http.NoBody {
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout)) // fails only without a real connection
		}
		next.ServeHTTP(w, r)
	})
}

// checkURL refuses URLs with text that no store can query.
func checkURL(r *http.Request) *huma.ErrorModel {
	if len(r.URL.RequestURI()) > maxURL {
		return problem.New(http.StatusRequestURITooLong, "the path and query have %d bytes; the limit is %d", len(r.URL.RequestURI()), maxURL)
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return problem.New(http.StatusBadRequest, "invalid query: %s; escape each value separately", err)
	}
	texts := []string{r.URL.Path}
	for name, values := range query {
		texts = append(append(texts, name), values...)
	}
	for _, text := range texts {
		if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
			return problem.New(http.StatusBadRequest, "%q in the URL is not valid UTF-8; percent-encode the bytes of its UTF-8 form",
				problem.Excerpt(text))
		}
	}
	return nil
}

// Limits of an error, so that a bad request cannot cause a large response.
const (
	maxErrors   = 10
	maxDetail   = 2000 // characters of the detail
	maxMessage  = 300  // of each of the errors
	maxLocation = 200
)

// validatedErrors is the number of errors after which huma stops counting.
const validatedErrors = 100

// TruncateProblem bounds an error response: it keeps the first errors, and quotes at most a word of the request. It adds the reasons
// for those errors. Other responses are unchanged.
func TruncateProblem(_ huma.Context, _ string, answer any) (any, error) {
	var p problem.Document
	switch answer := answer.(type) {
	case *problem.Document:
		p = *answer
	case *huma.ErrorModel:
		p.ErrorModel = *answer
	default:
		return answer, nil
	}
	out := p
	out.Detail = problem.Truncate(p.Detail, maxDetail)
	switch {
	case len(p.Errors) >= validatedErrors:
		out.Detail = fmt.Sprintf("%s; these are the first %d of at least %d errors", out.Detail, maxErrors, len(p.Errors))
	case len(p.Errors) > maxErrors:
		out.Detail = fmt.Sprintf("%s; these are the first %d of %d errors", out.Detail, maxErrors, len(p.Errors))
	}
	out.Errors = nil
	for _, e := range p.Errors[:min(len(p.Errors), maxErrors)] {
		out.Errors = append(out.Errors, &huma.ErrorDetail{Message: problem.Truncate(e.Message, maxMessage),
			Location: problem.Truncate(e.Location, maxLocation), Value: offendingValue(e)})
	}
	out.Reasons = slices.Concat(p.Reasons, problem.Violations(out.Errors))
	return &out, nil
}

// offendingValue returns an error's value only if it is a single word, because it may be the whole body.
func offendingValue(e *huma.ErrorDetail) any {
	switch v := e.Value.(type) {
	case bool, float64, int, int64:
		return v
	case string:
		if e.Location != "body" && utf8.RuneCountInString(v) <= problem.MaxQuoted {
			return v
		}
	}
	return nil
}
