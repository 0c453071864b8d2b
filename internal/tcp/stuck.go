package tcp

import (
	"errors"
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
	info, err := infoOf(c)
	return err == nil && info.Unacked > 0 && info.Retransmits > 0
}

// IsSilent reports whether a TCP connection is closed, or has unacknowledged data and has received nothing for a time that exceeds its
// round trip. It tells sooner than IsStuck, but one lost packet has the same effect.
func IsSilent(c net.Conn, d time.Duration) bool {
	info, err := infoOf(c)
	if err != nil {
		return errors.Is(err, net.ErrClosed)
	}
	silence, roundTrip := time.Duration(info.Last_ack_recv)*time.Millisecond, time.Duration(info.Rtt)*time.Microsecond
	return info.Unacked > 0 && d > roundTrip && silence+roundTrip+jiffy >= d // earlier data may have been acknowledged for a round trip
}

// jiffy is the coarsest resolution of the kernel's times.
const jiffy = 10 * time.Millisecond

func infoOf(c net.Conn) (info *unix.TCPInfo, err error) {
	if t, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = t.NetConn()
	}
	s, ok := c.(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return nil, err
	}
	closed := raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	return info, errors.Join(closed, err)
}
