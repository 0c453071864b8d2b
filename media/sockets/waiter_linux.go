package sockets

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// waiter waits for datagrams at a socket outside the Go poller, which would wake a thread for each of them, even while nobody waits.
// The poller watches a one-shot epoll instance in its place.
type waiter struct {
	*os.File
	raw   syscall.RawConn
	ready func(epoll uintptr) bool
}

func newWaiter(s *socket) (*waiter, error) {
	epoll, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, err
	}
	once := &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLONESHOT}
	err = errors.Join(unix.SetNonblock(epoll, true), unix.EpollCtl(epoll, unix.EPOLL_CTL_ADD, s.fd, once))
	w := &waiter{File: os.NewFile(uintptr(epoll), "epoll"), ready: func(uintptr) bool {
		var fired [1]unix.EpollEvent
		_ = unix.EpollCtl(epoll, unix.EPOLL_CTL_MOD, s.fd, once) // cannot fail for a socket that was added
		n, _ := unix.EpollWait(epoll, fired[:], 0)
		return n != 0
	}}
	if err == nil {
		w.raw, err = w.SyscallConn()
	}
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	return w, nil
}

// wait returns when the socket is readable, or fails when the waiter is closed.
func (w *waiter) wait() error { return w.raw.Read(w.ready) }
