package topology

import (
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// Answer is a node's part of something that each node has in its own memory.
type Answer[T any] struct {
	Node  store.Place
	Value T
	// Problem says why Value is missing, or is empty. Customers may see it.
	Problem string
}

// Survey queries all other nodes in parallel. One that is dead, stopped or cut off is not waited for, but has an answer that says so.
func Survey[T any](t Map, query func(certs.Identity) (T, error)) []Answer[T] {
	reachable := t.Reachable()
	var nodes []certs.Identity
	for _, m := range t.View.Members() {
		if node := t.View.Identity(m.Site, m.Node); node != t.View.Self() {
			nodes = append(nodes, node)
		}
	}
	return fanout.All(nodes, func(node certs.Identity) Answer[T] {
		answer, err := Answer[T]{Node: PlaceOf(node)}, rpc.ErrUnreachable
		if slices.Contains(reachable, node) {
			answer.Value, err = query(node)
		}
		if errors.Is(err, rpc.ErrNoMethod) {
			answer.Problem = "it runs an earlier release"
		} else if err != nil {
			answer.Problem = "it does not respond"
		}
		return answer
	})
}
