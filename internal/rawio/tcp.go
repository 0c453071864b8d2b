package rawio

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Conn returns a TCP connection with a raw Read and Write, and any other connection as it is. With the race detector it returns all as
// they are, because only package syscall tells the detector that a read follows the peer's write.
func Conn(c net.Conn) net.Conn {
	if tcp, is := c.(*net.TCPConn); is && !raceDetector {
		return newStream(tcp)
	}
	return c
}

// Listener applies [Conn] to the connections that it accepts.
type Listener struct{ net.Listener }

// Accept implements net.Listener.
func (l Listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return Conn(c), err
}

type stream struct {
	*net.TCPConn
	raw syscall.RawConn
}

func newStream(c *net.TCPConn) *stream {
	raw, _ := c.SyscallConn() // fails only for the zero value
	return &stream{c, raw}
}

func (s *stream) Read(b []byte) (int, error) {
	var n int
	var errno syscall.Errno
	err := s.raw.Read(func(fd uintptr) bool {
		n, errno = transfer(unix.SYS_READ, fd, b)
		return errno != unix.EAGAIN
	})
	if err == nil && errno == 0 && n == 0 && len(b) > 0 {
		return 0, io.EOF
	}
	return n, s.failure("read", err, errno)
}

func (s *stream) Write(b []byte) (int, error) {
	var written int
	var errno syscall.Errno
	err := s.raw.Write(func(fd uintptr) bool {
		for errno = 0; errno == 0 && written < len(b); {
			var n int
			n, errno = transfer(unix.SYS_WRITE, fd, b[written:])
			written += n
		}
		return errno != unix.EAGAIN
	})
	return written, s.failure("write", err, errno)
}

// failure returns the error that package net has for a failed wait in the poller or a failed system call, or nil.
func (s *stream) failure(op string, waiting error, errno syscall.Errno) error {
	if waiting == nil && errno == 0 {
		return nil
	}
	cause := waiting
	if raw, is := errors.AsType[*net.OpError](waiting); is {
		cause = raw.Err
	} else if waiting == nil {
		cause = os.NewSyscallError(op, errno)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: s.LocalAddr(), Addr: s.RemoteAddr(), Err: cause}
}

// transfer is one read or write.
func transfer(trap, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := unix.RawSyscall(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != unix.EINTR {
			return 0, errno
		}
	}
}
