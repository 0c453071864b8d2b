package session

import (
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// A peer that has negotiated telephone events may still send tones, in their place or besides. Looking for those costs CPU time, so a
// session does it only where it matters, and until it knows the peer's habit. Once it has found a tone, it treats the peer like one
// without events.
//
// G.711 is searched packet by packet, before the jitter buffer, whose concealment would distort a tone. That also works while packets
// are forwarded. Other codecs have state, so the mixer searches their decoded audio (TickInfo.NeedsSearch).

// ToneSearch says when to look for the tones of a peer that has negotiated telephone events.
type ToneSearch uint8

const (
	// SearchNever is for a party of a bridge, whose tones reach the other party in the audio.
	SearchNever ToneSearch = iota
	// SearchUntilEvent is for a conference, where a caller stays for long. Only G.711 is cheap enough for that.
	SearchUntilEvent
	// SearchAlways is for menus and access codes.
	SearchAlways
)

const (
	// watchedKeys is for how many telephone events the audio is checked for a tone besides: those of an access code.
	watchedKeys = 6
	// watchTime is how long each check lasts. The tone has passed the jitter buffer by then.
	watchTime = time.Second
	// longestGap is the most audio that may be lost within one tone, in samples of G.711.
	longestGap = 8 * int32(keyTimeout/time.Millisecond)
)

// tones is what a session knows about the tones in its peer's audio. The session's lock guards it.
type tones struct {
	search     ToneSearch
	found      bool          // the peer has sent one, although it has telephone events
	fax        bool          // it has sent a fax signal, and no digit since; known only while the route of its bridge is monitored
	events     uint8         // the presses that have come as events, up to watchedKeys
	watchUntil time.Duration // see watchTime
	finder     *toneFinder   // nil unless packets are searched
}

// SearchTones sets when the session looks for tones that it has no other reason to expect.
func (s *Session) SearchTones(when ToneSearch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tones.search = when
}

// FoundTone tells the session that a search of its decoded audio has found a digit.
func (s *Session) FoundTone(d dtmf.Digit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.foundTone(d)
}

func (s *Session) foundTone(d dtmf.Digit) {
	expected, relayed := s.expectsTones(), s.decode.bridge.relays()
	s.tones.found, s.tones.fax = s.agreed.DTMF != 0, false
	if !expected || relayed != s.decode.bridge.relays() {
		s.interrupt()
	}
	s.pushDigit(d, dtmf.ByTone)
}

// noteEvent counts a press that has come as a telephone event.
func (t *tones) noteEvent(now time.Duration) {
	if t.events < watchedKeys {
		t.events++
		t.watchUntil = now + watchTime
	}
}

// expectsTones reports whether the peer's tones are digits that must be kept from its listeners, or be passed on in a controlled way.
// A party that takes only tones would otherwise get a key twice from a peer that sends it in two ways.
func (s *Session) expectsTones() bool {
	return s.agreed.DTMF == 0 || s.tones.found || s.decode.bridge != nil && s.decode.bridge.route.Tones
}

// searchesTones reports whether the peer's audio must be searched now.
func (s *Session) searchesTones(now time.Duration) bool {
	switch t := &s.tones; {
	case s.expectsTones():
		return true
	case now < t.watchUntil:
		return s.decode.law != nil || !s.decode.bridge.relays()
	case t.search == SearchNever || s.agreed.Profile.ICE: // a browser has no tones
		return false
	default:
		return t.search == SearchAlways || t.events == 0 && s.decode.law != nil
	}
}

// findTones searches a packet of audio if that is due. It may blank a tone in the payload.
func (s *Session) findTones(p *rtp.Packet, now time.Duration) {
	if s.decode.law != nil && s.searchesTones(now) {
		s.searchPacket(p, now)
	} else {
		s.tones.finder = nil // most peers are searched only while they enter a code
	}
}

func (s *Session) searchPacket(p *rtp.Packet, now time.Duration) {
	if s.tones.finder == nil {
		s.tones.finder = new(toneFinder)
	}
	f, bridge := s.tones.finder, s.decode.bridge
	var samples [maxPayload]int16
	pcm := samples[:min(len(p.Payload), maxPayload)]
	inOrder := f.advance(&p.Header, len(pcm))
	inTone := f.digits.Suspect()
	if inOrder {
		_, _ = s.decode.law.Decode(pcm, p.Payload[:len(pcm)]) // the lengths are equal
		digit, found := f.digits.Process(pcm)
		if found {
			s.foundTone(digit)
		}
		bridge.takeTone(digit, inTone, now)
		if bridge != nil && bridge.route.Monitored && !s.tones.fax {
			s.tones.fax = f.fax.Process(pcm)
		}
	}
	if (inTone || f.digits.Suspect()) && bridge.blanksTone() {
		blank(s.decode.law, p.Payload)
	}
}

func blank(law *g711.Law, payload []byte) {
	var silence [1]byte
	_, _ = law.Encode(silence[:], []int16{0}) // the lengths are equal
	for i := range payload {
		payload[i] = silence[0]
	}
}

// toneFinder follows a stream of G.711 packets.
type toneFinder struct {
	begun     bool
	sequence  uint16 // of the newest packet
	ssrc, end uint32 // end is the timestamp after that packet
	digits    dtmf.Detector
	fax       dtmf.FaxDetector
}

// advance tells the detector about the audio that is missing before a packet. It returns false for a late packet, which is left out.
func (f *toneFinder) advance(h *rtp.Header, samples int) bool {
	continues := f.begun && h.SSRC == f.ssrc
	if continues && f.sequence-h.SequenceNumber < reorderWindow {
		return false
	}
	switch gap := int32(h.Timestamp - f.end); {
	case !continues || gap > longestGap || gap > 0 && h.SequenceNumber == f.sequence+1: // the latter is silence suppression
		f.digits.Pause()
	case gap > 0:
		f.digits.Lost(int(gap))
	}
	f.begun, f.sequence, f.ssrc, f.end = true, h.SequenceNumber, h.SSRC, h.Timestamp+uint32(samples)
	return true
}

// pause stands for a packet of comfort noise.
func (t *tones) pause() {
	if t.finder != nil {
		t.finder.digits.Pause()
	}
}
