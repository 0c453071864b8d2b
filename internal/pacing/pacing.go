package pacing

import (
	"context"
	"iter"
	"time"

	"github.com/jonboulle/clockwork"
)

// Real is the clock for a network or a server, which no injected clock controls.
var Real = clockwork.NewRealClock()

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

// Backoff returns the pause after the nth failure in a row. It begins with first, and doubles up to most.
func Backoff(first, most time.Duration, n int) time.Duration {
	for ; n > 1 && first < most; n-- {
		first *= 2
	}
	return min(first, most)
}

// Ticks yields at the end of each interval, until ctx is done. Like a ticker, it skips the ticks that a slow loop misses.
func Ticks(ctx context.Context, clock clockwork.Clock, interval time.Duration) iter.Seq[time.Time] {
	return ticks(ctx, clock, interval, false)
}

// Every is Ticks that also yields at once.
func Every(ctx context.Context, clock clockwork.Clock, interval time.Duration) iter.Seq[time.Time] {
	return ticks(ctx, clock, interval, true)
}

func ticks(ctx context.Context, clock clockwork.Clock, interval time.Duration, atOnce bool) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		ticker := clock.NewTicker(interval)
		defer ticker.Stop()
		for more := !atOnce || yield(clock.Now()); more; {
			select {
			case now := <-ticker.Chan():
				more = yield(now)
			case <-ctx.Done():
				return
			}
		}
	}
}

// Wake signals a loop through a channel with room for one signal. It never blocks: a pending signal stands for this one too.
func Wake(loop chan<- struct{}) {
	select {
	case loop <- struct{}{}:
	default:
	}
}

// IsClosed reports whether a channel is closed, without waiting.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
