package crowd

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"unsafe"

	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"
)

// socket carries a call's audio. It bypasses Go's poller: the wheels poll it, because a wake-up per packet would cost more than the read.
type socket struct {
	descriptor
	users   atomic.Int32 // wheels that have it; the last one closes it
	batches *ipv4.PacketConn
	four    bool // it is one of IPv4

	// The destination, in the kernel's format.
	to     unix.RawSockaddrInet6 // or RawSockaddrInet4
	toSize uint32
}

// takeOver moves a socket from the Go runtime to a number of wheels.
func takeOver(conn *net.UDPConn, wheels int32) (*socket, error) {
	s := &socket{four: conn.LocalAddr().(*net.UDPAddr).IP.To4() != nil}
	s.users.Store(wheels)
	raw, err := conn.SyscallConn()
	if err == nil {
		var failed error
		if err = raw.Control(func(fd uintptr) {
			var own int
			own, failed = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
			s.descriptor = descriptor(own)
		}); err == nil {
			err = failed
		}
	}
	if err != nil {
		return nil, fmt.Errorf("take over a socket for audio: %w", err)
	}
	conn.Close()
	s.batches = ipv4.NewPacketConn(taken{conn, s.descriptor})
	return s, nil
}

// release is called by each wheel when it is done with the socket.
func (s *socket) release() {
	if s.users.Add(-1) == 0 {
		_ = unix.Close(int(s.descriptor)) // there is nothing to be written any more
	}
}

// read reads up to a batch of waiting packets.
func (s *socket) read(batch []ipv4.Message) (int, error) {
	return s.batches.ReadBatch(batch, unix.MSG_DONTWAIT)
}

// aim sets the destination.
func (s *socket) aim(to netip.AddrPort) {
	port := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, to.Port()))
	if s.four {
		*(*unix.RawSockaddrInet4)(unsafe.Pointer(&s.to)) = unix.RawSockaddrInet4{Family: unix.AF_INET, Port: port, Addr: to.Addr().Unmap().As4()}
		s.toSize = unix.SizeofSockaddrInet4
		return
	}
	s.to = unix.RawSockaddrInet6{Family: unix.AF_INET6, Port: port, Addr: to.Addr().As16()}
	s.toSize = unix.SizeofSockaddrInet6
}

// send sends a packet, and ignores errors.
func (s *socket) send(packet []byte) {
	_, _, _ = unix.RawSyscall6(unix.SYS_SENDTO, uintptr(s.descriptor), uintptr(unsafe.Pointer(unsafe.SliceData(packet))), uintptr(len(packet)),
		unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, uintptr(unsafe.Pointer(&s.to)), uintptr(s.toSize))
}

// taken wraps a descriptor as the connection that package ipv4 needs.
type taken struct {
	*net.UDPConn
	by descriptor
}

func (t taken) SyscallConn() (syscall.RawConn, error) { return t.by, nil }

// descriptor is a syscall.RawConn that never waits.
type descriptor int

func (d descriptor) Control(do func(fd uintptr)) error {
	do(uintptr(d))
	return nil
}

func (d descriptor) Read(do func(fd uintptr) bool) error {
	do(uintptr(d))
	return nil
}

func (d descriptor) Write(do func(fd uintptr) bool) error { return d.Read(do) }
