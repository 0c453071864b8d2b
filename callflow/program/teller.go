package program

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/contain"
)

// maxUntold news wait for a program. Further ones are dropped.
const maxUntold = 64

// teller tells news, by a goroutine that ends when there are none.
type teller struct {
	mu      sync.Mutex
	waiting []func(context.Context)
	busy    chan struct{} // closed when the goroutine ends; nil: there is none
	giveUp  context.CancelFunc
	over    bool
}

func (t *teller) add(tell func(context.Context)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over || len(t.waiting) == maxUntold {
		return
	}
	if t.waiting = append(t.waiting, tell); t.busy != nil {
		return
	}
	ctx, giveUp := context.WithCancel(context.Background())
	t.busy, t.giveUp = make(chan struct{}), giveUp
	go func() {
		defer giveUp()
		for next := t.next(); next != nil; next = t.next() {
			_ = contain.Do("program", nil, func() error { next(ctx); return nil })
		}
	}()
}

func (t *teller) next() func(context.Context) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.waiting) == 0 {
		close(t.busy)
		t.busy = nil
		return nil
	}
	next := t.waiting[0]
	t.waiting = t.waiting[1:]
	return next
}

// flush gives what waits a moment to be told, as before another program is asked.
func (t *teller) flush() { t.await(hookTime / 10) }

// finish tells what waits, and takes nothing more.
func (t *teller) finish() {
	t.mu.Lock()
	t.over = true
	t.mu.Unlock()
	t.await(hookTime)
}

// await waits for the goroutine. After a time, that gives up what is left.
func (t *teller) await(patience time.Duration) {
	t.mu.Lock()
	busy, giveUp := t.busy, t.giveUp
	t.mu.Unlock()
	if busy != nil {
		defer time.AfterFunc(patience, giveUp).Stop()
		<-busy
	}
}
