package garbage

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// timer is a POSIX timer that sends SIGURG to one thread: timer_create(2).
type timer struct {
	id     int32
	thread int
}

// sigevent is the kernel's struct of that name: sigevent(3type).
type sigevent struct {
	_                      uintptr
	signal, notify, thread int32
	_                      [64 - unsafe.Sizeof(uintptr(0)) - 3*4]byte
}

const sigevThreadID = 4

func newTimer(thread int) (timer, error) {
	t := timer{thread: thread}
	event := sigevent{signal: int32(unix.SIGURG), notify: sigevThreadID, thread: int32(thread)}
	_, _, errno := unix.RawSyscall(unix.SYS_TIMER_CREATE, unix.CLOCK_MONOTONIC,
		uintptr(unsafe.Pointer(&event)), uintptr(unsafe.Pointer(&t.id)))
	if errno != 0 {
		return timer{}, errno
	}
	return t, nil
}

// repeat starts the timer, or stops it if the interval is 0. That cannot fail for a timer that exists.
func (t timer) repeat(interval time.Duration) {
	each := unix.NsecToTimespec(int64(interval))
	spec := unix.ItimerSpec{Interval: each, Value: each}
	_, _, _ = unix.RawSyscall6(unix.SYS_TIMER_SETTIME, uintptr(t.id), 0, uintptr(unsafe.Pointer(&spec)), 0, 0, 0)
}

func (t timer) delete() { _, _, _ = unix.RawSyscall(unix.SYS_TIMER_DELETE, uintptr(t.id), 0, 0) }
