package signaling

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// offerLock allows one pending offer or INVITE per dialog (RFC 3261 section 14.1, RFC 3311 section 5.2).
type offerLock struct {
	mu     sync.Mutex
	holder Side          // 0: nobody
	free   chan struct{} // wakes a waiter; nil until there has been one

	withdrawn chan struct{} // see yieldFrom; nil unless our offer may yield
	overdue   time.Time
}

// tryPeer takes the lock for a request of the peer. It returns false if ours is pending; the peer's then gets 491.
func (l *offerLock) tryPeer(now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder == ByLocal {
		if l.withdrawn == nil || now.Before(l.overdue) {
			return false
		}
		close(l.withdrawn)
	}
	l.holder, l.withdrawn = ByPeer, nil
	return true
}

// yieldFrom lets the peer take the lock from us once our offer is overdue. That closes the channel.
func (l *offerLock) yieldFrom(overdue time.Time) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.withdrawn, l.overdue = make(chan struct{}), overdue
	return l.withdrawn
}

// keep ends yieldFrom, and reports whether the lock is still ours. withdrawn may be nil.
func (l *offerLock) keep(withdrawn <-chan struct{}) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if pacing.IsClosed(withdrawn) {
		return false
	}
	l.withdrawn = nil
	return true
}

// acquire waits until nothing is pending, then takes the lock for us.
func (l *offerLock) acquire(ctx context.Context, over <-chan struct{}) error {
	for {
		l.mu.Lock()
		if l.holder == 0 {
			l.holder = ByLocal
			l.mu.Unlock()
			return nil
		}
		if l.free == nil {
			l.free = make(chan struct{}, 1)
		}
		free := l.free
		l.mu.Unlock()
		select {
		case <-free:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-over:
			return errDialogOver
		}
	}
}

func (l *offerLock) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holder = 0
	pacing.Wake(l.free)
}
