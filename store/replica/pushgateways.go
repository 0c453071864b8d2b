package replica

import (
	"context"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// PushGateways reads the replica alone, however old it is.
func (r *Replica) PushGateways(ctx context.Context) ([]store.PushGateway, error) {
	c := r.cache.Load()
	return cached(c, query{kind: "push gateways"}, func() ([]store.PushGateway, error) {
		return sqlstore.NewPushGateways(c.Store, store.MaxPushGateways).List(ctx)
	})
}
