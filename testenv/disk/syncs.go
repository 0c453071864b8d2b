package disk

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// syncs intercepts the fsyncs of processes by seccomp user notification (man 2 seccomp_unotify).
type syncs struct {
	slow atomic.Int64 // nanoseconds
	fail atomic.Bool
}

// start starts a process whose fsyncs are intercepted. It inherits the filter from the starting thread, which cannot remove it, and so
// does no other work. That thread outlives the process, which the kernel would otherwise kill.
func (s *syncs) start(start func() error, ended <-chan struct{}) error {
	started := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // and never unlocked: the thread ends with this goroutine
		questions, err := askForSyncs()
		if err != nil {
			started <- err
			return
		}
		answered := make(chan struct{})
		go func() {
			defer close(answered)
			s.answer(questions, ended)
		}()
		defer func() {
			questions.Close()
			<-answered
		}()
		if err = start(); err != nil {
			started <- err
			return
		}
		started <- nil
		<-ended
	}()
	return <-started
}

// askForSyncs installs the fsync filter for this thread and its children.
func askForSyncs() (*os.File, error) {
	const load, equal, end = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, unix.BPF_RET | unix.BPF_K
	filter := []unix.SockFilter{
		{Code: load, K: 0}, // the number of the system call, first in struct seccomp_data
		{Code: equal, K: unix.SYS_FSYNC, Jt: 2},
		{Code: equal, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: end, K: unix.SECCOMP_RET_ALLOW},
		{Code: end, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER|unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, fmt.Errorf("be asked about its fsyncs (seccomp): %w", errno)
	}
	if err := unix.SetNonblock(int(fd), true); err != nil { // a Close wakes a reader
		return nil, errors.Join(err, unix.Close(int(fd)))
	}
	return os.NewFile(fd, "seccomp"), nil
}

// notification and reply are struct seccomp_notif and struct seccomp_notif_resp.
type notification struct {
	id         uint64
	pid, flags uint32
	data       [64]byte
}

type reply struct {
	id    uint64
	value int64
	errno int32
	flags uint32
}

// answer handles notifications until the file is closed.
func (s *syncs) answer(questions *os.File, ended <-chan struct{}) {
	raw, err := questions.SyscallConn()
	if err != nil {
		return // it is closed already
	}
	for {
		var q notification
		asked := false
		err := raw.Read(func(fd uintptr) bool {
			poll := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
			if n, _ := unix.Poll(poll, 0); n == 0 || poll[0].Revents&unix.POLLIN == 0 {
				return false // to receive would wait, and no Close would wake it
			}
			_, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&q)))
			asked = errno == 0 // otherwise the process has died
			return true
		})
		if err != nil {
			return
		}
		if asked {
			s.wait(ended)
			s.reply(raw, q.id)
		}
	}
}

// wait simulates the latency of a slow disk.
func (s *syncs) wait(ended <-chan struct{}) {
	slow := time.Duration(s.slow.Load())
	if slow == 0 {
		return
	}
	timer := time.NewTimer(slow)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ended:
	}
}

// reply has the kernel do an fsync, or return an error in its place.
func (s *syncs) reply(raw syscall.RawConn, id uint64) {
	r := reply{id: id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	if s.fail.Load() {
		r = reply{id: id, errno: -int32(unix.EIO)}
	}
	_ = raw.Control(func(fd uintptr) { // the process may have died
		_, _, _ = unix.Syscall(unix.SYS_IOCTL, fd, unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r)))
	})
}
