package peers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// queryTimeout bounds the wait for the slowest node.
const queryTimeout = time.Second

// Origins reports details of callers that only their ingress knows; a member.Service.
type Origins interface {
	Origins(callers []store.ParticipantID) map[store.ParticipantID]member.Origin
}

// Silence is a node that did not respond, with the reason.
type Silence struct {
	Node store.Place
	Why  string
}

// Running queries all nodes in parallel for running conferences, which the API needs while the database is unavailable.
// A query for one conference ends with the first node that has it. Otherwise silent lists the nodes that failed.
func (e *Everywhere) Running(ctx context.Context, q conference.Query) (found []conference.Running, silent []Silence) {
	var mu sync.Mutex
	silent = e.each(ctx, func(ctx context.Context, node store.Place) (enough bool, err error) {
		got, err := e.runningAt(ctx, node, q)
		mu.Lock()
		defer mu.Unlock()
		found = append(found, got...)
		return q.One() && len(got) > 0, err
	})
	return q.Cut(found), silent
}

func (e *Everywhere) runningAt(ctx context.Context, node store.Place, q conference.Query) ([]conference.Running, error) {
	if node == e.self {
		return e.here.Running(q), nil
	}
	return e.client.Running(ctx, node, q)
}

// Running asks a node about the conferences that it has.
func (c *Client) Running(ctx context.Context, node store.Place, q conference.Query) ([]conference.Running, error) {
	answer, err := rpc.Call[conference.Query, packed](ctx, c.rpc, c.identity(node), methodRunning, q)
	if err != nil {
		return nil, err
	}
	return expand[[]conference.Running](answer)
}

// Origins asks all nodes about callers, until each is known.
func (e *Everywhere) Origins(ctx context.Context, callers []store.ParticipantID) map[store.ParticipantID]member.Origin {
	var mu sync.Mutex
	known := map[store.ParticipantID]member.Origin{}
	e.each(ctx, func(ctx context.Context, node store.Place) (enough bool, err error) {
		got, err := e.originsAt(ctx, node, callers)
		mu.Lock()
		defer mu.Unlock()
		maps.Copy(known, got)
		return len(known) == len(callers), err
	})
	return known
}

func (e *Everywhere) originsAt(ctx context.Context, node store.Place,
	callers []store.ParticipantID) (map[store.ParticipantID]member.Origin, error) {
	if node == e.self {
		return e.calls.Origins(callers), nil
	}
	answer, err := rpc.Call[mediaRequest, packed](ctx, e.client.rpc, e.client.identity(node), methodOrigins, mediaRequest{callers})
	if err != nil {
		return nil, err
	}
	return expand[map[store.ParticipantID]member.Origin](answer)
}

// each queries all nodes in parallel, until one response is enough. Otherwise it returns the nodes that failed.
func (e *Everywhere) each(ctx context.Context, ask func(context.Context, store.Place) (enough bool, err error)) []Silence {
	ctx, cancel := context.WithTimeout(ctx, e.timeout)
	defer cancel()
	query := func(ctx context.Context, node store.Place) (enough bool, failure *Silence) {
		err := e.unreachable(node)
		if err == nil {
			enough, err = ask(ctx, node)
		}
		if err != nil {
			failure = &Silence{Node: node, Why: e.describeFailure(err)}
		}
		return enough, failure
	}
	var silent []Silence
	for enough, failure := range fanout.ByArrival(ctx, e.nodes(), query) {
		if enough {
			return nil
		}
		if failure != nil {
			silent = append(silent, *failure)
		}
	}
	return silent
}

// The reasons for not querying a node.
var (
	errDead = errors.New("the node is down or unreachable")
	errCut  = errors.New("its site is unreachable")
)

func (e *Everywhere) unreachable(node store.Place) error {
	switch {
	case node == e.self:
		return nil
	case !e.client.Alive(node):
		return errDead
	case node.Site != e.self.Site && e.client.Cut(node.Site):
		return errCut
	}
	return nil
}

// describeFailure is shown to customers too, so it has no addresses.
func (e *Everywhere) describeFailure(err error) string {
	switch {
	case errors.Is(err, errDead), errors.Is(err, errCut):
		return err.Error()
	case errors.Is(err, rpc.ErrNoMethod):
		return "it runs an earlier version that does not support this query"
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Sprintf("timeout: no response within %v", e.timeout)
	}
	return "the RPC failed"
}
