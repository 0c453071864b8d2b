package engine

import (
	"context"
	"runtime"
	"time"

	"github.com/conclave-voice/conclave/internal/procs"
)

// Go's scheduler knows no priorities. A timer wakes a worker by way of other threads, each of which may wait long for a CPU. So on
// a busy node a worker sleeps in the kernel, which knows its priority. It wakes early, takes an idle processor of Go's scheduler,
// and sleeps the rest of the time without giving that back. On a quiet node the timer will do, and costs less.
const (
	// lateWakeUp is how late a worker must wake to show that the node is busy. Any may take a millisecond.
	lateWakeUp = 2 * time.Millisecond
	// lead is how early it wakes from then on.
	lead = 8 * time.Millisecond
	// earlyWakeTime is how long it keeps waking early.
	earlyWakeTime = 10 * time.Second
	// spare is how many extra processors there are, so that a worker finds an idle one during a burst of other work.
	spare = 10
)

// alarm wakes a worker for its ticks.
type alarm struct {
	now        func() time.Duration
	sleep      func(time.Duration) // sleeps in the kernel
	keep       func(time.Duration) // sleeps without releasing the processor; nil if there are too few processors
	timer      *time.Timer
	earlyUntil time.Duration // until when it wakes early
}

// wait blocks until due. It returns false if ctx is done.
func (a *alarm) wait(ctx context.Context, due time.Duration) bool {
	procs.Need()
	if a.keep != nil && due < a.earlyUntil {
		if left := due - lead - a.now(); left > 0 {
			a.sleep(left)
			a.woke(due - lead)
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
	a.woke(at)
	return true
}

// woke notes whether a sleep that should have ended at a time shows a busy node.
func (a *alarm) woke(at time.Duration) {
	if a.now()-at > lateWakeUp {
		a.earlyUntil = at + earlyWakeTime
	}
}

// TakeProcessors lets the workers keep processors of Go's scheduler while they wait. It raises GOMAXPROCS,
// so it is for the only engine of a program, before Run.
func (e *Engine) TakeProcessors() {
	runtime.GOMAXPROCS(processors(len(e.workers), runtime.NumCPU()))
	e.keep = keepProcessor
}

// processors is GOMAXPROCS for so many workers on a machine with so many CPUs: enough for the workers and the garbage collector,
// and spare ones where they do no harm. The collector runs a thread on each. Those would crowd out the worker of a single CPU, and
// would use up a container's CPU limit early in its period, which stops all threads.
func processors(workers, cpus int) int {
	needed := 2*workers + 2
	if cpus == 1 || workers < cpus {
		return needed
	}
	return needed + spare
}
