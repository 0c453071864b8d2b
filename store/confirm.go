package store

import (
	"context"
	"sync/atomic"
)

// Confirm runs a decision, and runs it again if it refuses by what a replica said: the missing rule, number or price
// may have been added at another node just now. The second time the store itself is read.
func Confirm(ctx context.Context, decide func(context.Context) (refused bool)) {
	if s := stalenessOf(ctx); s != nil && s.forbidden {
		decide(ctx)
		return
	}
	first := &staleness{}
	if decide(context.WithValue(ctx, stalenessKey{}, first)) && first.risked.Load() {
		decide(context.WithValue(ctx, stalenessKey{}, &staleness{forbidden: true}))
	}
}

// ReadsReplica is called by a reader that prefers a replica to the store. It reports whether it may read the replica.
func ReadsReplica(ctx context.Context) bool {
	s := stalenessOf(ctx)
	if s != nil {
		s.risked.Store(true)
	}
	return s == nil || !s.forbidden
}

type staleness struct {
	forbidden bool
	risked    atomic.Bool
}

type stalenessKey struct{}

func stalenessOf(ctx context.Context) *staleness {
	s, _ := ctx.Value(stalenessKey{}).(*staleness)
	return s
}
