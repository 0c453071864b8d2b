package sqlstore

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

const (
	pushGateways entity = "push_gateway"

	pushGatewayColumns = "id, provider, app, url, secret"
	pushGatewayQuery   = "SELECT " + pushGatewayColumns + " FROM push_gateway ORDER BY id"
)

type pushGatewayTable struct {
	s    *Store
	most int
}

// NewPushGateways returns the gateways in s, of which there may be at most so many.
func NewPushGateways(s *Store, most int) store.PushGateways { return pushGatewayTable{s, most} }

func scanPushGateway(r scanner) (g store.PushGateway, err error) {
	err = r.Scan(&g.ID, &g.Provider, &g.App, &g.URL, &g.Secret)
	return g, err
}

func (t pushGatewayTable) Put(ctx context.Context, g store.PushGateway) error {
	if err := g.Validate(); err != nil {
		return fmt.Errorf("set push gateway: %w", err)
	}
	return t.s.transact(ctx, "set push gateway "+string(g.ID), func(q tx) error {
		q.watch(ctx, pushGateways, "id", g.ID)
		stored, err := rows(ctx, q, scanPushGateway, pushGatewayQuery)
		if err != nil {
			return err
		}
		var old any
		for _, other := range stored {
			if other.ID == g.ID {
				old = other
			} else if other.Provider == g.Provider && other.App == g.App {
				return conflictError(fmt.Sprintf("gateway %s has the same provider and app; change that one instead", other.ID))
			}
		}
		if old == nil && len(stored) >= t.most {
			return conflictError(fmt.Sprintf("there are %d gateways, which is the limit; remove one first", t.most))
		}
		row := []any{g.ID, g.Provider, g.App, g.URL, g.Secret}
		if _, err := insert(ctx, q, string(pushGateways), pushGatewayColumns, replaceByID(pushGatewayColumns), row...); err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, g, pushGateways, g.ID)
	})
}

func (t pushGatewayTable) List(ctx context.Context) ([]store.PushGateway, error) {
	return all(ctx, t.s, "list push gateways", scanPushGateway, pushGatewayQuery)
}

func (t pushGatewayTable) Delete(ctx context.Context, id store.PushGatewayID) error {
	return deleteRow(ctx, t.s, "remove push gateway "+string(id), pushGateways, id, scanPushGateway,
		"DELETE FROM push_gateway WHERE id = $1 RETURNING "+pushGatewayColumns, id)
}
