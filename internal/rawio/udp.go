package rawio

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

// controlSize has room for a datagram's destination address.
const controlSize = 128

// UDP sends and receives the datagrams of a socket. It is safe for concurrent use.
type UDP struct {
	conn  *net.UDPConn
	raw   syscall.RawConn
	bound netip.Addr
}

// NewUDP is for an open socket, which the caller closes.
func NewUDP(conn *net.UDPConn) *UDP {
	raw, _ := conn.SyscallConn() // fails only for the zero value
	return &UDP{conn, raw, conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()}
}

// Datagram is a received datagram with its control messages. The next Receive overwrites both.
type Datagram struct {
	Data, Control []byte
	From          netip.AddrPort
	Awaited       bool // the socket was empty before it
}

// Receiver reads a socket without allocating. Use it from one goroutine.
type Receiver struct {
	raw           syscall.RawConn
	call          datagramCall
	read          func(fd uintptr) bool
	wait, waited  bool
	data, control []byte
	zones         map[uint32]string
}

// NewReceiver returns a receiver that truncates datagrams to size.
func (s *UDP) NewReceiver(size int) *Receiver {
	r := &Receiver{raw: s.raw, call: datagramCall{trap: unix.SYS_RECVMSG},
		data: make([]byte, size), control: make([]byte, controlSize), zones: map[uint32]string{}}
	r.read = func(fd uintptr) (done bool) {
		done = r.call.try(fd) || !r.wait
		r.waited = r.waited || !done
		return done
	}
	return r
}

// Receive returns the next datagram. If there is none and wait is false, it returns syscall.EAGAIN.
func (r *Receiver) Receive(wait bool) (Datagram, error) {
	r.wait, r.waited = wait, false
	r.call.prepare(r.data, r.control)
	if err := r.raw.Read(r.read); err != nil {
		return Datagram{}, err
	}
	if r.call.errno != 0 {
		return Datagram{}, r.call.errno
	}
	return Datagram{r.data[:r.call.n], r.control[:r.call.header.Controllen], r.call.sender(r.zones), r.waited}, nil
}

// datagramCall is a recvmsg or sendmsg.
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

// Send sends a datagram. control may be nil.
func (s *UDP) Send(to netip.AddrPort, data, control []byte) error {
	c, addr := sendCalls.Get().(*sendCall), to.Addr()
	defer sendCalls.Put(c)
	c.datagramCall = datagramCall{trap: unix.SYS_SENDMSG}
	switch {
	case s.bound.Is4() && addr.Is4():
		c.peer.Family, *c.ipv4() = unix.AF_INET, addr.As4()
	case s.bound.Is6() && addr.IsValid() && addr.Zone() == "":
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
