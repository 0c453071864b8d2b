package rest

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Customers may have customerRequests in progress at a node, and each RequestsEach. WebSockets and downloads count for as
// long as they last. The node's other connections are left to the operator, to browsers and to people who sign in.
const customerRequests, RequestsEach = 2304, 512

// share is the middleware that keeps each customer within its share of the node's connections.
func (s *Server) share(ctx huma.Context, next func(huma.Context)) {
	who := auth.CallerOf(ctx.Context())
	customer := who.Scope.CustomerID
	if who.Role == "" || who.Role == store.TokenOperator {
		next(ctx)
		return
	}
	if controlsocket.IsCommand(ctx.Context()) { // its socket is counted, and bounds the commands
		next(ctx)
		return
	}
	if s.Connections != nil && !s.Connections.KeepAlive(ctx.Context(), customer) {
		ctx.SetHeader("Connection", "close")
	}
	release, err := s.requests.Take(customer, 1)
	if err == nil {
		defer release()
		next(ctx)
		return
	}
	ctx.SetHeader("Connection", "close")
	ctx.SetHeader("Retry-After", "1")
	if errors.Is(err, quota.ErrShare) {
		s.refuse(ctx,
			problem.New(http.StatusTooManyRequests, "a customer may have at most %d requests and WebSockets open on one node", RequestsEach))
		return
	}
	s.refuse(ctx, problem.New(http.StatusServiceUnavailable,
		"this node is at its limit of %d open customer requests; try another node", customerRequests))
}
