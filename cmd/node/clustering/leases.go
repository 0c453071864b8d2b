package clustering

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// Leasing lets nodes recall one another's leases.
type Leasing struct{ c *Cluster }

// Leasing is the cluster as the keeper of leases needs it.
func (c *Cluster) Leasing() Leasing { return Leasing{c} }

type recallRequest struct {
	Holder  store.LeaseHolder
	Account store.AccountID
}

// Ready returns an error while a node of the release before lives. It could not recall a lease, and would put its
// callers on offline credit in a conference that is still in its focus's journal.
func (l Leasing) Ready() error { return l.c.all(5) }

// Serve has yield answer the recalls of other nodes; before Run.
func (l Leasing) Serve(yield func(store.LeaseHolder, store.AccountID) (store.LeaseRequest, error)) {
	rpc.Handle(l.c.server, methodRecall, func(_ context.Context, _ certs.Identity, r recallRequest) (store.LeaseRequest, error) {
		return yield(r.Holder, r.Account)
	})
}

// Recall asks the holder of a lease to yield it. It fails at once if that node is known to be out of reach.
func (l Leasing) Recall(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
	node := l.c.identity(holder.Site, holder.Node)
	if !slices.Contains(l.c.inReach(), node) {
		return store.LeaseRequest{}, fmt.Errorf("recall a lease from node %s: %w", holder.Node, rpc.ErrUnreachable)
	}
	return rpc.Ask[recallRequest, store.LeaseRequest](ctx, l.c.client, node, methodRecall, recallRequest{holder, account})
}
