package program

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
)

// maxNotifications may be queued for an application. Further ones are dropped.
const maxNotifications = 64

// notifier sends notifications in order, from a goroutine that ends when the queue is empty.
type notifier struct {
	mu      sync.Mutex
	waiting []func(context.Context)
	busy    chan struct{} // closed when the goroutine ends; nil: there is none
	giveUp  context.CancelFunc
	over    bool
}

func (n *notifier) add(send func(context.Context)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.over || len(n.waiting) == maxNotifications {
		return
	}
	n.waiting = append(n.waiting, send)
	if n.busy != nil {
		return
	}
	ctx, giveUp := context.WithCancel(context.Background())
	n.busy, n.giveUp = make(chan struct{}), giveUp
	go func() {
		defer giveUp()
		for next := n.next(); next != nil; next = n.next() {
			_ = contain.Do("program", nil, func() error { next(ctx); return nil })
		}
	}()
}

func (n *notifier) next() func(context.Context) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.waiting) == 0 {
		close(n.busy)
		n.busy = nil
		return nil
	}
	next := n.waiting[0]
	n.waiting = n.waiting[1:]
	return next
}

// flush gives queued notifications a moment to be sent, before the session switches to another peer.
func (n *notifier) flush() { n.await(hookTimeout / 10) }

// finish sends the queued notifications, and accepts no more.
func (n *notifier) finish() {
	n.mu.Lock()
	n.over = true
	n.mu.Unlock()
	n.await(hookTimeout)
}

// await waits for the goroutine, which drops the remaining notifications after the timeout.
func (n *notifier) await(timeout time.Duration) {
	n.mu.Lock()
	busy, giveUp := n.busy, n.giveUp
	n.mu.Unlock()
	if busy != nil {
		defer time.AfterFunc(timeout, giveUp).Stop()
		<-busy
	}
}
