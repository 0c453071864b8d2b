package stream

import (
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

const (
	// capacity and retention bound a Buffer. A later repair would be slower than a key frame.
	capacity  = 512
	retention = 1500 * time.Millisecond
	// nackStep is the wait after the first request for a packet. Each further wait is longer by as much, so the requests suit any
	// round-trip time.
	nackStep = 40 * time.Millisecond
	// maxNACKs bounds one request.
	maxNACKs = 128
)

// Buffer holds the recent packets of a received stream. Create one with NewBuffer.
type Buffer struct {
	entries      [capacity]entry
	oldest, next int64 // the entries in use
	missing      int
	spare        [][]byte
}

// entry is a packet, or the gap that it has left.
type entry struct {
	packet   video.Packet
	at       time.Duration // of the arrival, or of noticing the gap
	received bool
	nacks    uint8
}

// NewBuffer returns the buffer for a stream that begins with a sequence number.
func NewBuffer(first uint16) *Buffer { return &Buffer{oldest: int64(first), next: int64(first)} }

// Extend returns the extended sequence number that is nearest to a known one.
func Extend(near int64, sequence uint16) int64 { return near + int64(int16(sequence-uint16(near))) }

// Highest returns the highest sequence number so far.
func (b *Buffer) Highest() int64 { return b.next - 1 }

// Continues reports whether a sequence number fits the stream. If not, the sender has restarted, or was cut off for long.
func (b *Buffer) Continues(sequence uint16) bool {
	step := Extend(b.next, sequence) - b.next
	return -2*capacity < step && step < capacity
}

// Push copies a packet into the buffer, and extends its sequence number. It returns nil for one that is a duplicate, too late, or
// does not continue the stream. The result is valid until the next Push. skipped counts the packets that are found missing.
func (b *Buffer) Push(p video.Packet, now time.Duration) (_ *video.Packet, skipped int) {
	if !b.Continues(uint16(p.Sequence)) {
		return nil, 0
	}
	p.Sequence = Extend(b.next, uint16(p.Sequence))
	b.expire(p.Sequence-capacity, now)
	skipped = int(max(p.Sequence-b.next, 0))
	for ; b.next <= p.Sequence; b.next++ {
		*b.entry(b.next) = entry{at: now}
		b.missing++
	}
	if p.Sequence < b.oldest || b.entry(p.Sequence).received {
		return nil, 0
	}
	e := b.entry(p.Sequence)
	p.Payload = append(b.allocate(), p.Payload...)
	e.packet, e.received = p, true
	b.missing--
	return &e.packet, skipped
}

// Get returns a packet, or nil if the buffer does not have it.
func (b *Buffer) Get(sequence int64) *video.Packet {
	if sequence < b.oldest || sequence >= b.next || !b.entry(sequence).received {
		return nil
	}
	return &b.entry(sequence).packet
}

// NACKs returns the sequence numbers to ask the sender for now.
func (b *Buffer) NACKs(now time.Duration) (due []uint16) {
	if b.missing == 0 {
		return nil
	}
	b.expire(-1, now)
	for sequence := b.oldest; sequence < b.next && len(due) < maxNACKs; sequence++ {
		e := b.entry(sequence)
		if n := time.Duration(e.nacks); !e.received && now-e.at >= n*(n+1)/2*nackStep {
			e.nacks++
			due = append(due, uint16(sequence))
		}
	}
	return due
}

func (b *Buffer) entry(sequence int64) *entry { return &b.entries[sequence%capacity] }

// expire frees the entries up to a sequence number, and those that are too old.
func (b *Buffer) expire(upTo int64, now time.Duration) {
	for ; b.oldest < b.next && (b.oldest <= upTo || now-b.entry(b.oldest).at > retention); b.oldest++ {
		if e := b.entry(b.oldest); e.received {
			b.spare = append(b.spare, e.packet.Payload[:0])
		} else {
			b.missing--
		}
	}
}

// allocate reuses memory, because garbage collection delays audio.
func (b *Buffer) allocate() []byte {
	last := len(b.spare) - 1
	if last < 0 {
		return make([]byte, 0, video.MaxPayload)
	}
	room := b.spare[last]
	b.spare = b.spare[:last]
	return room
}
