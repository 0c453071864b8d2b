package store

import (
	"context"
	"sync/atomic"
	"time"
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

// WithAge returns a context for one read, and a function that returns how old its answer is: 0, unless a replica has answered because
// the store has not.
func WithAge(ctx context.Context) (_ context.Context, age func() time.Duration) {
	noted := new(time.Duration)
	return context.WithValue(ctx, ageKey{}, noted), func() time.Duration { return *noted }
}

// NoteAge is called by a reader that falls back on a replica.
func NoteAge(ctx context.Context, age time.Duration) {
	if noted, asked := ctx.Value(ageKey{}).(*time.Duration); asked {
		*noted = age
	}
}

type ageKey struct{}
