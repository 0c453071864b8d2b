package session

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/sockets"
)

// Relay forwards RTP between two sessions with the same codec, without decoding, for a caller whose conference is mixed at another node.
// It is ticked instead of the sessions' usual reader and sender.
//
// Each side sees one continuous stream, with the session's own SSRC, sequence numbers and timestamps, whichever mixer or relay feeds it.
// Gaps and reordering pass through to the other side's jitter buffer. Each side has its own RTCP.
type Relay struct {
	a, b   end
	passed *atomic.Uint64
}

// end is one of a relay's two sessions.
type end struct {
	*Session
	// taken holds the telephone events consumed before the relay began. Their remaining packets must not become digits at the other side.
	taken dtmf.Receiver
	// pressed are the latest forwarded digits, oldest first.
	pressed []Press
}

// Press is a caller's DTMF digit, with the arrival time of its first packet.
type Press struct {
	Digit dtmf.Digit
	At    time.Duration
}

// maxPresses is how many a relay remembers.
const maxPresses = 16

// NewRelay returns a relay for the engine to tick. It counts its packets in passed, which relays may share.
func NewRelay(a, b *Session, passed *atomic.Uint64) *Relay {
	return &Relay{a: endOf(a), b: endOf(b), passed: passed}
}

func endOf(s *Session) end {
	s.mu.Lock()
	defer s.mu.Unlock()
	return end{Session: s, taken: s.events.Clone()}
}

// Pressed returns the latest digits forwarded from the first session to the second. They were lost if that was already dead.
func (r *Relay) Pressed() []Press {
	r.a.mu.Lock()
	defer r.a.mu.Unlock()
	return slices.Clone(r.a.pressed)
}

// Tick forwards the received packets. It holds one session's lock at a time.
func (r *Relay) Tick(now time.Duration, by *Traffic) {
	passOn(&r.a, r.b.Session, now, by, r.passed)
	passOn(&r.b, r.a.Session, now, by, r.passed)
}

// passOn forwards the packets received at from, or drops them if to is nil.
func passOn(from *end, to *Session, now time.Duration, by *Traffic, count *atomic.Uint64) {
	passed := uint64(0)
	for _, d := range from.arrived(now, by) {
		if h, payload := from.read(d, now, by); len(payload) > 0 && to != nil {
			to.relay(h, payload, now, by)
			passed++
		}
	}
	if passed > 0 {
		count.Add(passed)
	}
	from.mu.Lock()
	defer from.mu.Unlock()
	if !from.closed {
		from.control(now, by)
	}
}

// relayed is a packet on its way from one session to the other.
type relayed struct {
	rtp.Header
	press pressID // of an event
	event bool    // a telephone event (RFC 4733), not audio
	noise bool    // comfort noise (RFC 3389)
	codec string  // of the receiving session
}

// arrived returns the datagrams since the last tick.
func (s *end) arrived(now time.Duration, by *Traffic) []sockets.Datagram {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	return s.place.RTP(by.reader(now), by.limit())
}

// read parses a datagram. The payload is empty if it must not be forwarded.
func (s *end) read(d sockets.Datagram, now time.Duration, by *Traffic) (h relayed, payload []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	packet := &by.packet
	if s.closed {
		return h, nil
	}
	if b, ok := s.decrypt(d, now, by); !ok || !s.accept(packet, b, d.From, now) {
		return h, nil
	}
	h = s.described(packet)
	// For our reports; nothing is decoded here.
	switch {
	case by.in.Stalled && !h.event:
		s.decode.buffer.Skip(h.SequenceNumber)
		return h, nil
	case h.noise:
		s.decode.buffer.Skip(h.SequenceNumber)
	case !h.event:
		s.decode.buffer.Pass(h.SequenceNumber, h.Timestamp, now)
	default:
		s.skipEvent(packet)
		if s.taken.Known(&packet.Header, packet.Payload) {
			return h, nil
		}
		// So that this end, when the relay is over, does not take it for a new one.
		digit, role := s.readEvent(packet, now)
		if !isCurrent(role) {
			return h, nil
		}
		if role == dtmf.Begins {
			s.pressed = append(s.pressed[max(0, len(s.pressed)+1-maxPresses):], Press{digit, now})
		}
		h.press = s.press
	}
	return h, packet.Payload
}

// described returns the details needed to relay a packet. The lock is held.
func (s *Session) described(packet *rtp.Packet) relayed {
	event := s.isEvent(&packet.Header)
	return relayed{Header: packet.Header, codec: s.agreed.Format.Name, event: event, noise: !event && isNoise(&s.agreed, packet.PayloadType)}
}

