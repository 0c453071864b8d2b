package session

import (
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Send encodes and sends one frame of 20 ms, at once. A frame of another rate than Rate()
// is dropped: the format changed since the caller asked.
func (s *Session) Send(pcm []int16) { s.send(pcm, &Traffic{}) }

func (s *Session) send(pcm []int16, by *Traffic) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.decode.rate == 0 || len(pcm) != s.decode.rate/50 {
		return
	}
	e := &s.encode
	s.catchUp(by)
	if !s.sending() {
		e.pause(uint32(s.agreed.Format.ClockRate / 50))
		return
	}
	if s.sendDigit(by) {
		return
	}
	if e.shared != nil {
		e.shared.handBack(&e.pack)
		e.shared = nil
	}
	if by.encodes.add(encodeLane{session: s, sequence: e.header.SequenceNumber}, &e.pack, pcm) {
		return
	}
	if e.pack.pending == 0 && e.pack.perPacket == len(pcm) { // nothing has to wait
		n, err := e.pack.encoder.Encode(by.room(), pcm)
		s.encoded(n, err, by)
		return
	}
	e.pack.add(pcm)
	for e.pack.ready() {
		n, err := e.pack.encode(by.room())
		s.encoded(n, err, by)
	}
}

// encoded sends the payload that the encoder has written to the output buffer.
func (s *Session) encoded(n int, err error, by *Traffic) {
	if err != nil {
		s.stats.SendErrors++
		n = 0
	}
	s.transmit(n, by)
}

// catchUp advances the media clock over skipped ticks.
func (s *Session) catchUp(by *Traffic) {
	if by.missed > 0 {
		s.encode.header.Timestamp += uint32(by.missed * s.agreed.Format.ClockRate / 50)
		s.encode.marker = true
	}
}

// sending reports whether the peer should get audio, and its address is known.
func (s *Session) sending() bool {
	return s.agreed.Direction.Sends() && !s.clashes && !heldByAddress(&s.agreed) && !s.source.to.Addr().IsUnspecified() &&
		(!s.encrypted() || s.encryption.Ready()) && s.last >= s.withheld
}

// Withhold sends nothing until a packet of the peer is taken at or after a time. 0 ends that.
func (s *Session) Withhold(until time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.withheld = until
}

// heldByAddress is hold as in RFC 2543: there is nowhere to send to (RFC 3264 section 8.4).
func heldByAddress(m *offeranswer.Media) bool {
	return m.PeerOnHold && m.Remote.Addr().IsUnspecified() && !m.Profile.ICE
}

// pause lets the media clock run while nothing is sent (RFC 3550 section 5.1).
func (e *encoding) pause(step uint32) {
	e.header.Timestamp += step
	e.pack.drop()
	e.shared, e.marker, e.splice.known = nil, true, false
}

// transmit sends the n octets in the output buffer as our next packet. 0 means a codec error or DTX: only the clock advances.
func (s *Session) transmit(n int, by *Traffic) {
	e := &s.encode
	if n == 0 {
		e.header.Timestamp += e.step
		e.marker, e.splice.known = true, false
		return
	}
	e.header.Marker, e.marker = e.marker, false
	s.putAfter(e.wait(s.decode.rate), n, by)
	e.splice.known = false
	e.header.SequenceNumber++
	e.header.Timestamp += e.step
}

// putAfter sends the n octets in the output buffer with the current header, after a wait of less than a tick.
func (s *Session) putAfter(wait time.Duration, n int, by *Traffic) {
	b := by.out[:headerLength+n]
	if _, err := s.encode.header.MarshalTo(b); err != nil {
		s.stats.SendErrors++
		return
	}
	if s.delayed != nil {
		s.sendWaiting() // it should have left by now
	}
	if wait > 0 {
		s.postpone(b, wait)
		return
	}
	s.sendOff(b, by)
}

// sendOff sends a datagram to the peer's address, or to both candidates.
func (s *Session) sendOff(b []byte, by *Traffic) {
	octets := len(b) - headerLength
	if s.encrypted() {
		var sealed bool
		if b, sealed = s.encryption.Seal(b); !sealed {
			s.stats.SendErrors++
			return
		}
	}
	if err := by.writer.Send(s.place, b, s.source.target()); err != nil {
		s.stats.SendErrors++
	} else {
		s.stats.Sent++
		s.reports.octets += uint32(octets)
		s.reports.packets++
	}
	if s.source.also.IsValid() {
		_ = s.place.Send(b, s.source.also) // it counts once
	}
}

// settle subtracts unsent packets from the counters.
func (s *Session) settle() {
	n, octets := s.place.Unsent()
	s.stats.Sent -= uint64(n)
	s.stats.SendErrors += uint64(n)
	s.reports.packets -= n
	s.reports.octets -= octets - n*headerLength
}
