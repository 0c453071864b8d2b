package tcp

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// StuckAfter is how long to wait for a response before calling IsStuck, and the interval between such checks. Within a continent, Linux has
// transmitted the data three times by then. On a path with a longer round trip it waits longer too, so IsStuck detects the failure
// later.
const StuckAfter = 700 * time.Millisecond

// IsStuck reports whether a TCP connection is retransmitting unacknowledged data. c may be a TLS connection. It returns false for
// other kinds of connections, and for closed ones.
func IsStuck(c net.Conn) bool {
	if t, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = t.NetConn()
	}
	s, ok := c.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return false
	}
	repeats := false
	err = raw.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		repeats = err == nil && info.Unacked > 0 && info.Retransmits > 0
	})
	return err == nil && repeats
}
