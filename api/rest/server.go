package rest

import (
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Server runs the middlewares, and gives each resource its dependencies. No handler refers to it.
type Server struct {
	backend.Config
	Huma              huma.API
	snapshot          Snapshotter
	Auth              *auth.Service
	refusals          refusals // of authenticated callers
	anonymousRefusals refusals // of anonymous ones, counted apart so that they cannot crowd out the others
	Turns             Turns
	requests          *quota.Pool[store.CustomerID] // of customers, in progress
}

// NewServer adds the middlewares to a document that has no operations yet.
func NewServer(c backend.Config, document huma.API, snapshot Snapshotter) *Server {
	if c.Workers == nil {
		c.Workers = isolate.NewWorkers(c.Logger)
	}
	c.Store = c.Database.QueueLogins(c.Store)
	s := &Server{Config: c, Huma: document, snapshot: snapshot, Auth: newAuth(c), Turns: newTurns(c.ProcessorShare)}
	s.requests = quota.NewPool[store.CustomerID](customerRequests, RequestsEach)
	document.OpenAPI().OnAddOperation = append(document.OpenAPI().OnAddOperation, errorResponses{}.share)
	document.UseMiddleware(s.audit, s.admit, s.share, s.receive, s.takeTurn)
	return s
}

// Now returns the time in UTC, as it is stored.
func (s *Server) Now() time.Time { return s.Clock.Now().UTC() }
