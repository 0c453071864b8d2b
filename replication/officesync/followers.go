package officesync

import (
	"context"
	"sync"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// runFollowers keeps one goroutine in follow for each feed that plan returns, until ctx is done. A follower has ended before its
// replacement starts, so their pages cannot arrive out of order.
func runFollowers[F comparable](ctx context.Context, clock clockwork.Clock, plan func() map[F]bool, follow func(context.Context, F)) {
	stops := map[F]func(){}
	keepOnly := func(wanted map[F]bool) {
		for f, stop := range stops {
			if !wanted[f] {
				stop()
				delete(stops, f)
			}
		}
	}
	defer keepOnly(nil)
	for range pacing.Every(ctx, pacing.Aligned(clock), planInterval) {
		wanted := plan()
		keepOnly(wanted)
		for f := range wanted {
			if stops[f] == nil {
				stops[f] = start(ctx, func(ctx context.Context) { follow(ctx, f) })
			}
		}
	}
}

// start runs a task in a goroutine. stop cancels it, and waits for it.
func start(ctx context.Context, task func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { task(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
