package ratelimit

import (
	"maps"
	"sync"
	"time"
)

// Limiter is a token bucket for each owner. It remembers only owners whose bucket is not full. Any goroutine may use it.
type Limiter[Owner comparable] struct {
	interval time.Duration
	burst    int

	mu    sync.Mutex
	full  map[Owner]time.Time // when the owner's bucket is full again
	swept int                 // the number of owners after the last sweep
}

// New returns a limiter that allows a burst, and then one action in each interval.
func New[Owner comparable](interval time.Duration, burst int) *Limiter[Owner] {
	return &Limiter[Owner]{interval: interval, burst: burst, full: map[Owner]time.Time{}}
}

// Allow takes one of an owner's tokens, and reports whether there was one.
func (l *Limiter[Owner]) Allow(owner Owner, now time.Time) bool {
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
