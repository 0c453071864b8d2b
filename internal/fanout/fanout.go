package fanout

import (
	"context"
	"iter"
	"sync"
)

// Start calls send for all nodes in parallel. The caller must call wait, and can do other work before.
func Start[N any](nodes []N, send func(N)) (wait func()) {
	var running sync.WaitGroup
	for _, node := range nodes {
		running.Go(func() { send(node) })
	}
	return running.Wait
}

// Each calls send for all nodes in parallel, and waits.
func Each[N any](nodes []N, send func(N)) { EachLimited(len(nodes), nodes, send) }

// EachLimited is [Each] for at most limit nodes at a time. limit must be positive.
func EachLimited[N any](limit int, nodes []N, send func(N)) {
	run(limit, len(nodes), func(i int) { send(nodes[i]) })
}

// All queries all nodes in parallel, and returns their answers in the order of the nodes.
func All[N, A any](nodes []N, query func(N) A) []A { return AllLimited(len(nodes), nodes, query) }

// AllLimited is [All] for at most limit nodes at a time. limit must be positive.
func AllLimited[N, A any](limit int, nodes []N, query func(N) A) []A {
	answers := make([]A, len(nodes))
	run(limit, len(nodes), func(i int) { answers[i] = query(nodes[i]) })
	return answers
}

func run(limit, count int, do func(i int)) {
	var running sync.WaitGroup
	slots := make(chan struct{}, limit)
	for i := range count {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			do(i)
		})
	}
	running.Wait()
}

// First queries all nodes in parallel. It returns the first answer that comes with true, and cancels the other queries. If there is none,
// it returns the zero value and false.
func First[N, A any](ctx context.Context, nodes []N, query func(context.Context, N) (A, bool)) (first A, found bool) {
	for answer, ok := range ByArrival(ctx, nodes, query) {
		if ok {
			return answer, true
		}
	}
	return first, false
}

// result holds the two values that a query returns, such as an answer and an error.
type result[A, B any] struct {
	a A
	b B
}

// ByArrival queries all nodes in parallel, and yields the results as they arrive. Leaving the loop cancels the other queries.
func ByArrival[N, A, B any](ctx context.Context, nodes []N, query func(context.Context, N) (A, B)) iter.Seq2[A, B] {
	return func(yield func(A, B) bool) {
		ctx, cancel := context.WithCancel(ctx)
		results := make(chan result[A, B], len(nodes))
		wait := Start(nodes, func(node N) {
			a, b := query(ctx, node)
			results <- result[A, B]{a, b}
		})
		defer wait()
		defer cancel()
		for range nodes {
			if r := <-results; !yield(r.a, r.b) {
				return
			}
		}
	}
}

// InOrder queries all nodes in parallel, and yields each with its answer in the order of the nodes. Dead nodes delay those after them,
// but by one timeout in all. Leaving the loop cancels the other queries.
func InOrder[N, A any](ctx context.Context, nodes []N, query func(context.Context, N) A) iter.Seq2[N, A] {
	return func(yield func(N, A) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		answers := make([]chan A, len(nodes))
		for i, node := range nodes {
			answers[i] = make(chan A, 1)
			running.Go(func() { answers[i] <- query(ctx, node) })
		}
		for i, node := range nodes {
			if !yield(node, <-answers[i]) {
				return
			}
		}
	}
}
