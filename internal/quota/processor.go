package quota

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// grace is for how long of its share an owner may be in debt without waiting, so that occasional work never waits.
	grace = 2 * time.Second
	// maxPause bounds the wait after one long job, such as a large import.
	maxPause = 5 * time.Second
	// spacing is how long an owner's job has to itself before another one begins beside it. So jobs run side by side
	// when they wait, as for a distant database, and a burst of short ones does not fill all processors.
	spacing = 2 * time.Millisecond
)

// ProcessorShare returns the part of the node's processors that one owner may use in the long run, such as 0.1.
// While it returns 0, and if it is nil, there is no limit.
type ProcessorShare func() float64

func (s ProcessorShare) now() float64 {
	if s == nil {
		return 0
	}
	return s()
}

// Twice is a share of double the size.
func (s ProcessorShare) Twice() ProcessorShare { return func() float64 { return 2 * s.now() } }

// measure begins to count the processor time of this goroutine, which must call stop. That returns for how long the share
// has to pay for it. Only a thread has such a clock, so the goroutine keeps its thread until then.
// Time spent waiting, as for a distant database, does not count.
func (s ProcessorShare) measure() (stop func() time.Duration) {
	processors := s.now() * float64(runtime.NumCPU())
	if processors == 0 {
		return func() time.Duration { return 0 }
	}
	runtime.LockOSThread()
	began := threadTime()
	return func() time.Duration {
		defer runtime.UnlockOSThread()
		return time.Duration(float64(threadTime()-began) / processors)
	}
}

// processorAccount has an owner's debt of processor time, which its share pays off. The zero value has none.
type processorAccount struct {
	paid  time.Time // when the debt is paid off
	began time.Time // the last job
}

func (a *processorAccount) charge(cost time.Duration, now time.Time) {
	a.paid = now.Add(min(a.debt(now)+cost, grace+maxPause))
}

// debt is how long it takes until all is paid off.
func (a *processorAccount) debt(now time.Time) time.Duration { return max(a.paid.Sub(now), 0) }

// pause is how long the owner's next job has to wait, if so many of its jobs are running.
func (a *processorAccount) pause(running int, now time.Time) time.Duration {
	pause := max(a.debt(now)-grace, 0)
	if running > 0 {
		pause = max(pause, a.began.Add(spacing).Sub(now))
	}
	return pause
}

func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // Linux always has this clock
	return time.Duration(t.Nano())
}
