package sockets

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"
)

// expeditedForwarding marks voice for routers that give it precedence (RFC
// 3246, RFC 4594): DSCP 46 in the upper six bits of the traffic class.
const expeditedForwarding = 46 << 2

// socket is a bound, non-blocking UDP socket outside the Go poller. The poller
// would wake a thread for each packet; here the owner looks once per tick. The
// system calls are raw: they never block, so the scheduler need not be told.
type socket struct {
	fd      int
	local   netip.AddrPort
	drained uint64 // the round in which it was last emptied, under the lock of its pair
}

func openSocket(addr netip.AddrPort) (*socket, error) {
	family := unix.AF_INET
	if addr.Addr().Is6() {
		family = unix.AF_INET6
	}
	fd, err := unix.Socket(family, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open a UDP socket: %w", err)
	}
	// DSCP marking is best effort.
	if family == unix.AF_INET {
		_ = unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_TOS, expeditedForwarding)
		// Our packets fit any path, so they are never fragmented. Then the kernel need not number them (RFC 6864 section 4.1).
		_ = unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_MTU_DISCOVER, unix.IP_PMTUDISC_DO)
	} else {
		_ = unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_TCLASS, expeditedForwarding)
	}
	if err := unix.Bind(fd, sockaddr(addr)); err != nil {
		unix.Close(fd)
		return nil, fmt.Errorf("bind UDP %s: %w", addr, err)
	}
	if addr.Port() == 0 {
		bound, _ := unix.Getsockname(fd)
		if a, ok := bound.(*unix.SockaddrInet4); ok {
			addr = netip.AddrPortFrom(addr.Addr(), uint16(a.Port))
		}
	}
	return &socket{fd: fd, local: addr}, nil
}

// Buffer is the size that a shared socket requests in each direction. Linux grants twice that, but without CAP_NET_ADMIN at most twice
// net.core.rmem_max and wmem_max.
const Buffer = 4 << 20

// enlarge makes room for the packets of many calls, and returns the size of the smaller buffer.
func (s *socket) enlarge() int {
	grow := func(forced, option int) int {
		if unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, forced, Buffer) != nil {
			_ = unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, option, Buffer) // the actual size is read below
		}
		size, _ := unix.GetsockoptInt(s.fd, unix.SOL_SOCKET, option)
		return size
	}
	return min(grow(unix.SO_RCVBUFFORCE, unix.SO_RCVBUF), grow(unix.SO_SNDBUFFORCE, unix.SO_SNDBUF))
}

// noteArrival has the kernel note when each datagram arrives.
func (s *socket) noteArrival() {
	_ = unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1) // without it, times are only as precise as the polling
}

func sockaddr(a netip.AddrPort) unix.Sockaddr {
	if a.Addr().Is4() {
		return &unix.SockaddrInet4{Port: int(a.Port()), Addr: a.Addr().As4()}
	}
	return &unix.SockaddrInet6{Port: int(a.Port()), Addr: a.Addr().As16()}
}

// send sends one datagram. If the kernel cannot take it, it is lost, which shows in the peer's receiver reports.
func (s *socket) send(b []byte, to netip.AddrPort) error {
	var a address
	if err := a.set(to, s.local.Addr()); err != nil {
		return err
	}
	_, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, uintptr(s.fd),
		uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL,
		uintptr(unsafe.Pointer(&a.raw)), uintptr(a.length))
	if errno != 0 {
		return errno
	}
	return nil
}

// address is a socket address in the kernel's format.
type address struct {
	raw    unix.RawSockaddrInet6 // or that of IPv4
	length uint32
}

func (a *address) inet4() *unix.RawSockaddrInet4 {
	return (*unix.RawSockaddrInet4)(unsafe.Pointer(&a.raw))
}

func (a *address) addrPort() netip.AddrPort {
	if a.raw.Family == unix.AF_INET {
		return netip.AddrPortFrom(netip.AddrFrom4(a.inet4().Addr), networkOrder(a.raw.Port))
	}
	return netip.AddrPortFrom(netip.AddrFrom16(a.raw.Addr).Unmap(), networkOrder(a.raw.Port))
}

var errUnreachable = errors.New("the socket cannot reach an address of this family")

// set writes where a socket at a local address is to send.
func (a *address) set(to netip.AddrPort, local netip.Addr) error {
	switch addr := to.Addr().Unmap(); {
	case local.Is4() && addr.Is4():
		*a.inet4() = unix.RawSockaddrInet4{Family: unix.AF_INET, Port: networkOrder(to.Port()), Addr: addr.As4()}
		a.length = unix.SizeofSockaddrInet4
	case local.Is6() && (addr.Is6() || addr.Is4() && local.IsUnspecified()): // which takes both, IPv4 as ::ffff:a.b.c.d
		a.raw = unix.RawSockaddrInet6{Family: unix.AF_INET6, Port: networkOrder(to.Port()), Addr: addr.As16()}
		a.length = unix.SizeofSockaddrInet6
	default:
		return errUnreachable
	}
	return nil
}

// networkOrder swaps between a port as a number and as the kernel keeps it.
func networkOrder(port uint16) uint16 {
	var b [2]byte
	binary.BigEndian.PutUint16(b[:], port)
	return binary.NativeEndian.Uint16(b[:])
}

func (s *socket) close() { unix.Close(s.fd) }
