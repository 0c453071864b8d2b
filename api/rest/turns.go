package rest

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// turnTime is how long a request waits for its turn.
const turnTime = 2 * time.Minute

// Turns bound the requests that take much memory or processor time.
type Turns struct {
	requests  lane // of customers, other than the following and WebSockets
	uploads   lane // from before the body is read until the answer is written
	operator  lane // its uploads
	exports   lane // until the last row is written
	Workbooks lane // while one of usage records is made
	Stages    lane // while a copy of the configuration is in memory
}

func newTurns(processor quota.ProcessorShare) Turns {
	return Turns{
		requests: newLane("requests", quota.Limits{
			Running: customerRequests, RunningEach: 64, WaitingEach: RequestsEach, Processor: processor.Twice()}),
		uploads:   newLane("uploads and imports", quota.Limits{Running: 4, RunningEach: 1, WaitingEach: 64, Processor: processor}),
		operator:  newLane("uploads and imports", quota.Limits{Running: 1, RunningEach: 1, WaitingEach: 64}),
		exports:   newLane("exports", quota.Limits{Running: 64, RunningEach: 2, WaitingEach: 64, Processor: processor}),
		Workbooks: newLane("workbooks", quota.Limits{Running: 2, RunningEach: 1, WaitingEach: 16}),
		Stages:    newLane("configuration files", quota.Limits{Running: 3, RunningEach: 1, WaitingEach: 16}),
	}
}

// takeTurn is the middleware that has a customer's requests and exports take turns.
func (s *Server) takeTurn(ctx huma.Context, next func(huma.Context)) {
	role, about := auth.CallerOf(ctx.Context()).Role, ctx.Operation().Metadata
	export, _ := about[metaExport].(bool)
	streaming, _ := about[metaStreaming].(bool)
	if role != "" && role != store.TokenOperator && (export || !streaming) {
		lane := s.Turns.requests
		if export {
			lane = s.Turns.exports
		}
		done, busy := lane.Wait(ctx.Context())
		if busy != nil {
			s.refuse(ctx, busy)
			return
		}
		defer done()
	}
	next(ctx)
}

// lane is the queue for one kind of request.
type lane struct {
	kind   string
	limits quota.Limits
	turns  *quota.Turns[store.CustomerID]
}

func newLane(kind string, l quota.Limits) lane {
	return lane{kind, l, quota.NewTurns[store.CustomerID](l)}
}

// Wait blocks until it is the turn of the caller's customer, which lasts until done is called.
func (l lane) Wait(ctx context.Context) (done func(), refusal huma.StatusError) {
	ctx, cancel := context.WithTimeout(ctx, turnTime)
	defer cancel()
	done, err := l.turns.Wait(ctx, auth.CallerOf(ctx).Scope.CustomerID)
	switch {
	case errors.Is(err, quota.ErrShare):
		return nil, problem.New(http.StatusTooManyRequests,
			"%d of your %s are queued on this node, which is the limit; send them one after the other", l.limits.WaitingEach, l.kind)
	case err != nil:
		return nil, problem.New(http.StatusServiceUnavailable,
			"the request timed out after %v in the queue behind other %s; try again later", turnTime, l.kind)
	}
	return done, nil
}
