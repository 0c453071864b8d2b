package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
)

// The keys of an operation's metadata that the middlewares read.
const (
	metaEndpoint  = "endpoint"
	metaStreaming = "streaming"
	metaFile      = "file"
	metaExport    = "export"
)

// endpoint is a resource's declaration of an operation.
type endpoint struct {
	method, path string // below /api/v1
	id           string // operationId
	tag          string
	summary      string
	doc          string
	access       auth.Access
	status       int   // of success; 0: 200, or 204 without a body
	errors       []int // besides those that every operation has
	streaming    bool  // no timeout
	file         int   // size limit in bytes of a file body, see uploaded; 0: the body is JSON
	export       bool  // it reads a whole table, in the customer's turn
	audited      bool  // in the audit trail, although it changes nothing
	// asks is set if the handler uses queryDatabase, and handles an outage itself.
	asks bool
}

// needsDatabase reports whether the whole operation runs as one database query.
func (e endpoint) needsDatabase() bool {
	if e.id == "remove-node" {
		return true // it charges what the node has left open
	}
	return !e.asks && !slices.Contains([]string{"Cluster", "Journal"}, e.tag)
}

// edits reports whether the operation may set a value that is in place already. Payments, additions and removals never do.
func (e endpoint) edits() bool {
	return e.method != http.MethodGet && e.method != http.MethodDelete && e.status != http.StatusCreated
}

// prefix is where version 1 lives.
const prefix = "/api/v1"

// register adds an operation. All operations use it, so that each has access control, limits, documented errors and uniform result
// handling.
func register[I, O any](s *server, e endpoint, handle func(context.Context, *I) (*O, error)) {
	// This is compiled once for each of some hundred operations, so all that needs no types is in other functions.
	run := runner(s, e)
	huma.Register(s.huma, e.operation(), func(ctx context.Context, in *I) (*O, error) {
		out, err := run(ctx, in, func(ctx context.Context) (any, error) { return handle(ctx, in) })
		if err != nil {
			return nil, err
		}
		return out.(*O), nil
	})
}

func (e endpoint) operation() huma.Operation {
	op := huma.Operation{
		Method: e.method, Path: prefix + e.path, OperationID: e.id, Tags: []string{e.tag}, Summary: e.summary,
		Description: join(e.doc, e.requirement()), DefaultStatus: e.status,
		Errors:       slices.Compact(slices.Sorted(slices.Values(append(commonErrors(e), e.errors...)))),
		Security:     []map[string][]string{{"bearer": {}}},
		MaxBodyBytes: maxBody + 1, BodyReadTimeout: -1, // receive has read it
		RejectUnknownQueryParameters: true,
		Metadata:                     map[string]any{metaEndpoint: e, metaStreaming: e.streaming, metaFile: e.file, metaExport: e.export},
	}
	if e.file > 0 {
		op.RequestBody = fileBody()
	}
	if e.access == auth.Public {
		op.Security = []map[string][]string{}
	}
	return op
}

// boundHandler is an operation's handler, bound to the input of one request.
type boundHandler = func(context.Context) (any, error)

// runner returns a function that runs an endpoint's handler with its timeout and audit entry, and turns errors into problems.
func runner(s *server, e endpoint) func(ctx context.Context, in any, handle boundHandler) (any, error) {
	return func(ctx context.Context, in any, handle boundHandler) (any, error) {
		if !e.streaming {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, requestTimeout)
			defer cancel()
		}
		audited := func(ctx context.Context) (any, error) { return runAudited(ctx, s, e, in, handle) }
		out, err := answer(ctx, s, e, coherent(s.Coherence, e, audited))
		if err == nil {
			return out, nil
		}
		p, internal := asProblem(err)
		if internal && ctx.Err() == nil || p.GetStatus() == http.StatusGatewayTimeout {
			s.Logger.Error("request failed", "operation", e.id, "who", auth.CallerOf(ctx).Name, "error", err)
		}
		return nil, p
	}
}

// answer runs an operation, and fails fast if the database is unavailable.
func answer(ctx context.Context, s *server, e endpoint, handle boundHandler) (out any, err error) {
	if e.needsDatabase() {
		if confirm := s.Database.ConfirmEdit; confirm != nil && e.edits() && s.Database.query(ctx, confirm) != nil {
			return nil, errUnavailable
		}
		out, err = queryDatabase(ctx, s.Database, handle)
	} else if out, err = handle(ctx); err != nil {
		err = s.Database.explain(ctx, err)
	}
	if errors.Is(err, errLost) && e.method != http.MethodGet {
		err = fmt.Errorf("%w; the change may have been applied, so check before you retry", errUnavailable)
	}
	return out, err
}

// commonErrors returns the statuses that an operation's properties imply.
func commonErrors(e endpoint) []int {
	list := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusUnprocessableEntity,
		http.StatusInternalServerError, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	switch e.method {
	case http.MethodPost, http.MethodPut, http.MethodPatch:
		list = append(list, http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
	}
	return list
}

func join(doc, needs string) string {
	if doc == "" {
		return needs
	}
	return doc + " " + needs
}

// reply is a response with a body.
type reply[T any] struct{ Body T }

// empty is a response without a body.
type empty struct{}

// none is a request without parameters.
type none struct{}

// now returns the time in UTC, as it is stored.
func (s *server) now() time.Time { return s.Clock.Now().UTC() }
