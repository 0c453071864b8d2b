package call

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/stack"
)

// notifyTimeout bounds a task of Tasks.Notify.
const notifyTimeout = 5 * time.Second

// Tasks owns the calls and background goroutines of a node: Node.Run returns only when all have ended.
type Tasks struct {
	logger  hclog.Logger
	running sync.WaitGroup

	mu     sync.Mutex // orders TryAdd before the wait
	closed Latch
}

// Add counts work that must be done even while the node stops. Done must follow.
func (t *Tasks) Add() { t.running.Add(1) }

// TryAdd is Add for new work. It returns false once the node stops.
func (t *Tasks) TryAdd() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed.IsSet() {
		return false
	}
	t.running.Add(1)
	return true
}

// Closed reports whether the node stops.
func (t *Tasks) Closed() bool { return t.closed.IsSet() }

// Closing returns a channel that is closed when the node stops.
func (t *Tasks) Closing() <-chan struct{} { return t.closed.Done() }

// Done ends work that Add or TryAdd has counted.
func (t *Tasks) Done() { t.running.Done() }

// Go runs f in a goroutine. A panic is logged under the name, and ends only f.
func (t *Tasks) Go(name string, f func()) {
	t.running.Go(func() {
		stack.Reserve()
		_ = contain.Do(name, t.logger, func() error { f(); return nil })
	})
}

// Notify is Go for a short notification of an endpoint or another node.
func (t *Tasks) Notify(f func(context.Context)) {
	t.Go("notification", func() {
		ctx, cancel := context.WithTimeout(context.Background(), notifyTimeout)
		defer cancel()
		f(ctx)
	})
}

func (t *Tasks) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed.Set()
}
