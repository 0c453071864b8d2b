package dtmf

import "encoding/binary"

// PayloadSize is the size of one telephone event (RFC 4733 section 2.3).
const PayloadSize = 4

// maxDuration is the largest value of the duration field. A longer event continues in another segment (section 2.5.1.3).
const maxDuration = 0xffff

// maxKnownPresses bounds the history for detecting duplicates: more than ten seconds of the fastest dialling.
const maxKnownPresses = 16

// Receiver turns the packets of telephone events into digits: exactly one for each press,
// with its first packet that arrives, whichever it is. The zero Receiver is ready for use.
// It belongs to one RTP stream.
//
// In RFC 4733 the timestamp identifies a press. But many senders change it with each packet, or reuse it for several presses. So packets
// of one digit are compared pairwise, in sending order ([packet.continues]).
type Receiver struct {
	known [maxKnownPresses]press // a ring, the newest before next
	next  uint8
	count uint8 // of the presses in known
}

// press holds the first and last packets seen of one key press, in sending order.
type press struct{ first, last packet }

// packet is a parsed telephone event.
type packet struct {
	timestamp uint32
	sequence  uint16
	duration  uint16 // timestamp units
	marker    bool
	code      byte
	end       bool
}

// read returns false if the packet has no digit.
func read(sequence uint16, timestamp uint32, marker bool, payload []byte) (packet, bool) {
	if len(payload) < PayloadSize || int(payload[0]) >= len(digitsByCode) {
		return packet{}, false
	}
	return packet{sequence: sequence, timestamp: timestamp, marker: marker, code: payload[0], end: payload[1]&0x80 != 0,
		duration: binary.BigEndian.Uint16(payload[2:])}, true
}

// Packet takes one packet, which may be reordered or duplicated. Sequence number, timestamp and marker come from the RTP header. Non-DTMF
// events and short payloads are ignored.
func (r *Receiver) Packet(sequence uint16, timestamp uint32, marker bool, payload []byte) (Digit, bool) {
	p, ok := read(sequence, timestamp, marker, payload)
	if !ok || r.follow(p) {
		return 0, false
	}
	r.known[r.next] = press{first: p, last: p}
	r.next, r.count = (r.next+1)%maxKnownPresses, min(r.count+1, maxKnownPresses)
	return Digit(digitsByCode[p.code]), true
}

// Known reports whether a packet belongs to a known press, and records it only then.
func (r *Receiver) Known(sequence uint16, timestamp uint32, marker bool, payload []byte) bool {
	p, ok := read(sequence, timestamp, marker, payload)
	return ok && r.follow(p)
}

// follow finds the press that a packet belongs to, the newest first, and adds it there.
func (r *Receiver) follow(p packet) bool {
	for i := range r.count {
		if k := &r.known[(r.next+maxKnownPresses-1-i)%maxKnownPresses]; k.first.code == p.code && k.add(p) {
			return true
		}
	}
	return false
}

// add returns false if the packet belongs to another press of the digit.
func (k *press) add(p packet) bool {
	switch {
	case p.after(k.last):
		if !k.last.continues(p) {
			return false
		}
		k.last = p
	case k.first.after(p):
		if !p.continues(k.first) {
			return false
		}
		k.first = p
	default: // within the press, unless the numbers have wrapped
		return p.timestamp-k.first.timestamp <= k.last.timestamp-k.first.timestamp
	}
	return true
}

func (p packet) after(q packet) bool { return int16(p.sequence-q.sequence) > 0 }

// minPacketsBetween is the least number of packets from one press's last update to the next press's second packet: the end packets
// (section 2.5.1.4) and one start packet.
const minPacketsBetween = endPackets + 1

// continues reports whether a later packet of the same digit belongs to p's press.
func (p packet) continues(later packet) bool {
	step := later.timestamp - p.timestamp
	switch {
	case p.end && !later.end:
		return false // whatever the timestamp
	case step == 0:
		return !later.marker || later.duration >= p.duration // some senders mark every packet
	case later.marker && later.duration <= p.duration:
		return false
	case !p.end && later.sequence-p.sequence <= minPacketsBetween && step <= uint32(later.duration):
		return true // its duration covers the step, and no other press fits in between
	case !p.end && (step == uint32(p.duration) || step == maxDuration):
		return true // the next segment; if the previous one's last packets are lost, it had maxDuration
	}
	return step < uint32(p.duration) // presses do not overlap
}
