package signaling

import (
	"encoding/binary"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// datagramCall is a recvmsg or sendmsg that Go's scheduler is not told of, which is safe because the socket does not block. Those of
// package net wake the runtime's monitor thread whenever the node was idle, and that costs a seventh of a REGISTER.
type datagramCall struct {
	trap   uintptr
	header unix.Msghdr
	data   unix.Iovec
	peer   unix.RawSockaddrInet6 // also has room for IPv4
	n      uintptr
	errno  syscall.Errno
}

func (c *datagramCall) prepare(data, control []byte) {
	c.data.Base = unsafe.SliceData(data)
	c.data.SetLen(len(data))
	c.header = unix.Msghdr{
		Name: (*byte)(unsafe.Pointer(&c.peer)), Namelen: unix.SizeofSockaddrInet6, Iov: &c.data, Iovlen: 1, Control: unsafe.SliceData(control),
	}
	c.header.SetControllen(len(control))
}

// try is for a syscall.RawConn.
func (c *datagramCall) try(fd uintptr) (done bool) {
	c.n, _, c.errno = unix.RawSyscall(c.trap, fd, uintptr(unsafe.Pointer(&c.header)), 0)
	return c.errno != unix.EAGAIN
}

func (c *datagramCall) port() []byte { return (*[2]byte)(unsafe.Pointer(&c.peer.Port))[:] }

func (c *datagramCall) ipv4() *[4]byte {
	return &(*unix.RawSockaddrInet4)(unsafe.Pointer(&c.peer)).Addr
}

// sender remembers the names of interfaces in zones.
func (c *datagramCall) sender(zones map[uint32]string) netip.AddrPort {
	port, scope := binary.BigEndian.Uint16(c.port()), c.peer.Scope_id
	if c.peer.Family == unix.AF_INET {
		return netip.AddrPortFrom(netip.AddrFrom4(*c.ipv4()), port)
	}
	if scope != 0 && zones[scope] == "" {
		if link, err := net.InterfaceByIndex(int(scope)); err == nil {
			zones[scope] = link.Name
		}
	}
	return netip.AddrPortFrom(netip.AddrFrom16(c.peer.Addr).WithZone(zones[scope]).Unmap(), port)
}

// sendCall is a reusable datagramCall with its method value, each of which would be allocated for every message.
type sendCall struct {
	datagramCall
	write func(fd uintptr) bool
}

var sendCalls = sync.Pool{New: func() any {
	c := &sendCall{}
	c.write = c.try
	return c
}}

func (s *udpSocket) sendTo(to netip.AddrPort, data, control []byte) error {
	c, addr := sendCalls.Get().(*sendCall), to.Addr()
	defer sendCalls.Put(c)
	c.datagramCall = datagramCall{trap: unix.SYS_SENDMSG}
	switch bound := s.bound.Addr(); {
	case bound.Is4() && addr.Is4():
		c.peer.Family, *c.ipv4() = unix.AF_INET, addr.As4()
	case bound.Is6() && addr.IsValid() && addr.Zone() == "":
		c.peer.Family, c.peer.Addr = unix.AF_INET6, addr.As16()
	default: // package net resolves the zone, or explains the error
		_, _, err := s.conn.WriteMsgUDPAddrPort(data, control, to)
		return err
	}
	binary.BigEndian.PutUint16(c.port(), to.Port())
	c.prepare(data, control)
	if err := s.raw.Write(c.write); err != nil || c.errno == 0 {
		return err
	}
	return &net.OpError{Op: "write", Net: "udp", Addr: net.UDPAddrFromAddrPort(to), Err: os.NewSyscallError("sendmsg", c.errno)}
}
