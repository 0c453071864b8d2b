package tcp

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// smallSegment fills a datagram of 576 bytes, which RFC 1122 section 3.3.3 recommends for a path whose MTU is unknown.
const smallSegment = 536

// SmallSegments returns a dialer whose connections do not depend on path MTU discovery, in either direction. A path that drops large
// packets without ICMP (RFC 2923 section 2.1) still passes audio, and must not look like a partition. A simulated dialer is returned as it is.
func SmallSegments(d Dialer) Dialer {
	system, is := d.(*net.Dialer)
	if !is {
		return d
	}
	clamped := *system
	clamped.Control = func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_MAXSEG, smallSegment) // a sandbox may lack it, and most paths work without
		})
	}
	return &clamped
}
