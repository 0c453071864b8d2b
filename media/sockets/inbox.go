package sockets

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"time"
)

// Datagram is one that has come.
type Datagram struct {
	Data    []byte
	From    netip.AddrPort
	arrival int64
}

// Arrival is when a report has come.
func (d *Datagram) Arrival() time.Time { return time.Unix(0, d.arrival) }

// inboxes are those of a call.
type inboxes struct {
	watch     *Watch // is told of RTP; may be nil
	rtp, rtcp inbox
}

// inbox has datagrams one after the other, each behind its length, sender and time. So a caller's packet is in one piece of memory.
type inbox []byte

const (
	envelope = 2 + 16 + 2 + 8
	// maxInbox is what six seconds of G.711 take. More is dropped.
	maxInbox = 64 << 10
	// firstInbox holds two packets of G.711, so that jitter does not make a tick allocate, and then wait for the garbage collector.
	firstInbox = 2 * (envelope + 12 + 160)
	// keptInbox is how large one may stay when it is empty. It holds the backlog of a late tick, so that the next one does not allocate.
	keptInbox = 2 << 10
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

// taken is what was last taken from an inbox. It is a copy, for another worker may fill the inbox while it is read.
type taken struct {
	octets    []byte
	datagrams []Datagram
}

// take takes up to so many out, the oldest first.
func (in *inbox) take(to *taken, most int) []Datagram {
	to.octets, to.datagrams = append(to.octets[:0], *in...), to.datagrams[:0]
	rest := to.octets
	for len(rest) > 0 && len(to.datagrams) < most {
		end := envelope + int(binary.NativeEndian.Uint16(rest))
		from := netip.AddrPortFrom(netip.AddrFrom16([16]byte(rest[2:])).Unmap(), binary.NativeEndian.Uint16(rest[18:]))
		to.datagrams = append(to.datagrams, Datagram{rest[envelope:end:end], from, int64(binary.NativeEndian.Uint64(rest[20:]))})
		rest = rest[end:]
	}
	if *in = append((*in)[:0], rest...); len(rest) == 0 && cap(*in) > max(keptInbox, 2*len(to.octets)) {
		*in = nil
	}
	return to.datagrams
}
