package rest

import (
	"context"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/store"
)

// Nested returns a server for the requests that a handler makes for its own caller, with other dependencies. They are authorized and
// audited like any request. They need no token and wait in no queue, because the handler's request has passed both.
func (s *Server) Nested(c backend.Config, document huma.API) *Server {
	nested := &Server{Config: c, Huma: document, snapshot: s.snapshot, Auth: newAuth(c)}
	document.UseMiddleware(nested.admitNested)
	return nested
}

func (s *Server) admitNested(ctx huma.Context, next func(huma.Context)) {
	e, _ := ctx.Operation().Metadata[metaEndpoint].(Endpoint)
	if who := auth.CallerOf(ctx.Context()); !e.Allows(who.Role) {
		s.refuse(ctx, e.forbidden(who))
		return
	}
	audited := auditedRequestOf(ctx)
	if outer, known := ctx.Context().Value(auditedRequestKey{}).(*auditedRequest); known {
		audited.address = outer.address
	}
	inner := context.WithValue(backend.WithTurn(ctx.Context()), auditedRequestKey{}, audited)
	if e.File > 0 {
		r, _ := humachi.Unwrap(ctx)
		file, refusal := readFile(r, e.File)
		if refusal != nil {
			s.refuse(ctx, refusal)
			return
		}
		inner = context.WithValue(inner, fileKey{}, file)
	}
	next(huma.WithContext(ctx, inner))
}

// Allowed reports whether a role may use a registered operation.
func Allowed(op *huma.Operation, role store.TokenRole) bool {
	return op.Metadata[metaEndpoint].(Endpoint).Allows(role)
}
