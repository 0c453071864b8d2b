package sqlstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

const (
	holdTable   = "legal_hold"
	holdColumns = "id, customer_id, notations, reason, created_at"
	holdQuery   = "SELECT " + holdColumns + " FROM legal_hold ORDER BY id"
)

func scanHold(r scanner) (h store.Hold, err error) {
	var notations string
	err = r.Scan(&h.ID, &h.CustomerID, &notations, &h.Reason, instant{&h.CreatedAt})
	if notations != "" {
		h.Notations = strings.Fields(notations)
	}
	return h, err
}

func (r retention) AddHold(ctx context.Context, h store.Hold) error {
	if err := h.Validate(); err != nil {
		return err
	}
	return r.edit(ctx, "add a hold", h.CustomerID, func(q tx) error {
		q.watch(ctx, holdTable, "id", h.ID)
		others, err := count(ctx, q, "SELECT COUNT(*) FROM legal_hold WHERE id <> $1", h.ID)
		if err != nil {
			return err
		}
		if others >= store.MaxHolds {
			return conflictError(fmt.Sprintf("there are %d holds, which is the limit; remove one first", store.MaxHolds))
		}
		row := []any{h.ID, h.CustomerID, strings.Join(h.Notations, " "), h.Reason, micros(h.CreatedAt)}
		if _, err := insert(ctx, q, holdTable, holdColumns, "ON CONFLICT (id) DO NOTHING", row...); err != nil {
			return err
		}
		return auditChange(ctx, q, nil, h)
	})
}

func (r retention) ListHolds(ctx context.Context) ([]store.Hold, error) {
	return all(ctx, r.s, "list holds", scanHold, holdQuery)
}

func (r retention) RemoveHold(ctx context.Context, id store.HoldID) error {
	return r.edit(ctx, "remove hold "+string(id), "", func(q tx) error {
		q.watch(ctx, holdTable, "id", id)
		old, err := scanHold(queryRow(ctx, q, "DELETE FROM legal_hold WHERE id = $1 RETURNING "+holdColumns, id))
		if err != nil {
			return q.gone(err)
		}
		return auditChange(ctx, q, old, nil)
	})
}
