package dtmf

import (
	"encoding/binary"
	"slices"

	"github.com/pion/rtp"
)

// PayloadSize is the size of one telephone event (RFC 4733 section 2.3).
const PayloadSize = 4

// MaxDuration is the largest value of the duration field. A longer event continues in another segment (section 2.5.1.3).
const MaxDuration = 0xffff

// endBit is the E bit in the second octet of a telephone event.
const endBit = 0x80

// maxKnownPresses bounds the history for detecting duplicates: more than ten seconds of the fastest dialling.
const maxKnownPresses = 16

// Receiver turns the packets of telephone events into digits: exactly one for each press,
// with its first packet that arrives, whichever it is. The zero Receiver is ready for use.
// It belongs to one endpoint, which may send its events under the SSRC of its audio, under another one, or under a new one for each press.
//
// In RFC 4733 the timestamp identifies a press. But many senders change it with each packet, or reuse it for several presses. So packets
// of one digit are compared pairwise, in sending order ([packet.continues]).
type Receiver struct {
	known []press // the oldest first
}

// Clone returns a receiver that knows the same presses, and shares no memory with r.
func (r *Receiver) Clone() Receiver { return Receiver{slices.Clone(r.known)} }

// press holds the first and last packets seen of one key press, in sending order.
type press struct{ first, last packet }

// packet is a parsed telephone event.
type packet struct {
	ssrc      uint32
	timestamp uint32
	sequence  uint16
	duration  uint16 // timestamp units
	marker    bool
	code      byte
	end       bool
}

// Role is what a packet means for the key presses of an endpoint.
type Role uint8

const (
	NoDigit   Role = iota // another event than DTMF, or a short payload
	Begins                // the first packet of a press to arrive
	Continues             // a further packet of the newest press
	Overtaken             // a late packet of an earlier press
)

// read returns false if the packet has no digit.
func read(h *rtp.Header, payload []byte) (packet, bool) {
	if len(payload) < PayloadSize || int(payload[0]) >= len(digitsByCode) {
		return packet{}, false
	}
	return packet{ssrc: h.SSRC, sequence: h.SequenceNumber, timestamp: h.Timestamp, marker: h.Marker, code: payload[0],
		end: payload[1]&endBit != 0, duration: binary.BigEndian.Uint16(payload[2:])}, true
}

// Packet takes one packet, which may be reordered or duplicated. It returns a digit only with the role Begins.
func (r *Receiver) Packet(h *rtp.Header, payload []byte) (Digit, Role) {
	p, ok := read(h, payload)
	if !ok {
		return 0, NoDigit
	}
	if age, known := r.follow(p); known && age == 0 {
		return 0, Continues
	} else if known {
		return 0, Overtaken
	}
	r.known = appendRecent(r.known, press{first: p, last: p}, maxKnownPresses)
	return Digit(digitsByCode[p.code]), Begins
}

// Known reports whether a packet belongs to a known press, and records it only then.
func (r *Receiver) Known(h *rtp.Header, payload []byte) (known bool) {
	if p, ok := read(h, payload); ok {
		_, known = r.follow(p)
	}
	return known
}

// follow finds the press that a packet belongs to, the newest first, and adds it there. age counts the presses since that one.
func (r *Receiver) follow(p packet) (age int, known bool) {
	if len(r.known) == 0 {
		return 0, false
	}
	newest := len(r.known) - 1
	for age := range r.known {
		if k := &r.known[newest-age]; k.first.code == p.code && k.add(p) {
			return age, true
		}
	}
	// A relay may change the SSRC in the middle of a press.
	k := &r.known[newest]
	if p.ssrc != k.last.ssrc && p.code == k.last.code && p.timestamp == k.last.timestamp && !k.last.end && !p.marker {
		k.last = p
		return 0, true
	}
	return 0, false
}

// add returns false if the packet belongs to another press of the digit.
func (k *press) add(p packet) bool {
	switch {
	case p.ssrc != k.first.ssrc && p.ssrc != k.last.ssrc: // its sequence number means nothing
		return false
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
	case !p.end && later.duration > p.duration && step == uint32(later.duration-p.duration):
		return true // the timestamp has grown with the duration
	case !p.end && (step == uint32(p.duration) || step == MaxDuration):
		return true // the next segment; if the previous one's last packets are lost, it had MaxDuration
	}
	return step < uint32(p.duration) // presses do not overlap
}
