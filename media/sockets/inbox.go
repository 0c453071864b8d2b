package sockets

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"time"
)

// Datagram is a received datagram.
type Datagram struct {
	Data    []byte
	From    netip.AddrPort
	arrival int64
}

// Arrival returns the arrival time of an RTCP packet.
func (d *Datagram) Arrival() time.Time { return time.Unix(0, d.arrival) }

// inboxes are the receive queues of a call.
type inboxes struct {
	watch            *Watch // notified of RTP; may be nil
	rtp, rtcp, udptl inbox
}

// inbox stores datagrams contiguously, each after its length, sender and time, so that a caller's packet is in one piece of memory.
type inbox []byte

const (
	envelope = 2 + 16 + 2 + 8
	// maxInbox holds six seconds of G.711. More is dropped.
	maxInbox = 64 << 10
	// firstInbox holds two packets of G.711, so that jitter does not make a tick allocate, and then wait for the garbage collector.
	firstInbox = 2 * (envelope + 12 + 160)
	// maxIdleInbox is the capacity that an empty inbox may keep. It holds the backlog of a late tick, so that the next one does not
	// allocate.
	maxIdleInbox = 2 << 10
)

func (in *inbox) put(b []byte, from netip.AddrPort, arrival int64) {
	if len(*in)+envelope+len(b) > maxInbox {
		return
	}
	host := from.Addr().As16()
	all := binary.NativeEndian.AppendUint16(slices.Grow(*in, envelope+len(b)), uint16(len(b)))
	all = append(all, host[:]...)
	all = binary.NativeEndian.AppendUint16(all, from.Port())
	all = binary.NativeEndian.AppendUint64(all, uint64(arrival))
	*in = append(all, b...)
}

// taken is the last batch read from an inbox. It is a copy, because another worker may fill the inbox meanwhile.
type taken struct {
	octets    []byte
	datagrams []Datagram
}

// take removes a limited number of datagrams, oldest first.
func (in *inbox) take(to *taken, most int) []Datagram {
	to.octets, to.datagrams = append(to.octets[:0], *in...), to.datagrams[:0]
	rest := to.octets
	for len(rest) > 0 && len(to.datagrams) < most {
		end := envelope + int(binary.NativeEndian.Uint16(rest))
		from := netip.AddrPortFrom(netip.AddrFrom16([16]byte(rest[2:])).Unmap(), binary.NativeEndian.Uint16(rest[18:]))
		to.datagrams = append(to.datagrams, Datagram{rest[envelope:end:end], from, int64(binary.NativeEndian.Uint64(rest[20:]))})
		rest = rest[end:]
	}
	if *in = append((*in)[:0], rest...); len(rest) == 0 && cap(*in) > max(maxIdleInbox, 2*len(to.octets)) {
		*in = nil
	}
	return to.datagrams
}
