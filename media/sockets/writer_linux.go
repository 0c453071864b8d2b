package sockets

import (
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/media/uring"
)

// MaxSent is the largest datagram that a Writer takes: header, payload, and the tag of SRTP.
const MaxSent = 12 + 1024 + 16

// Writer batches one goroutine's datagrams, for any endpoints, and sends them when it is full and on Flush. A nil Writer sends each
// datagram at once.
type Writer struct {
	method  Method
	ring    ring // nil if unavailable
	waiting []outgoing
	headers [together]messageHeader
}

// ring sends from many sockets at once: a uring.Ring.
type ring interface {
	Send(id uint32, fd int, data []byte, to *unix.RawSockaddrInet6, toLength uint32) bool
	Submit() (n int, failures []uring.Failure, err error)
	Close() error
}

// outgoing is a queued datagram.
type outgoing struct {
	from *Endpoint // nil once sent
	fd   int
	to   address
	part unix.Iovec
	data [MaxSent]byte
}

// NewWriter returns a Writer, which the caller must close. Without io_uring it falls back to sendmmsg.
func NewWriter(m Method) *Writer {
	if m == OneByOne {
		return nil
	}
	w := &Writer{method: m, waiting: make([]outgoing, 0, together)}
	if probeRing() == nil {
		if ring, err := uring.New(together); err == nil {
			w.ring = ring
		}
	}
	return w
}

// Send queues a datagram for the RTP port. [Endpoint.Unsent] reports later failures.
func (w *Writer) Send(from *Endpoint, b []byte, to netip.AddrPort) error {
	if w == nil {
		return from.Send(b, to)
	}
	if len(w.waiting) == together {
		w.Flush()
	}
	more := w.waiting[:len(w.waiting)+1]
	o, s := &more[len(w.waiting)], from.pair.rtp
	if err := o.to.set(to, s.local.Addr()); err != nil {
		return err
	}
	from.users.Add(1)
	o.from, o.fd, o.part.Base = from, s.fd, &o.data[0]
	o.part.SetLen(copy(o.data[:], b))
	w.waiting = more
	return nil
}

// Flush sends the queued datagrams.
func (w *Writer) Flush() {
	if w == nil || len(w.waiting) == 0 {
		return
	}
	if w.ring != nil && (w.method == Ring || w.scattered()) {
		w.submit()
	}
	for i := range w.waiting {
		if w.waiting[i].from != nil {
			w.sendAllOf(w.waiting[i].fd, w.waiting[i:])
		}
	}
	w.waiting = w.waiting[:0]
}

// scattered reports whether the queue spans many sockets, each of which would need a sendmmsg call.
func (w *Writer) scattered() bool {
	var seen [256]bool
	sockets := 0
	for i := range w.waiting {
		if at := &seen[uint8(w.waiting[i].fd)]; !*at {
			*at = true
			sockets++
		}
	}
	return sockets > together/4
}

// submit sends through the ring. Datagrams that it does not take stay queued.
func (w *Writer) submit() {
	for i := range w.waiting {
		o := &w.waiting[i]
		w.ring.Send(uint32(i), o.fd, o.data[:o.part.Len], &o.to.raw, o.to.length)
	}
	n, failures, _ := w.ring.Submit()
	for _, f := range failures {
		w.waiting[f.ID].failed()
	}
	for i := range n {
		w.waiting[i].done()
	}
}

// sendAllOf sends the datagrams of one socket, in their order.
func (w *Writer) sendAllOf(fd int, waiting []outgoing) {
	list := make([]*outgoing, 0, together)
	for i := range waiting {
		if o := &waiting[i]; o.fd == fd {
			w.headers[len(list)].header = unix.Msghdr{Name: (*byte)(unsafe.Pointer(&o.to.raw)), Namelen: o.to.length, Iov: &o.part, Iovlen: 1}
			list = append(list, o)
		}
	}
	for at := 0; at < len(list); {
		n, errno := sendMessages(fd, w.headers[at:len(list)])
		if errno != 0 {
			list[at].failed()
			n = 1
		}
		at += n
	}
	for _, o := range list {
		o.done()
	}
}

func (o *outgoing) failed() {
	o.from.unsentPackets.Add(1)
	o.from.unsentOctets.Add(uint32(o.part.Len))
}

func (o *outgoing) done() {
	o.from.unref()
	o.from = nil
}

// Close flushes, and closes the ring.
func (w *Writer) Close() error {
	w.Flush()
	if w == nil || w.ring == nil {
		return nil
	}
	ring := w.ring
	w.ring = nil
	return ring.Close()
}
