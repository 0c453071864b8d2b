package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Cluster is the other nodes.
type Cluster interface {
	// Others are those that live, and are in reach. One that does not answer gives ErrUnsure. The values for one node are equal.
	Others() []Node
	// Kept says whether the site has a call that some node has, or is about to take over.
	Kept(call store.CallID) bool
	// SharesQueues reports whether all nodes publish their queue places on the activity board.
	SharesQueues() bool
}

// Here is this node.
type Here interface {
	Node
	// Make makes a call, unless vacant says that it must not: that is asked when no other request with the same key can begin here.
	Make(ctx context.Context, o Order, vacant func() (Outcome, error)) (Outcome, error)
}

// Board has the calls of all nodes. It is safe for concurrent use.
type Board struct {
	// Activity has the queues of a cluster. Set it before the first use.
	Activity *activity.Board

	here    Here
	cluster Cluster // nil: there is none
	clock   clockwork.Clock
	glances glances
	owners  owners
}

// NewBoard makes one.
func NewBoard(here Here, cluster Cluster, clock clockwork.Clock) *Board {
	return &Board{here: here, cluster: cluster, clock: clock}
}

const (
	// listTime is how long a list waits for the slowest node.
	listTime = time.Second
	// commandTime bounds a command. The longest ones ask a program.
	commandTime = 12 * time.Second
)

type answer[T any] struct {
	value T
	err   error
}

// askOthers asks all of them at once, and gives the answers as they come. Who stops listening ends the questions.
func askOthers[T any](
	ctx context.Context, b *Board, patience time.Duration, ask func(context.Context, Node) (T, error),
) func(func(T, error) bool) {
	return func(yield func(T, error) bool) {
		if b.cluster == nil {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, patience)
		nodes := b.cluster.Others()
		answers := make(chan answer[T], len(nodes))
		for _, n := range nodes {
			go func() {
				value, err := ask(ctx, n)
				answers <- answer[T]{value, err}
			}()
		}
		wanted := true
		for range nodes {
			if a := <-answers; wanted && !yield(a.value, a.err) {
				wanted = false
				cancel()
			}
		}
		cancel()
	}
}

// Live are the calls that a filter lets through, by their ids, and whether all nodes have told theirs.
func (b *Board) Live(ctx context.Context, f callinfo.Filter) (calls []callinfo.Call, whole bool) {
	calls, _ = b.here.Live(ctx, f) // it does not fail
	whole = true
	for more, err := range askOthers(ctx, b, listTime, func(ctx context.Context, n Node) ([]callinfo.Call, error) { return n.Live(ctx, f) }) {
		calls, whole = append(calls, more...), whole && err == nil
	}
	slices.SortFunc(calls, func(a, b callinfo.Call) int { return cmp.Compare(a.ID, b.ID) })
	calls = slices.CompactFunc(calls, func(a, b callinfo.Call) bool { return a.ID == b.ID }) // one may be on its way to another node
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
		return callinfo.Call{}, b.missing(f.Call, whole)
	}
	return calls[max(0, slices.IndexFunc(calls, func(c callinfo.Call) bool { return c.Status == callinfo.Answered }))], nil
}

func (b *Board) missing(call store.CallID, sure bool) error {
	if !sure || b.cluster != nil && b.cluster.Kept(call) {
		return callinfo.ErrUnsure
	}
	return fmt.Errorf("call %.64s: %w", call, callinfo.ErrNoCall)
}

// Do has a command carried out by the node that has the call.
func (b *Board) Do(ctx context.Context, k Command) (Outcome, error) {
	if o, err := b.here.Control(ctx, k); !errors.Is(err, callinfo.ErrNoCall) {
		return o, err
	}
	sure := true
	for o, err := range askOthers(ctx, b, commandTime, b.ownerFirst(k)) {
		if !errors.Is(err, callinfo.ErrNoCall) && !errors.Is(err, callinfo.ErrUnsure) {
			return o, err
		}
		sure = sure && errors.Is(err, callinfo.ErrNoCall)
	}
	if k.Verb == Attend && sure {
		return Outcome{}, fmt.Errorf("%w: the conference is not in progress", store.ErrNotFound)
	}
	return Outcome{}, b.missing(k.Call, sure)
}

// Make makes a call at this node, unless a node has made it for the same key. Each notes a key before it asks the others. So of
// two that get a request at once, at most one makes the call.
func (b *Board) Make(ctx context.Context, o Order) (Outcome, error) {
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
