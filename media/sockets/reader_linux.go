package sockets

import (
	"net/netip"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/media/warm"
)

const (
	// together is how many datagrams one system call moves. With more, a datagram is hardly cheaper, and the first wait longer.
	together = 64
	// maxDatagram is the largest that is read whole. It is no power of two: all buffers would begin in the same few lines of the cache.
	maxDatagram = 2048 + 64
)

// Reader receives datagrams for any endpoints. One goroutine uses it.
type Reader struct {
	// Stalled makes reads drain sockets completely, after a stall of the node.
	Stalled bool
	// Trail records which endpoints are read. NewReader creates it.
	Trail *warm.Trail

	round   uint64
	taken   taken
	used    int // headers that the kernel has written to
	headers [together]messageHeader
	parts   [together]unix.Iovec
	from    [together]address
	control [together]timestamp
	data    [together][maxDatagram]byte
}

// messageHeader is struct mmsghdr of recvmmsg(2) and sendmmsg(2).
type messageHeader struct {
	header unix.Msghdr
	length uint32
}

// timestamp is the control message of SO_TIMESTAMPNS.
type timestamp struct {
	header unix.Cmsghdr
	at     unix.Timespec
}

// NewReader returns a new Reader.
func NewReader() *Reader {
	r := &Reader{used: together, Trail: new(warm.Trail)}
	for i := range r.headers {
		r.parts[i].Base = &r.data[i][0]
		r.parts[i].SetLen(maxDatagram)
		h := &r.headers[i].header
		h.Iov = &r.parts[i]
		h.SetIovlen(1)
		h.Name = (*byte)(unsafe.Pointer(&r.from[i].raw))
		h.Control = (*byte)(unsafe.Pointer(&r.control[i]))
	}
	r.NextRound()
	return r
}

// rounds numbers the rounds of all readers.
var rounds atomic.Uint64

// NextRound makes newly arrived datagrams visible. A socket is drained once per round.
func (r *Reader) NextRound() { r.round = rounds.Add(1) }

// receive reads a batch from a socket, and returns the number of datagrams.
func (r *Reader) receive(s *socket) int {
	for i := range r.used {
		h := &r.headers[i].header
		h.Namelen = unix.SizeofSockaddrInet6
		h.SetControllen(int(unsafe.Sizeof(timestamp{})))
	}
	n, _, errno := unix.RawSyscall6(unix.SYS_RECVMMSG, uintptr(s.fd), uintptr(unsafe.Pointer(&r.headers[0])), together, unix.MSG_DONTWAIT, 0, 0)
	r.used = int(n)
	if errno != 0 { // nothing is there
		r.used = 0
	}
	return r.used
}

// datagram returns one datagram of the last batch, and its source.
func (r *Reader) datagram(i int) ([]byte, netip.AddrPort) {
	return r.data[i][:r.headers[i].length], r.from[i].addrPort()
}

// arrival is when the kernel got it, if the socket notes that; else now.
func (r *Reader) arrival(i int) time.Time {
	c := &r.control[i]
	if r.headers[i].header.Controllen == 0 || c.header.Level != unix.SOL_SOCKET || c.header.Type != unix.SCM_TIMESTAMPNS {
		return time.Now()
	}
	return time.Unix(c.at.Unix())
}
