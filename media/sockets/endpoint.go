package sockets

import (
	"net/netip"
	"sync/atomic"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/warm"
)

// Endpoint is one call's slot at a port pair. It is safe for concurrent use until it is closed.
type Endpoint struct {
	pair *pair
	// A reference count: the call until it is closed, and each of its datagrams queued in a Writer. It keeps the sockets open, or a
	// descriptor could be reused before a datagram is sent.
	users atomic.Int32

	// Under the lock of the pair.
	withdrawn bool
	call      demux.Call[inboxes]

	unsentPackets, unsentOctets atomic.Uint32
}

// Addr is where RTP is received. RTCP is received there too, and at the port above.
func (e *Endpoint) Addr() netip.AddrPort { return e.pair.rtp.local }

// Expect updates the description of the peer.
func (e *Endpoint) Expect(peer demux.Peer) {
	e.pair.update(e, peer)
	e.pair.ports.changed.broadcast()
}

// Fit returns how well a peer could be distinguished from the others at this port.
func (e *Endpoint) Fit(peer demux.Peer) demux.Fit {
	fit, _ := e.pair.fit(e, peer)
	return fit
}

// Clashes reports whether the peer is indistinguishable from that of an earlier call at this port.
func (e *Endpoint) Clashes() bool {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	return e.pair.table.Clashes(&e.call)
}

// Multiplex prepares for RTCP at the port of RTP.
func (e *Endpoint) Multiplex() { e.pair.rtp.noteArrival() }

// RTP returns up to most received packets. They are valid until the reader is used again.
func (e *Endpoint) RTP(r *Reader, most int) []Datagram {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	e.refill(e.pair.rtp, r)
	warm.UseBefore(r.Trail, e, &e.call.Value.rtcp)
	warm.UseSlice(r.Trail, e.call.Value.rtp)
	return e.call.Value.rtp.take(&r.taken, most)
}

// RTCP is the same for reports.
func (e *Endpoint) RTCP(r *Reader, most int) []Datagram {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	e.pair.age()
	if !e.pair.linked.Load() {
		e.refill(e.pair.rtcp, r)
	}
	reports := &e.call.Value.rtcp
	taken := reports.take(&r.taken, most)
	if len(*reports) == 0 {
		*reports = nil // the next comes in seconds
	}
	return taken
}

// refill empties a socket, unless another call has done so since the reader's round began.
func (e *Endpoint) refill(s *socket, r *Reader) {
	if s.drained < r.round || e.pair.table.Len() == 1 {
		s.drained = r.round
		if s == e.pair.rtp {
			e.pair.warm(r.Trail)
		}
		e.pair.drain(s, r)
	}
}

// Send sends a datagram from the port of RTP, at once.
func (e *Endpoint) Send(b []byte, to netip.AddrPort) error { return e.pair.rtp.send(b, to) }

// SendRTCP sends one from the port above.
func (e *Endpoint) SendRTCP(b []byte, to netip.AddrPort) error { return e.pair.rtcp.send(b, to) }

// Unsent returns the counts that a Writer has failed to send since the last call.
func (e *Endpoint) Unsent() (packets, octets uint32) {
	return e.unsentPackets.Swap(0), e.unsentOctets.Swap(0)
}

// Close releases the port slot.
func (e *Endpoint) Close() {
	e.pair.withdraw(e)
	e.unref()
}

func (e *Endpoint) unref() {
	if e.users.Add(-1) > 0 || fault.Planted(fault.PortLeaked) {
		return
	}
	p := e.pair.ports
	p.calls.Add(-1)
	p.mu.Lock()
	defer p.mu.Unlock()
	e.pair.users--
	p.closeIfUnused(e.pair)
}
