package engine

import (
	"context"
	"runtime"
	"time"
)

// Go's scheduler knows no priorities. A timer that is due waits until its processor is free, which another goroutine may keep for
// 10 ms. So on a busy node a worker has its timer ring early, and sleeps the rest of the time without giving its processor back.
// Then only the kernel has to wake it, and the kernel knows its priority. On a quiet node the timer alone will do.
const (
	// tardy is how late a timer must ring to show that the node is busy. Any may take a millisecond.
	tardy = 2 * time.Millisecond
	// lead is how early it rings from then on.
	lead = 8 * time.Millisecond
	// waryTime is for how long.
	waryTime = 10 * time.Second
)

// alarm is what a worker waits for its ticks by.
type alarm struct {
	now   func() time.Duration
	keep  func(time.Duration) // sleeps, and keeps the processor; nil: there are too few for that
	timer *time.Timer
	wary  time.Duration // until when it rings early
}

// wait returns at a time; false: ctx is done.
func (a *alarm) wait(ctx context.Context, due time.Duration) bool {
	if a.keep != nil && due < a.wary {
		if !a.ring(ctx, due-lead) {
			return false
		}
		a.keep(due - a.now())
	}
	return a.ring(ctx, due)
}

// ring waits by the timer.
func (a *alarm) ring(ctx context.Context, at time.Duration) bool {
	left := at - a.now()
	if left <= 0 {
		return ctx.Err() == nil
	}
	a.timer.Reset(left)
	select {
	case <-ctx.Done():
		return false
	case <-a.timer.C:
	}
	if a.now()-at > tardy {
		a.wary = at + waryTime
	}
	return true
}

// TakeProcessors lets the workers keep processors of Go's scheduler while they wait. It raises GOMAXPROCS by enough for them and for the
// garbage collector. So it is for the only engine of a program, before Run.
func (e *Engine) TakeProcessors() {
	runtime.GOMAXPROCS(2*len(e.workers) + 2)
	e.keep = keepProcessor
}
