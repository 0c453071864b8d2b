package playout

import "slices"

// Bounds of the queue. A full queue drops its oldest packets, because the newest are played when the delay is cut to its bound.
const (
	maxPackets = 24   // 240 ms in packets of 10 ms
	maxPayload = 1024 // octets of the largest packet that is taken
	heldTime   = 300  // ms of payload that there may be room for, at the stream's bit rate

	firstPackets = 3   // the initial capacity
	calmPackets  = 500 // after some 10 s at most half full, the capacity is halved
)

// packet is a queued packet. Its payload is in the queue's bytes.
type packet struct {
	sequence       int64 // extended
	position       int64 // of its first sample on the sender's clock
	offset, length int32
}

// queue orders packets by sequence number. It copies payloads into one buffer, which it compacts when a packet leaves, moving a few
// hundred bytes. The buffer grows on demand, a few times at most and within bounds, and shrinks again: on a good path it holds two or
// three packets.
type queue struct {
	packets []packet
	bytes   []byte
	limit   int // octets that bytes may have
	used    int
	calm    int // packets that have left since more than half of bytes was used
}

func newQueue(bitRate int) queue {
	return queue{limit: max(bitRate/8*heldTime/1000, maxPayload)}
}

// front is the first packet, or nil.
func (q *queue) front() *packet {
	if len(q.packets) == 0 {
		return nil
	}
	return &q.packets[0]
}

func (q *queue) payload(p *packet) []byte { return q.bytes[p.offset : p.offset+p.length] }

// full reports whether packets must be dropped to insert one of the given size, at most maxPayload.
func (q *queue) full(octets int) bool {
	return len(q.packets) == maxPackets || q.used+octets > q.limit
}

// insert adds a packet, for which there is room.
func (q *queue) insert(sequence, position int64, payload []byte) {
	at := len(q.packets)
	for at > 0 && q.packets[at-1].sequence > sequence {
		at--
	}
	q.packets = slices.Insert(q.packets, at, packet{sequence: sequence, position: position, offset: int32(q.used), length: int32(len(payload))})
	if need := q.used + len(payload); need > len(q.bytes) {
		more := make([]byte, min(max(2*len(q.bytes), firstPackets*len(payload), need), q.limit))
		copy(more, q.bytes[:q.used])
		q.bytes = more
	}
	q.used += copy(q.bytes[q.used:], payload)
	if q.used > len(q.bytes)/2 {
		q.calm = 0
	}
}

// pop removes the first packet.
func (q *queue) pop() {
	if len(q.packets) == 0 {
		return
	}
	gone := q.packets[0]
	copy(q.bytes[gone.offset:], q.bytes[gone.offset+gone.length:q.used])
	q.used -= int(gone.length)
	q.packets = slices.Delete(q.packets, 0, 1)
	for i := range q.packets {
		if q.packets[i].offset > gone.offset {
			q.packets[i].offset -= gone.length
		}
	}
	q.calm++
	if q.calm == calmPackets {
		q.shrink(firstPackets * int(gone.length))
	}
}

// shrink halves the memory, unless that would be less than the initial size.
func (q *queue) shrink(first int) {
	q.calm = 0
	if half := len(q.bytes) / 2; half >= first {
		q.bytes, q.packets = slices.Clone(q.bytes[:half]), slices.Clone(q.packets)
	}
}

func (q *queue) clear() { q.packets, q.used = q.packets[:0], 0 }
