package engine

import (
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// niceBoost is by how much the threads that tick come before the others (nice), where the system
// allows it: audio that waits is heard, and nothing else that a node does is.
const niceBoost = 15

// ownThread keeps the goroutine on a thread of its own, before others in line for a
// processor. It lasts as long as the goroutine, whose thread ends with it.
func ownThread() {
	runtime.LockOSThread()
	thread := unix.Gettid()
	if raw, err := unix.Getpriority(unix.PRIO_PROCESS, thread); err == nil { // 20 - nice
		raise(20-raw, func(nice int) error { return unix.Setpriority(unix.PRIO_PROCESS, thread, nice) })
	}
}

// raise sets the best nice value that the system allows, at most eager below the present one. Without the right to any, all
// threads are alike.
func raise(present int, set func(nice int) error) {
	for nice := max(present-niceBoost, -20); nice < present && set(nice) != nil; nice++ {
	}
}

// sleepInKernel sleeps without a timer of Go. The scheduler may use the processor meanwhile.
func sleepInKernel(d time.Duration) {
	left := unix.NsecToTimespec(int64(d))
	for unix.Nanosleep(&left, &left) == unix.EINTR {
	}
}

// keepProcessor sleeps without telling Go's scheduler. If the scheduler needs the processor, it interrupts the sleep by a signal.
func keepProcessor(d time.Duration) {
	if d <= 0 {
		return
	}
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // every kernel has this clock
	until := unix.NsecToTimespec(now.Nano() + int64(d))
	for interrupted(&until) {
	}
}

// interrupted sleeps until a time, or a signal. The scheduler can step in where a function begins, but not in the system call. So
// this one stays a function: else the garbage collector would wait for the whole sleep.
//
//go:noinline
func interrupted(until *unix.Timespec) bool {
	_, _, errno := unix.RawSyscall6(unix.SYS_CLOCK_NANOSLEEP, unix.CLOCK_MONOTONIC, unix.TIMER_ABSTIME, uintptr(unsafe.Pointer(until)), 0, 0, 0)
	return errno == unix.EINTR
}

// threadTime is the processor time that this thread has had. It does not count what others do.
func threadTime() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) != nil {
		return 0 // every kernel that runs this program has the clock
	}
	return time.Duration(t.Nano())
}
