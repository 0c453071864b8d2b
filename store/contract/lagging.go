package contract

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Lagging is a store whose reports are behind. It waits before each, so that the cases find their writes in them.
type Lagging struct {
	store.Store
	Lag time.Duration
}

func (l Lagging) wait(ctx context.Context) {
	pacing.Sleep(ctx, pacing.Real, l.Lag)
}

func (l Lagging) LedgerTotals(ctx context.Context, s store.Scope, from, to time.Time) ([]store.LedgerTotals, error) {
	l.wait(ctx)
	return l.Store.LedgerTotals(ctx, s, from, to)
}

func (l Lagging) ManualEntries(ctx context.Context, s store.Scope, from, to time.Time, limit int) ([]store.LedgerEntry, error) {
	l.wait(ctx)
	return l.Store.ManualEntries(ctx, s, from, to, limit)
}

func (l Lagging) Revenue(ctx context.Context, s store.Scope, from, to time.Time, byCustomer bool) ([]store.RevenueSum, error) {
	l.wait(ctx)
	return l.Store.Revenue(ctx, s, from, to, byCustomer)
}

func (l Lagging) Audit(ctx context.Context) (store.Audit, error) {
	l.wait(ctx)
	return l.Store.Audit(ctx)
}
