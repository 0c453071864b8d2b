package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
)

// The keys of an operation's metadata that the middlewares read.
const (
	metaEndpoint  = "endpoint"
	metaStreaming = "streaming"
	metaFile      = "file"
	metaExport    = "export"
)

// Endpoint is a resource's declaration of an operation.
type Endpoint struct {
	Method, Path string // below /api/v1
	ID           string // operationId
	Tag          string
	Summary      string
	Doc          string
	Access       auth.Access
	Status       int   // of success; 0: 200, or 204 without a body
	Errors       []int // besides those that every operation has
	Streaming    bool  // no timeout
	File         int   // size limit in bytes of a file body, see uploaded; 0: the body is JSON
	Export       bool  // it reads a whole table, in the customer's turn
	Audited      bool  // in the audit trail, although it changes nothing
	// Asks is set if the handler uses Query, and handles an outage itself.
	Asks bool
}

// needsDatabase reports whether the whole operation runs as one database query.
func (e Endpoint) needsDatabase() bool {
	if e.ID == "remove-node" {
		return true // it charges what the node has left open
	}
	return !e.Asks && !slices.Contains([]string{"Cluster", "Journal"}, e.Tag)
}

// edits reports whether the operation may set a value that is in place already. Payments, additions and removals never do.
func (e Endpoint) edits() bool {
	return e.Method != http.MethodGet && e.Method != http.MethodDelete && e.Status != http.StatusCreated
}

// Prefix is where version 1 lives.
const Prefix = "/api/v1"

// Register adds an operation. All operations use it, so that each has access control, limits, documented errors and uniform result
// handling.
func Register[I, O any](s *Server, e Endpoint, handle func(context.Context, *I) (*O, error)) {
	// This is compiled once for each of some hundred operations, so all that needs no types is in other functions.
	run := runner(s, e)
	huma.Register(s.Huma, e.operation(), func(ctx context.Context, in *I) (*O, error) {
		out, err := run(ctx, in, func(ctx context.Context) (any, error) { return handle(ctx, in) })
		if err != nil {
			return nil, err
		}
		return out.(*O), nil
	})
}

func (e Endpoint) operation() huma.Operation {
	op := huma.Operation{
		Method: e.Method, Path: Prefix + e.Path, OperationID: e.ID, Tags: []string{e.Tag}, Summary: e.Summary,
		Description: join(e.Doc, e.requirement()), DefaultStatus: e.Status,
		Errors:       slices.Compact(slices.Sorted(slices.Values(append(commonErrors(e), e.Errors...)))),
		Security:     []map[string][]string{{"bearer": {}}},
		MaxBodyBytes: maxBody + 1, BodyReadTimeout: -1, // receive has read it
		RejectUnknownQueryParameters: true,
		Metadata:                     map[string]any{metaEndpoint: e, metaStreaming: e.Streaming, metaFile: e.File, metaExport: e.Export},
	}
	if e.File > 0 {
		op.RequestBody = fileBody()
	}
	if e.Access == auth.Public {
		op.Security = []map[string][]string{}
	}
	return op
}

// boundHandler is an operation's handler, bound to the input of one request.
type boundHandler = func(context.Context) (any, error)

// runner returns a function that runs an endpoint's handler with its timeout and audit entry, and turns errors into problems.
func runner(s *Server, e Endpoint) func(ctx context.Context, in any, handle boundHandler) (any, error) {
	return func(ctx context.Context, in any, handle boundHandler) (any, error) {
		if !e.Streaming {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, RequestTimeout)
			defer cancel()
		}
		audited := func(ctx context.Context) (any, error) { return runAudited(ctx, s, e, in, handle) }
		out, err := answer(ctx, s, e, coherent(s.Coherence, e, audited))
		if err == nil {
			return out, nil
		}
		p, internal := backend.AsProblem(err)
		if internal && ctx.Err() == nil || p.GetStatus() == http.StatusGatewayTimeout {
			s.Logger.Error("request failed", "operation", e.ID, "who", auth.CallerOf(ctx).Name, "error", err)
		}
		if internal {
			return nil, p
		}
		return nil, problem.WithReason(p, err)
	}
}

// answer runs an operation, and fails fast if the database is unavailable.
func answer(ctx context.Context, s *Server, e Endpoint, handle boundHandler) (out any, err error) {
	if e.needsDatabase() {
		if confirm := s.Database.ConfirmEdit; confirm != nil && e.edits() && s.Database.Do(ctx, confirm) != nil {
			return nil, backend.ErrUnavailable
		}
		out, err = backend.Query(ctx, s.Database, handle)
	} else if out, err = handle(ctx); err != nil {
		err = s.Database.Explain(ctx, err)
	}
	if errors.Is(err, backend.ErrLost) && e.Method != http.MethodGet {
		err = fmt.Errorf("%w; the change may have been applied, so check before you retry", backend.ErrUnavailable)
	}
	return out, err
}

// commonErrors returns the statuses that an operation's properties imply.
func commonErrors(e Endpoint) []int {
	list := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusUnprocessableEntity,
		http.StatusInternalServerError, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	switch e.Method {
	case http.MethodPost, http.MethodPut, http.MethodPatch:
		list = append(list, http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
	}
	return list
}

// errorResponses has the documented response of each error status. huma makes equal ones for each operation, which take 2 MB together.
type errorResponses map[string]*huma.Response

func (shared errorResponses) share(_ *huma.OpenAPI, op *huma.Operation) {
	for _, code := range op.Errors {
		status := strconv.Itoa(code)
		shared[status] = cmp.Or(shared[status], op.Responses[status])
		op.Responses[status] = shared[status]
	}
}

func join(doc, needs string) string {
	if doc == "" {
		return needs
	}
	return doc + " " + needs
}

// Reply is a response with a body.
type Reply[T any] struct{ Body T }

// Empty is a response without a body.
type Empty struct{}

// None is a request without parameters.
type None struct{}
