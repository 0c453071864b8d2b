package overload

import (
	"sync/atomic"
	"time"
)

// waits are the times after so many attempts to shed a call.
var waits = [...]time.Duration{0, 10 * time.Second, time.Minute, 10 * time.Minute}

// Backoff spaces the attempts to shed one call, so that a crowd that is too large for any node does not wander among them.
// The zero value allows an attempt. Any goroutine may use it.
type Backoff struct {
	attempts atomic.Int32
	since    atomic.Int64 // Unix ns
}

// Due reports whether the call may be shed.
func (b *Backoff) Due(now time.Time) bool {
	wait := waits[b.Attempts()]
	return wait == 0 || now.UnixNano()-b.since.Load() >= int64(wait)
}

// Attempts returns the count that moves with the call to its next node.
func (b *Backoff) Attempts() int { return int(b.attempts.Load()) }

// Start begins the wait that follows a number of attempts.
func (b *Backoff) Start(now time.Time, attempts int) {
	b.since.Store(now.UnixNano())
	b.attempts.Store(int32(min(max(attempts, 0), len(waits)-1)))
}
