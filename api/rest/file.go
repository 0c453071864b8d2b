package rest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// fileTime is how long a file may take to arrive, once its turn has come.
const fileTime = 2 * time.Minute

type fileKey struct{}

// Uploaded returns the body of a request whose endpoint takes a file. Huma's RawBody would be a second copy.
func Uploaded(ctx context.Context) []byte {
	file, _ := ctx.Value(fileKey{}).([]byte)
	return file
}

// fileBody describes such a body in the OpenAPI document.
func fileBody() *huma.RequestBody {
	file := &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}
	return &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{"application/octet-stream": file}}
}

// receiveFile reads a body of most octets at most. It waits for the customer's turn first, so that waiting uploads take no memory.
func (s *Server) receiveFile(ctx huma.Context, most int, next func(huma.Context)) {
	r, w := humachi.Unwrap(ctx)
	deadline := func(t time.Time) { _ = http.NewResponseController(w).SetReadDeadline(t) } // a request without a connection has none
	refuseUnread := func(p huma.StatusError) {
		if r.Header.Get("Expect") == "" { // many clients read the answer only after they have sent everything
			deadline(time.Now().Add(time.Second / 2))
			_, _ = io.Copy(io.Discard, r.Body)
		}
		s.refuse(ctx, p)
	}
	if r.ContentLength > int64(most) {
		refuseUnread(fileTooLarge(most))
		return
	}
	deadline(time.Time{})
	uploads := s.Turns.uploads
	if auth.CallerOf(ctx.Context()).Role == store.TokenOperator {
		uploads = s.Turns.operator
	}
	done, busy := uploads.Wait(ctx.Context())
	if busy != nil {
		refuseUnread(busy)
		return
	}
	defer done()
	deadline(time.Now().Add(fileTime))
	file, p := readFile(r, most)
	if p != nil { // the deadline still holds for the rest of the body
		s.refuse(ctx, p)
		return
	}
	deadline(time.Time{})
	next(huma.WithContext(ctx, backend.WithTurn(context.WithValue(ctx.Context(), fileKey{}, file))))
}

func readFile(r *http.Request, most int) ([]byte, huma.StatusError) {
	content := bytes.NewBuffer(make([]byte, 0, max(r.ContentLength, 0)+bytes.MinRead))
	_, err := content.ReadFrom(io.LimitReader(r.Body, int64(most)+1))
	var slow net.Error
	switch {
	case errors.As(err, &slow) && slow.Timeout():
		return nil, problem.New(http.StatusRequestTimeout, "timeout: the file was not received within %s", fileTime)
	case err != nil:
		return nil, problem.New(http.StatusBadRequest, "cannot read the file: %s", err)
	case content.Len() == 0:
		return nil, problem.New(http.StatusBadRequest, "the file is empty or missing")
	case content.Len() > most:
		return nil, fileTooLarge(most)
	}
	return content.Bytes(), nil
}

func fileTooLarge(most int) huma.StatusError {
	return problem.New(http.StatusRequestEntityTooLarge, "the file exceeds %d MiB", most>>20)
}

// ParseFile runs a parser in a child process, as the caller's customer.
func ParseFile[O, Result any](ctx context.Context, workers *isolate.Workers, task isolate.Task[O, Result], options O,
	file []byte) (Result, error) {
	result, err := task.Run(ctx, workers, string(auth.CallerOf(ctx).Scope.CustomerID), options, file)
	return result, ParserProblem(err)
}

// ParserProblem gives the errors of package isolate their statuses.
func ParserProblem(err error) error {
	if refused := (*isolate.Refusal)(nil); errors.As(err, &refused) {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "%s", refused.Reason), "file", "file")
	}
	if errors.Is(err, isolate.ErrBusy) {
		return problem.New(http.StatusTooManyRequests, "%s", err)
	}
	return err
}
