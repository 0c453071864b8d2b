package peers

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

func serveCounts(s *rpc.Server, counter Counter) {
	rpc.Handle(s, methodCount, func(_ context.Context, _ certs.Identity, q concurrency.Query) ([]int, error) {
		return counter.Count(q), nil
	})
}

// Count asks a node how many of its calls precede one that has a limit.
func (c *Client) Count(ctx context.Context, node store.Place, q concurrency.Query) ([]int, error) {
	return rpc.Ask[concurrency.Query, []int](ctx, c.rpc, c.identity(node), methodCount, q)
}
