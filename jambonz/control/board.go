package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Cluster gives access to the other nodes.
type Cluster interface {
	// Others returns the live, reachable nodes. An unresponsive one returns ErrUnsure. The values for one node are equal.
	Others() []Node
	// IsReplicated reports whether the site has a call's checkpoint, so that some node has the call or is about to take it over.
	IsReplicated(call store.CallID) bool
	// First claims a key at its node, and returns the call that has claimed it first. answered is false if the key is this node's,
	// or if its node does not answer.
	First(ctx context.Context, key Key, call store.CallID) (first store.CallID, answered bool)
}

// Here is this node.
type Here interface {
	Node
	// Make places a call unless vacant objects. vacant runs once no other request with the same idempotency key can begin here.
	Make(ctx context.Context, o CallRequest, vacant func() (Outcome, error)) (Outcome, error)
}

// Board has the calls of all nodes. It is safe for concurrent use.
type Board struct {
	// Activity has the queues of a cluster. Set it before the first use.
	Activity *activity.Board

	here    Here
	cluster Cluster // nil outside a cluster
	clock   clockwork.Clock
	glances glances
	owners  owners
	claims  Memory
}

// NewBoard returns a Board.
func NewBoard(here Here, cluster Cluster, clock clockwork.Clock) *Board {
	return &Board{here: here, cluster: cluster, clock: clock}
}

const (
	// listTime is how long a list waits for the slowest node.
	listTime = time.Second
	// commandTimeout bounds a command. The slowest ones call an application's hook.
	commandTimeout = 12 * time.Second
)

// askOthers queries all other nodes in parallel, and yields the responses as they arrive. Stopping early cancels the queries.
func askOthers[T any](
	ctx context.Context, b *Board, timeout time.Duration, ask func(context.Context, Node) (T, error),
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if b.cluster == nil {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		fanout.ByArrival(ctx, b.cluster.Others(), ask)(yield)
	}
}

// Live returns the matching calls, sorted by id, and whether all nodes have responded.
func (b *Board) Live(ctx context.Context, f callinfo.Filter) (calls []callinfo.Call, whole bool) {
	calls, _ = b.here.Live(ctx, f) // it does not fail
	whole = true
	for more, err := range askOthers(ctx, b, listTime, func(ctx context.Context, n Node) ([]callinfo.Call, error) { return n.Live(ctx, f) }) {
		calls, whole = append(calls, more...), whole && err == nil
	}
	slices.SortFunc(calls, func(a, b callinfo.Call) int { return cmp.Compare(a.ID, b.ID) })
	calls = slices.CompactFunc(calls, func(a, b callinfo.Call) bool { return a.ID == b.ID }) // a call may be moving between nodes
	return calls[:min(len(calls), callinfo.MaxListed)], whole
}

// Find finds one call.
func (b *Board) Find(ctx context.Context, f callinfo.Filter) (callinfo.Call, error) {
	calls, _ := b.here.Live(ctx, f)
	whole := true
	if len(calls) == 0 {
		calls, whole = b.Live(ctx, f)
	}
	if len(calls) == 0 {
		return callinfo.Call{}, b.missing(ctx, f, whole)
	}
	return calls[max(0, slices.IndexFunc(calls, func(c callinfo.Call) bool { return c.Status == callinfo.Answered }))], nil
}

func (b *Board) missing(ctx context.Context, f callinfo.Filter, sure bool) error {
	if !sure || b.cluster != nil && b.cluster.IsReplicated(f.Call) && !b.isForeign(ctx, f) {
		return callinfo.ErrUnsure
	}
	return fmt.Errorf("call %.64s: %w", f.Call, callinfo.ErrNoCall)
}

// isForeign reports whether a call was missed because it is another account's, and not because it is moving between nodes.
func (b *Board) isForeign(ctx context.Context, f callinfo.Filter) bool {
	calls, _ := b.Live(ctx, callinfo.Filter{Call: f.Call})
	return len(calls) > 0 && !slices.ContainsFunc(calls, func(c callinfo.Call) bool { return f.Covers(&c) })
}

// Do runs a command at the node that has the call.
func (b *Board) Do(ctx context.Context, k Command) (Outcome, error) {
	if o, err := b.here.Control(ctx, k); !errors.Is(err, callinfo.ErrNoCall) {
		return o, err
	}
	sure := true
	for o, err := range askOthers(ctx, b, commandTimeout, b.ownerFirst(k)) {
		if !errors.Is(err, callinfo.ErrNoCall) && !errors.Is(err, callinfo.ErrUnsure) {
			return o, err
		}
		sure = sure && errors.Is(err, callinfo.ErrNoCall)
	}
	if k.Verb == Attend && sure {
		return Outcome{}, fmt.Errorf("%w: the conference is not in progress", store.ErrNotFound)
	}
	return Outcome{}, b.missing(ctx, callinfo.Filter{Scope: k.Scope, Account: k.Account, Call: k.Call}, sure)
}

// Make places a call at this node, unless a node has done so for the same idempotency key. Each records the key before it queries the
// others, so at most one of two concurrent requests places the call.
func (b *Board) Make(ctx context.Context, o CallRequest) (Outcome, error) {
	return b.here.Make(ctx, o, func() (Outcome, error) {
		if o.Key == "" {
			return Outcome{}, nil
		}
		var doubt error
		for made, err := range askOthers(ctx, b, listTime, func(ctx context.Context, n Node) (Outcome, error) { return n.Made(ctx, o.Key) }) {
			if err == nil {
				return made, nil
			}
			if !errors.Is(err, callinfo.ErrNoCall) {
				doubt = fmt.Errorf("another node may be making this call: %w", callinfo.ErrUnsure)
			}
		}
		return Outcome{}, doubt
	})
}
