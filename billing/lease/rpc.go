package lease

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

const methodRecall = "lease.recall"

type recallRequest struct {
	Holder  store.LeaseHolder `json:"Holder"`
	Account store.AccountID   `json:"Account"`
}

// Peers lets nodes recall one another's leases by RPC.
type Peers struct {
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
	// Reachable lists the other nodes that are worth an RPC.
	Reachable func() []certs.Identity
}

// Serve has yield answer the recalls of other nodes. Call it before the server runs.
func (p Peers) Serve(yield func(context.Context, store.LeaseHolder, store.AccountID) (store.LeaseRequest, error)) {
	rpc.Handle(p.Server, methodRecall, func(ctx context.Context, _ certs.Identity, r recallRequest) (store.LeaseRequest, error) {
		return yield(ctx, r.Holder, r.Account)
	})
}

// Recall asks the holder of a lease to yield it. It fails at once if that node is known to be unreachable.
func (p Peers) Recall(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
	node := p.View.Identity(holder.Site, holder.Node)
	if !slices.Contains(p.Reachable(), node) {
		return store.LeaseRequest{}, fmt.Errorf("recall a lease from node %s: %w", holder.Node, rpc.ErrUnreachable)
	}
	return rpc.Ask[recallRequest, store.LeaseRequest](ctx, p.Client, node, methodRecall, recallRequest{holder, account})
}
