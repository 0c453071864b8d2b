package bounded

import (
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Work is an amount of allocated memory and processor time.
type Work struct {
	Bytes uint64
	Time  time.Duration
}

// Check runs f, and fails the test if it took more than limit. Leave a slow machine and the race
// detector a factor of ten or more in the time: the bound is for runaway work.
func Check(t testing.TB, limit Work, f func()) {
	t.Helper()
	if used := Measure(f); used.Bytes > limit.Bytes || used.Time > limit.Time {
		t.Fatalf("allocated %d KiB in %v of processor time; the bound is %d KiB and %v", used.Bytes>>10, used.Time, limit.Bytes>>10, limit.Time)
	}
}

// Measure runs f and returns the work that it took.
func Measure(f func()) Work {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before := soFar()
	f()
	after := soFar()
	return Work{after.Bytes - before.Bytes, after.Time - before.Time}
}

func soFar() Work {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) // Linux always has this clock
	return Work{memory.TotalAlloc, time.Duration(used.Nano())}
}
