package quota

import (
	"testing"
	"time"
)

func TestEachOwnerHasABucket(t *testing.T) {
	l, start := NewRateLimiter[string](time.Second, 3), time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	for _, step := range []struct {
		owner   string
		at      time.Duration
		allowed int
	}{{"alice", 0, 3}, {"bob", 0, 3}, {"alice", 999 * time.Millisecond, 0}, {"alice", 2 * time.Second, 2}, {"alice", time.Hour, 3}} {
		n := 0
		for n < 10 && l.Allow(step.owner, start.Add(step.at)) {
			n++
		}
		if n != step.allowed {
			t.Errorf("%s is allowed %d actions after %v, want %d", step.owner, n, step.at, step.allowed)
		}
	}
}

func TestIdleOwnersAreForgotten(t *testing.T) {
	l, now := NewRateLimiter[int](time.Second, 3), time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	for owner := range 1000 {
		l.Allow(owner, now.Add(time.Duration(owner)*time.Second))
	}
	if len(l.full) > 3 {
		t.Errorf("%d owners are remembered", len(l.full))
	}
}
