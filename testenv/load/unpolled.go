package load

import (
	"errors"
	"net"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// unpolled is a socket that the Go poller does not watch. On loopback the sender of a packet pays for waking its receiver, so the
// poller would add a tenth to the processor time of the node. Read it with MSG_DONTWAIT.
type unpolled struct {
	*net.UDPConn // closed: it is here for its address, and for package ipv4 to see UDP
	file         *os.File
}

// unpoll takes the socket of conn, and closes conn.
func unpoll(conn *net.UDPConn) (*unpolled, error) {
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	var fd int
	failed := raw.Control(func(polled uintptr) { fd, err = unix.FcntlInt(polled, unix.F_DUPFD_CLOEXEC, 0) })
	if err = errors.Join(failed, err); err != nil {
		return nil, err
	}
	if err := unix.SetNonblock(fd, false); err != nil { // else NewFile gives it to the poller again
		return nil, errors.Join(err, unix.Close(fd))
	}
	return &unpolled{conn, os.NewFile(uintptr(fd), "UDP socket")}, nil
}

func (u *unpolled) SyscallConn() (syscall.RawConn, error) { return u.file.SyscallConn() }

func (u *unpolled) Close() error { return u.file.Close() }
