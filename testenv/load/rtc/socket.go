package rtc

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/pion/stun/v4"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/arrival"
)

// socket is a non-blocking UDP socket over IPv4.
type socket struct {
	fd            int
	local, remote netip.AddrPort
	data          [2048]byte
	control       [arrival.Control]byte
}

func openSocket(host netip.Addr) (*socket, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open a UDP socket: %w", err)
	}
	err = errors.Join(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1),
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF, 2<<20), unix.Bind(fd, &unix.SockaddrInet4{Addr: host.As4()}))
	bound, unnamed := unix.Getsockname(fd)
	if err = errors.Join(err, unnamed); err != nil {
		unix.Close(fd)
		return nil, fmt.Errorf("open a UDP socket at %s: %w", host, err)
	}
	return &socket{fd: fd, local: netip.AddrPortFrom(host, uint16(bound.(*unix.SockaddrInet4).Port))}, nil
}

// connect selects the peer, at the socket's own address.
func (s *socket) connect(port int) error {
	s.remote = netip.AddrPortFrom(s.local.Addr(), uint16(port))
	return unix.Connect(s.fd, &unix.SockaddrInet4{Addr: s.local.Addr().As4(), Port: port})
}

// send ignores errors: they show as loss.
func (s *socket) send(b []byte) { _, _ = unix.Write(s.fd, b) }

// receive returns nil if nothing has arrived.
func (s *socket) receive() ([]byte, time.Time) {
	n, control, _, _, err := unix.Recvmsg(s.fd, s.data[:], s.control[:], 0)
	if err != nil || n == 0 {
		return nil, time.Time{}
	}
	return s.data[:n], arrival.Time(s.control[:control])
}

// await returns nil if nothing arrives in time.
func (s *socket) await(timeout time.Duration) []byte {
	_, _ = unix.Poll([]unix.PollFd{{Fd: int32(s.fd), Events: unix.POLLIN}}, int(timeout.Milliseconds()))
	b, _ := s.receive()
	return b
}

func (s *socket) close() { unix.Close(s.fd) }

// The first byte of a datagram tells its protocol (RFC 7983).
func isDTLS(first byte) bool { return first >= 20 && first < 64 }
func isSRTP(first byte) bool { return first>>6 == 2 }

// dtlsSocket lends a socket to pion for the handshake. It keeps SRTP that arrives meanwhile, which may be a key frame.
type dtlsSocket struct {
	mu     sync.RWMutex
	socket *socket // nil once it is closed
	stun   func([]byte)
	early  [][]byte
}

const maxEarly = 256

func (d *dtlsSocket) ReadFrom(b []byte) (n int, _ net.Addr, err error) {
	for n == 0 && err == nil {
		n, err = d.read(b)
	}
	return n, d.LocalAddr(), err
}

func (d *dtlsSocket) read(b []byte) (int, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if d.socket == nil {
		return 0, net.ErrClosed
	}
	switch datagram := d.socket.await(2 * time.Millisecond); {
	case datagram == nil:
	case stun.IsMessage(datagram):
		d.stun(datagram)
	case isDTLS(datagram[0]):
		return copy(b, datagram), nil
	case isSRTP(datagram[0]) && len(d.early) < maxEarly:
		d.early = append(d.early, bytes.Clone(datagram))
	}
	return 0, nil
}

func (d *dtlsSocket) WriteTo(b []byte, _ net.Addr) (int, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if d.socket != nil {
		d.socket.send(b)
	}
	return len(b), nil
}

func (d *dtlsSocket) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.socket = nil
	return nil
}

func (*dtlsSocket) LocalAddr() net.Addr              { return &net.UDPAddr{} }
func (*dtlsSocket) SetDeadline(time.Time) error      { return nil }
func (*dtlsSocket) SetReadDeadline(time.Time) error  { return nil }
func (*dtlsSocket) SetWriteDeadline(time.Time) error { return nil }