// splice maps a relayed stream's numbering to ours.
type splice struct {
	known     bool
	sequence  uint16 // ours minus theirs
	ssrc      uint32 // of the relayed stream
	timestamp uint32 // ours minus theirs
	audio     uint32 // our timestamp of the newest relayed audio

	// For claim, in our sequence numbers.
	newest  uint16 // of the relayed packets
	behind  bool   // the last packet was too old to be sent
	resume  uint16 // the number after that packet's
	skipped uint64 // bit n: newest-n was left out, and may still be sent
}

// reorderWindow is how late a relayed packet may be and still be encrypted: the bits of splice.skipped.
const reorderWindow = 64

// claim reports whether a sequence number is unused, and marks it as used. Two packets under one number would give the key
// stream of SRTP away. next is the lowest number after all that were sent.
func (p *splice) claim(number, next uint16) bool {
	if gap := int16(number - next); gap >= 0 {
		p.skipped = p.skipped<<(number-p.newest) | (1<<gap-1)<<1
		p.newest, p.behind = number, false
		return true
	}
	age := p.newest - number
	if int16(age) >= reorderWindow {
		// Two in a row: the source has restarted its numbers (RFC 3550 appendix A.1), and is spliced in anew.
		p.known = !p.behind || number != p.resume
		p.behind, p.resume = true, number+1
		return false
	}
	unused := p.skipped>>age&1 == 1
	p.skipped &^= 1 << age
	return unused
}

// relay sends a packet of another session as the next of our stream.
func (s *Session) relay(h relayed, payload []byte, now time.Duration, by *Traffic) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := &s.encode
	if s.closed || s.decode.rate == 0 || !s.sending() || h.codec != s.agreed.Format.Name || h.event && s.agreed.DTMF == 0 || len(payload) > maxPayload {
		e.splice.known = false // unsent packets must not look lost
		return
	}
	if h.event {
		s.relayEvent(h, payload, now, by)
		return
	}
	e.lay(&h, s.agreed.Format.ClockRate, now)
	next := e.header
	if !e.splice.claim(h.SequenceNumber+e.splice.sequence, next.SequenceNumber) && (s.encrypted() || e.splice.behind) {
		return
	}
	e.header.SequenceNumber, e.header.Timestamp = h.SequenceNumber+e.splice.sequence, h.Timestamp+e.splice.timestamp
	e.header.Marker, e.header.PayloadType = h.Marker, uint8(s.agreed.Format.PayloadType)
	wait := time.Duration(0)
	if h.noise {
		e.header.PayloadType = noiseType(s.agreed)
	} else {
		wait = e.pace(now, s.agreed.PacketTime)
	}
	s.putAfter(wait, copy(by.room(), payload), by)
	sent := e.header
	e.header = next
	e.followRelayed(sent.SequenceNumber, sent.Timestamp+e.step, now)
}

// followRelayed has our own stream resume after a relayed packet that ends at a timestamp, if that is the newest one.
func (e *encoding) followRelayed(number uint16, end uint32, now time.Duration) {
	if int16(number-e.header.SequenceNumber) >= 0 {
		e.header.SequenceNumber, e.header.Timestamp = number+1, end
		e.relayed.at, e.relayed.next = now, number+1
	}
	e.marker, e.shared = true, nil
	e.pack.drop()
}

// maxLeap is how far a source's clock may run ahead of ours between two packets, as when a network drops the end of a backlog.
const maxLeap = 5 * time.Second

// lay renumbers a relayed packet of audio to continue our stream. A source may begin a new clock without a new SSRC, as a PBX does when
// it connects another party. That jump must not reach the listener, which may discard all that follows as late.
func (e *encoding) lay(h *relayed, clockRate int, now time.Duration) {
	p := &e.splice
	since := func(ours uint32) time.Duration {
		return time.Duration(int32(h.Timestamp+p.timestamp-ours)) * time.Second / time.Duration(clockRate)
	}
	switch {
	case !p.known || p.ssrc != h.SSRC:
		*p = splice{known: true, ssrc: h.SSRC,
			sequence: e.header.SequenceNumber - h.SequenceNumber, timestamp: e.header.Timestamp - h.Timestamp}
		h.Marker = true
	case int16(h.SequenceNumber+p.sequence-e.header.SequenceNumber) < 0:
		return // it was overtaken
	case since(p.audio) < -maxPause || since(e.header.Timestamp) > now-e.relayed.at+maxLeap:
		p.timestamp, h.Marker = e.header.Timestamp-h.Timestamp, true
	}
	p.audio = h.Timestamp + p.timestamp
}
