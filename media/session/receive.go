package session

import (
	"cmp"
	"errors"
	"net/netip"
	"sync"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/warm"
)

var errClosed = errors.New("the media session is closed")

// Receive processes the packets since the last tick, and sends a report when one is due. now is the time since the engine's start. For
// many sessions, use a [Traffic].
func (s *Session) Receive(now time.Duration) {
	by := spare.Get().(*Traffic)
	defer spare.Put(by)
	by.Flush()
	s.receive(now, by)
}

var spare = sync.Pool{New: func() any { return NewTraffic(sockets.OneByOne) }}

// TickInfo is the session state that each tick needs, read in one call.
type TickInfo struct {
	Rate   int  // see [Session.Rate]
	Pauses bool // it is sent nothing in silence
	Digits bool // [Session.Digit] has some
	Held   bool // see [Session.SetHeld]
	// HasTones is set if the audio may have DTMF tones, which its listeners must not hear.
	HasTones bool
	// NeedsSearch is set if the decoded audio must be searched for them. See [Session.FoundTone].
	NeedsSearch bool
	// Relayed is set while a BridgeEnd relays the audio, and Monitorable if [Forwarder.Monitor] works with that.
	Relayed, Monitorable bool
}

// Info takes the place of Receive while a monitored Forwarder receives for the session.
func (s *Session) Info(now time.Duration) TickInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.info(now)
}

func (s *Session) info(now time.Duration) TickInfo {
	relayed, isG711 := s.decode.bridge.relays(), s.decode.law != nil
	return TickInfo{Rate: s.decode.rate, Pauses: s.encode.pauses, Digits: s.digits.held > 0, Held: s.held,
		HasTones: s.expectsTones(), NeedsSearch: !isG711 && s.searchesTones(now), Relayed: relayed, Monitorable: relayed && isG711}
}

// SetHeld notes that the peer has put the call on hold, or has resumed it. Nobody may hear a peer that holds.
func (s *Session) SetHeld(held bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = held
	s.interrupt()
}

func (s *Session) receive(now time.Duration, by *Traffic) TickInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.warm(by.Trail())
		if s.decode.buffer != nil {
			s.decode.buffer.Warm(by.Trail())
		}
		s.decode.bridge.setStalled(by.in.Stalled)
		for _, d := range s.place.RTP(by.reader(now), by.limit()) {
			if b, ok := s.decrypt(d, now, by); ok {
				s.takeRTP(&by.packet, b, d.From, now)
			}
		}
		if by.in.Stalled && s.decode.buffer != nil {
			s.decode.buffer.Reset()
		}
		s.control(now, by)
	}
	return s.info(now)
}

// warm records the session's memory that a tick needs.
func (s *Session) warm(t *warm.Trail) {
	warm.UseBefore(t, s, &s.source.peer)
	warm.UseBefore(t, &s.agreed, &s.agreed.Remote)
}

// controlTime is how often a session polls for RTCP. Reports are seconds apart, and a poll costs as much as reading a packet. Arrival
// times come from the kernel. [Session.ExpectReports] sets another interval.
const controlTime = time.Second

// control reads the peer's reports, rates the inbound audio, and sends our report when it is due.
func (s *Session) control(now time.Duration, by *Traffic) {
	s.ticked = now
	if s.encrypted() {
		s.sendFlight()
	}
	if now >= s.reports.look {
		s.reports.look = now + jittered(cmp.Or(s.reports.expect, controlTime))
		s.source.updateConsent(now)
		s.clashes = s.clashes && s.place.Clashes()
		for _, d := range s.place.RTCP(by.reader(now), maxDrain) {
			clock := time.Now()
			age := max(clock.Sub(d.Arrival()), 0)
			s.takeRTCP(d.Data, d.From, now-age, clock.Add(-age))
		}
	}
	s.meter(now)
	s.report(now, by.report[:])
}

// accept parses a datagram into packet, and reports whether to play it: it is from the peer, and the call is not on hold. The packet gets
// the payload type that we send.
func (s *Session) accept(packet *rtp.Packet, b []byte, from netip.AddrPort, now time.Duration) bool {
	if s.decode.rate == 0 {
		s.stats.Strays++
		return false
	}
	err, otherCodec := packet.Unmarshal(b), false
	packet.PayloadType, otherCodec = s.agreed.Arrived(packet.PayloadType)
	if err != nil || packet.Version != 2 || !otherCodec && !s.expected(packet.PayloadType) {
		s.stats.Malformed++
		return false
	}
	h, known := &packet.Header, from == s.source.locked
	if !s.source.accept(from, h.SSRC, h.SequenceNumber, now) {
		s.stats.Strays++
		return false
	}
	if !known && from == s.source.locked {
		s.source.peer.SSRC, s.source.peer.Learned = h.SSRC, from != s.source.signalled
		s.updateDemux()
	}
	if otherCodec && !s.follow(h.PayloadType, now) {
		s.stats.Malformed++
		return false
	}
	s.stats.Received++
	s.last = now
	if !s.isEvent(h) {
		s.newest = newest{h.PayloadType, uint16(len(packet.Payload))}
	}
	if !s.agreed.Direction.Receives() {
		return false // the caller is on hold, so its audio is not played
	}
	s.followSSRC(h)
	return true
}

// takeRTP takes in a datagram.
func (s *Session) takeRTP(packet *rtp.Packet, b []byte, from netip.AddrPort, now time.Duration) {
	if s.accept(packet, b, from, now) {
		s.takeAccepted(packet, now)
	}
}

// takeAccepted takes in a packet of the peer's stream.
func (s *Session) takeAccepted(packet *rtp.Packet, now time.Duration) {
	switch h := &packet.Header; {
	case s.isEvent(h):
		s.takeEvent(packet, now)
	case isNoise(&s.agreed, h.PayloadType):
		s.tones.pause()
		s.decode.bridge.takeAudio(packet, now)
		s.decode.comfort.take(packet.Payload, s.decode.rate)
		s.decode.buffer.Pause(h.SequenceNumber)
	default:
		s.findTones(packet, now)
		s.decode.bridge.takeAudio(packet, now)
		s.decode.comfort.audio()
		s.decode.buffer.Push(h.SequenceNumber, h.Timestamp, packet.Payload, now)
	}
}

// expected reports whether the payload type was negotiated.
func (s *Session) expected(pt uint8) bool {
	return int(pt) == s.agreed.Format.PayloadType || (s.agreed.DTMF != 0 && pt == s.agreed.DTMF) || isNoise(&s.agreed, pt)
}

// Read fills pcm with the next frame: Rate()/50 samples. It returns how many
// samples there are (0 before the first Apply, or if pcm is too short for the
// rate) and whether they are voice, a concealed loss, or silence,
// in which the peer's comfort noise may be.
func (s *Session) Read(pcm []int16) (n int, status playout.Status) { return s.readFrame(pcm, nil) }

func (s *Session) readFrame(pcm []int16, next *decodeBatch) (n int, status playout.Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n = s.decode.rate / 50
	if s.closed || n == 0 || len(pcm) < n {
		return 0, playout.Silence
	}
	status = s.decode.buffer.Read(pcm[:n])
	s.decode.comfort.fill(pcm[:n], status)
	next.add(s)
	return n, status
}

// Skip replaces Read when nobody listens: it discards the next 20 ms without decoding. It returns the number of samples that Read would
// have.
func (s *Session) Skip() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.decode.rate == 0 {
		return 0
	}
	s.decode.buffer.Advance()
	return s.decode.rate / 50
}
