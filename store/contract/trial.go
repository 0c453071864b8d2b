package contract

import (
	"context"
	"fmt"
	"runtime"
	"sync"
)

// trial is a [T] outside of a test.
type trial struct {
	ctx      context.Context
	mu       sync.Mutex
	failures []string
}

// Try runs a case outside of a test, and returns its failures.
func Try(ctx context.Context, run func(T)) (failures []string) {
	t := &trial{ctx: ctx}
	var running sync.WaitGroup
	running.Go(func() {
		defer func() {
			if cause := recover(); cause != nil { // a case may rely on a result that it has just reported as wrong
				t.Error(cause)
			}
		}()
		run(t)
	})
	running.Wait()
	return t.failures
}

func (t *trial) Context() context.Context { return t.ctx }
func (*trial) Helper()                    {}
func (*trial) Logf(string, ...any)        {}

func (t *trial) Failed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.failures) > 0
}

func (t *trial) Error(args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failures = append(t.failures, fmt.Sprint(args...))
}

func (t *trial) Errorf(format string, args ...any) { t.Error(fmt.Sprintf(format, args...)) }

func (t *trial) Fatal(args ...any) {
	t.Error(args...)
	runtime.Goexit()
}

func (t *trial) Fatalf(format string, args ...any) { t.Fatal(fmt.Sprintf(format, args...)) }
