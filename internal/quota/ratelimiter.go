package quota

import (
	"maps"
	"sync"
	"time"
)

// RateLimiter is a token bucket for each owner. It remembers only owners whose bucket is not full. Any goroutine may use it.
type RateLimiter[Owner comparable] struct {
	interval time.Duration
	burst    int

	mu    sync.Mutex
	full  map[Owner]time.Time // when the owner's bucket is full again
	swept int                 // the number of owners after the last sweep
}

// NewRateLimiter returns a limiter that allows a burst, and then one action in each interval.
func NewRateLimiter[Owner comparable](interval time.Duration, burst int) *RateLimiter[Owner] {
	return &RateLimiter[Owner]{interval: interval, burst: burst, full: map[Owner]time.Time{}}
}

// Allow takes one of an owner's tokens, and reports whether there was one.
func (l *RateLimiter[Owner]) Allow(owner Owner, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	debt := max(l.full[owner].Sub(now), 0) + l.interval
	if debt > time.Duration(l.burst)*l.interval {
		return false
	}
	l.full[owner] = now.Add(debt)
	if len(l.full) > 2*l.swept {
		maps.DeleteFunc(l.full, func(_ Owner, full time.Time) bool { return !full.After(now) })
		l.swept = len(l.full)
	}
	return true
}
