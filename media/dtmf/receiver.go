package dtmf

import "encoding/binary"

// PayloadSize is that of one telephone event (RFC 4733 section 2.3).
const PayloadSize = 4

// maxDuration is the longest duration that an event's field holds. A longer event
// goes on in a further segment (section 2.5.1.3).
const maxDuration = 0xffff

// remembered is how many presses are known when their packets come again: more than ten
// seconds of the fastest dialling.
const remembered = 16

// Receiver turns the packets of telephone events into digits: exactly one for each press,
// with its first packet that arrives, whichever it is. The zero Receiver is ready for use.
// It belongs to one RTP stream.
//
// By RFC 4733 the timestamp tells presses apart. Many senders give each packet one of its own,
// or several presses the same. So it is looked at what two packets of a key, in the order in which
// they were sent, say of each other ([packet.goesOn]).
type Receiver struct {
	known [remembered]press // a ring, the newest before next
	next  uint8
	count uint8 // of the presses in known
}

// press is what has been seen of one press of a key: its packets from first to last, as they
// were sent.
type press struct{ first, last packet }

// packet is what one says.
type packet struct {
	timestamp uint32
	sequence  uint16
	duration  uint16 // timestamp units
	marker    bool
	code      byte
	end       bool
}

// read is false if the packet has no key.
func read(sequence uint16, timestamp uint32, marker bool, payload []byte) (packet, bool) {
	if len(payload) < PayloadSize || int(payload[0]) >= len(keys) {
		return packet{}, false
	}
	return packet{sequence: sequence, timestamp: timestamp, marker: marker, code: payload[0], end: payload[1]&0x80 != 0,
		duration: binary.BigEndian.Uint16(payload[2:])}, true
}

// Packet takes one packet, in any order and any number of times. Sequence number, timestamp and
// marker are those of the RTP header. Codes that are not a key, and payloads that are too short,
// are ignored.
func (r *Receiver) Packet(sequence uint16, timestamp uint32, marker bool, payload []byte) (Digit, bool) {
	p, ok := read(sequence, timestamp, marker, payload)
	if !ok || r.follow(p) {
		return 0, false
	}
	r.known[r.next] = press{first: p, last: p}
	r.next, r.count = (r.next+1)%remembered, min(r.count+1, remembered)
	return Digit(keys[p.code]), true
}

// Known takes a packet only if it belongs to a press that has been taken already, and says
// whether it does.
func (r *Receiver) Known(sequence uint16, timestamp uint32, marker bool, payload []byte) bool {
	p, ok := read(sequence, timestamp, marker, payload)
	return ok && r.follow(p)
}

// follow finds the press that a packet belongs to, the newest first, and adds it there.
func (r *Receiver) follow(p packet) bool {
	for i := range r.count {
		if k := &r.known[(r.next+remembered-1-i)%remembered]; k.first.code == p.code && k.add(p) {
			return true
		}
	}
	return false
}

// add is false if the packet is of another press of the key.
func (k *press) add(p packet) bool {
	switch {
	case p.after(k.last):
		if !k.last.goesOn(p) {
			return false
		}
		k.last = p
	case k.first.after(p):
		if !p.goesOn(k.first) {
			return false
		}
		k.first = p
	default: // among them, unless the numbers have come round since
		return p.timestamp-k.first.timestamp <= k.last.timestamp-k.first.timestamp
	}
	return true
}

func (p packet) after(q packet) bool { return int16(p.sequence-q.sequence) > 0 }

// between is the least number of packets from the last update of one press to the second of the
// next: the ends of the one (section 2.5.1.4) and the start of the other.
const between = endPackets + 1

// goesOn says whether a packet that was sent after p, of the same key, is of the same press.
func (p packet) goesOn(later packet) bool {
	step := later.timestamp - p.timestamp
	switch {
	case p.end && !later.end:
		return false // whatever the timestamp
	case step == 0:
		return !later.marker || later.duration >= p.duration // some mark each packet
	case later.marker && later.duration <= p.duration:
		return false
	case !p.end && later.sequence-p.sequence <= between && step <= uint32(later.duration):
		return true // it has lasted since then: there was no room for another press
	case !p.end && (step == uint32(p.duration) || step == maxDuration):
		return true // the next segment; that before was of the longest duration, if its last packets are lost
	}
	return step < uint32(p.duration) // no press begins while one lasts
}
