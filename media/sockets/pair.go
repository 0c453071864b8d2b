package sockets

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/warm"
)

const (
	// maxRoom limits the calls per pair while other pairs are available. With more, packets get no cheaper, and workers contend.
	maxRoom = 256
	// bufferPerCall is how much of a socket's buffer a call needs: for four packets, which the kernel may count as 2 KiB each.
	bufferPerCall = 8 << 10
	// unknownStreamTime is the minimum time for which a stream without a call is remembered.
	unknownStreamTime = 10 * time.Second
)

// pair is the sockets for RTP and RTCP, and the calls that share them.
type pair struct {
	ports     *Ports
	rtp, rtcp *socket
	room      int
	linked    atomic.Bool // Links reads rtcp, and no call does

	// Under the lock of ports.
	users int  // endpoints, until their datagrams are sent
	held  bool // it stays open without them

	mu    sync.Mutex // also guards the inboxes of the calls
	table *demux.Table[inboxes]
	aged  time.Time
}

func newPair(p *Ports, at netip.AddrPort) (*pair, error) {
	rtp, err := openSocket(at)
	if err != nil {
		return nil, err
	}
	rtcp, err := openSocket(netip.AddrPortFrom(at.Addr(), at.Port()+1))
	if err != nil {
		rtp.close()
		return nil, err
	}
	rtcp.noteArrival()
	return &pair{ports: p, rtp: rtp, rtcp: rtcp, room: maxRoom, table: demux.NewTable[inboxes](), aged: time.Now()}, nil
}

// fit is how well the peer of a call fits in, and how many other calls there are. e may be nil.
func (pr *pair) fit(e *Endpoint, peer demux.Peer) (fit demux.Fit, others int) {
	pr.mu.Lock()
	defer pr.mu.Unlock()
	if e == nil || e.pair != pr || e.withdrawn {
		return pr.table.Fit(nil, peer), pr.table.Len()
	}
	return pr.table.Fit(&e.call, peer), pr.table.Len() - 1
}

// keepOrAdmit returns a call's existing or new endpoint at this pair. The lock of ports is held.
func (pr *pair) keepOrAdmit(e *Endpoint, peer demux.Peer) *Endpoint {
	if e.pair == pr && pr.update(e, peer) {
		return e
	}
	return pr.admit(peer)
}

// admit creates an endpoint. The lock of ports is held.
func (pr *pair) admit(peer demux.Peer) *Endpoint {
	pr.users++
	if pr.users == 2 { // thousands of ports with one call each must not have large buffers
		pr.rtcp.enlarge()
		pr.room = min(pr.rtp.enlarge()/bufferPerCall, maxRoom)
	}
	pr.ports.calls.Add(1)
	e := &Endpoint{pair: pr}
	e.users.Store(1)
	e.call.Value.rtp = make(inbox, 0, firstInbox)
	if pr.ports.reader == nil {
		pr.ports.reader = NewReader()
	}
	pr.mu.Lock()
	defer pr.mu.Unlock()
	pr.drain(pr.rtp, pr.ports.reader) // earlier packets are not the new call's
	pr.table.Add(&e.call, peer)
	return e
}

// update is false if the call has left.
func (pr *pair) update(e *Endpoint, peer demux.Peer) bool {
	pr.mu.Lock()
	defer pr.mu.Unlock()
	if !e.withdrawn {
		pr.table.Update(&e.call, peer)
	}
	return !e.withdrawn
}

// withdraw stops delivery to a call.
func (pr *pair) withdraw(e *Endpoint) {
	pr.mu.Lock()
	defer pr.mu.Unlock()
	if !e.withdrawn {
		e.withdrawn = true
		e.unwatch()
		pr.table.Remove(&e.call)
		pr.ports.changed.broadcast()
	}
}

// Bounds of how many packets are read of a socket in a tick, so that a flood leaves time for the rest of it.
const (
	drainAtLeast = 512 // more than a socket holds that was not enlarged
	drainPerCall = 8
	maxBacklog   = 32 << 10 // after a stall: more than any socket holds
)

// warm notes where the packets of a tick go. They come in any order, so all inboxes are fetched first. The lock is held.
func (pr *pair) warm(t *warm.Trail) {
	for _, c := range pr.table.Calls() {
		warm.Use(t, &c.Value)
		warm.UseSlice(t, c.Value.rtp[:min(cap(c.Value.rtp), envelope+12+160)])
	}
}

// drain moves a socket's received datagrams to the inboxes. The lock is held.
func (pr *pair) drain(s *socket, r *Reader) {
	limit := drainAtLeast + drainPerCall*pr.table.Len()
	if r.Stalled || pr.table.Len() == 0 {
		limit = maxBacklog
	}
	for n := together; n == together && limit > 0; limit -= n {
		n = r.receive(s)
		for i := range n {
			pr.deliver(s, r, i)
		}
	}
}

// deliver puts a datagram into its inbox. One of unknown type is counted by the pair's call, if it has only one.
func (pr *pair) deliver(s *socket, r *Reader, i int) {
	b, from := r.datagram(i)
	if s == pr.rtp && pr.deliverFax(b, from) {
		return
	}
	if s == pr.rtcp || IsRTCP(b) {
		pr.deliverReport(b, from, r.arrival(i))
		return
	}
	var c *demux.Call[inboxes]
	switch {
	case len(b) >= 12 && b[0]>>6 == 2:
		c = pr.table.RTP(demux.Packet{
			From: from, Type: b[1] & 0x7f, Sequence: binary.BigEndian.Uint16(b[2:]), SSRC: binary.BigEndian.Uint32(b[8:]),
		})
	case demux.IsSTUN(b):
		c = cmp.Or(pr.table.STUN(b), pr.table.Only())
	case demux.IsDTLS(b):
		c = cmp.Or(pr.table.DTLS(from), pr.table.Only())
	default:
		c = pr.table.Only()
	}
	if c == nil {
		pr.ports.unclaimed.Add(1)
		return
	}
	if c.Faxes() { // its session must not latch onto the audio that has ended
		return
	}
	c.Value.rtp.put(b, from, 0)
	if w := c.Value.watch; w != nil {
		w.report()
	}
}

// deliverReport is deliver for RTCP. The lock is held.
func (pr *pair) deliverReport(b []byte, from netip.AddrPort, arrival time.Time) {
	c := pr.table.Only()
	if IsRTCP(b) {
		c = pr.table.RTCP(from, binary.BigEndian.Uint32(b[4:]))
	}
	if c == nil {
		pr.ports.unclaimed.Add(1)
		return
	}
	c.Value.rtcp.put(b, from, arrival.UnixNano())
}

// IsRTCP distinguishes RTCP from RTP at the same port (RFC 5761 section 4). Only the types that begin a report count, because a peer that
// does not multiplex may use the others for audio.
func IsRTCP(b []byte) bool { return len(b) >= 8 && b[0]>>6 == 2 && b[1] >= 200 && b[1] <= 207 }

// age expires idle unknown streams. The lock is held.
func (pr *pair) age() {
	if time.Since(pr.aged) >= unknownStreamTime {
		pr.aged = time.Now()
		pr.table.Age()
	}
}
