package pacing

import (
	"context"
	"time"

	"github.com/jonboulle/clockwork"
)

// Sleep waits for d. It returns false if ctx is done first.
func Sleep(ctx context.Context, clock clockwork.Clock, d time.Duration) bool {
	timer := clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.Chan():
		return true
	case <-ctx.Done():
		return false
	}
}

// SleepReal is Sleep for a network or a server, which no injected clock controls.
func SleepReal(ctx context.Context, d time.Duration) bool {
	return Sleep(ctx, clockwork.NewRealClock(), d)
}

// Backoff returns the pause after the nth failure in a row. It begins with first, and doubles up to most.
func Backoff(first, most time.Duration, n int) time.Duration {
	for ; n > 1 && first < most; n-- {
		first *= 2
	}
	return min(first, most)
}
