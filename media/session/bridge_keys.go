package session

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/dtmf"
)

// Alarm panels and care phones signal by the length and pace of their keys. So between two parties who use the same method, keys pass in
// the media. Otherwise the call's owner gets only the digit, and has it made anew.

const (
	// keyTimeout ends a key whose last packets are lost. Senders repeat theirs every 50 ms (RFC 4733 section 2.5.1.2).
	keyTimeout = 250 * time.Millisecond
	// shortestKey is the least length of a key, and of the pause after it (ITU-T Q.24).
	shortestKey = 2 * FrameTime
	// eventEnd is the E bit of a telephone event.
	eventEnd = 0x80
)

// Key is a telephone event's report on a key press.
type Key struct {
	begins, ended bool
	code, volume  byte
	length        time.Duration
}

func keyOf(event []byte, clock int, begins bool) Key {
	length := time.Duration(binary.BigEndian.Uint16(event[2:])) * time.Second / time.Duration(clock)
	return Key{begins, event[1]&eventEnd != 0, event[0], event[1] &^ eventEnd, length}
}

// forwardedKey is the last key that a Forwarder has sent. If that stops while the key is held, the listener's keyPlayer continues it.
type forwardedKey struct {
	key       Key
	timestamp uint32        // in the listener's stream
	until     time.Duration // see keyTimeout
}

func (f *forwardedKey) note(k Key, timestamp uint32, now time.Duration) {
	if timestamp == f.timestamp { // its packets may be reordered
		k.length, k.ended = max(k.length, f.key.length), k.ended || f.key.ended
	}
	*f = forwardedKey{k, timestamp, now + keyTimeout}
}

func (f *forwardedKey) handOver(to *keyPlayer, now time.Duration) {
	if !f.key.ended && now < f.until {
		*to = keyPlayer{queue: []Key{f.key}, timestamp: f.timestamp, played: max(f.key.length, 1)} // with 0 it would begin anew
	}
}

// keyRelay is the state of the keys that a party presses.
type keyRelay struct {
	eventPasses, tonePasses bool // the current key does, in that form

	passed  []byte // digits that Passed has not been asked about; at most maxDigits
	reports []Key  // for a listener who is mixed; likewise

	forwardClock int  // the listener's eventClock while a Forwarder runs, or else 0
	forwarded    bool // that has had the current key from its beginning

	signalled []Press // the last digits that have not passed, and so are made anew; at most maxPresses
}

// Passed reports whether a digit that the peer has pressed has reached the other party in the media. Call it once for each digit.
func (b *BridgeEnd) Passed(d dtmf.Digit) bool {
	b.session.mu.Lock()
	defer b.session.mu.Unlock()
	k := &b.keys
	_, later, passed := bytes.Cut(k.passed, []byte{byte(d)})
	if passed {
		k.passed = later
	} else {
		k.signalled = append(k.signalled[max(0, len(k.signalled)+1-maxPresses):], Press{d, b.session.ticked})
		b.session.tones.watchUntil = b.session.ticked + dtmf.MaxSkew // an INFO may follow its tone, so only the next key shows one
	}
	return passed
}

// admit reports whether a new key may pass in the media, and notes that it does. It may not if it has come another way, and was made anew.
func (k *keyRelay) admit(d dtmf.Digit, now time.Duration) bool {
	if i := slices.IndexFunc(k.signalled, func(p Press) bool { return p.Digit == d && now-p.At <= dtmf.MaxSkew }); i >= 0 {
		k.signalled = k.signalled[i+1:]
		return false
	}
	k.passed = append(k.passed[max(0, len(k.passed)+1-maxDigits):], byte(d))
	return true
}

// takeEvent takes an event of the newest key, with its digit if it is the first one. It reports whether a Forwarder must send it. The lock is
// held, and b may be nil.
func (b *BridgeEnd) takeEvent(p *rtp.Packet, first dtmf.Digit, now time.Duration) bool {
	if b == nil {
		return false
	}
	s, k := b.session, &b.keys
	clock := eventClock(&s.agreed)
	if first != 0 {
		k.eventPasses = b.route.Events && !s.held && k.admit(first, now)
		k.forwarded = k.forwardClock == clock
	}
	if !k.eventPasses || !b.route.Events || !b.pass(p, b.route, now) || b.route.Link != nil {
		return false
	}
	if !k.forwarded && len(k.reports) < maxDigits {
		k.reports = append(k.reports, keyOf(p.Payload, clock, first != 0))
		s.interrupt()
	}
	return k.forwarded
}

// takeTone follows the search of a packet, with the digit that was found in it or 0. sounded is set if a tone had begun before.
//
// Tones pass only to a party that takes nothing else, and not from a peer that also sends events: those are made anew as tones.
func (b *BridgeEnd) takeTone(found dtmf.Digit, sounded bool, now time.Duration) {
	if b == nil {
		return
	}
	s, k := b.session, &b.keys
	if !sounded {
		k.tonePasses = s.tones.events == 0
	}
	if found != 0 {
		k.tonePasses = s.tones.events == 0 && b.relays() && !b.route.Events && !s.held && k.admit(found, now)
	}
}

// blanksTone reports whether the tone that sounds must be removed from relayed audio, because the other party gets the key by other means.
func (b *BridgeEnd) blanksTone() bool {
	return b != nil && (b.relays() || b.overlap > 0) && (b.route.Events || !b.keys.tonePasses)
}

// Keys takes the reports on the peer's keys that no Forwarder has sent. They are for the other party's Play.
func (b *BridgeEnd) Keys() (reports []Key) {
	b.session.mu.Lock()
	defer b.session.mu.Unlock()
	reports, b.keys.reports = b.keys.reports, nil
	return reports
}

// Play sends the peer the other party's keys in place of mixed audio, for as long as they are pressed.
func (b *BridgeEnd) Play(reports []Key) {
	b.session.mu.Lock()
	defer b.session.mu.Unlock()
	p := &b.player
	for _, k := range reports {
		switch last := len(p.queue) - 1; {
		case k.begins && len(p.queue) < maxDigits && b.session.sending():
			p.queue, p.idle = append(p.queue, k), 0
		case !k.begins && last >= 0 && p.queue[last].code == k.code:
			known := &p.queue[last]
			known.length, known.ended, p.idle = max(known.length, k.length), known.ended || k.ended, 0
		}
	}
}

// keyPlayer makes the telephone events of Play.
type keyPlayer struct {
	queue     []Key
	timestamp uint32        // at the beginning of the first
	played    time.Duration // of the first
	idle      time.Duration // since the last report
	pause     time.Duration // until the next may begin
}

// send takes the place of a frame of audio, unless it returns false. The session's lock is held.
func (p *keyPlayer) send(s *Session, by *Traffic) bool {
	if s.agreed.DTMF == 0 {
		*p = keyPlayer{}
	}
	if p.pause > 0 || len(p.queue) == 0 {
		p.pause = max(p.pause-FrameTime, 0)
		return false
	}
	k, begins := p.queue[0], p.played == 0
	if begins {
		p.timestamp = s.encode.header.Timestamp
	}
	p.played += FrameTime
	p.idle += FrameTime
	duration, copies := min(p.played*time.Duration(eventClock(&s.agreed))/time.Second, math.MaxUint16), 1
	if p.played >= max(k.length, shortestKey) && (k.ended || len(p.queue) > 1 || p.idle > keyTimeout) {
		k.volume |= eventEnd
		p.queue, p.played, p.pause, copies = p.queue[1:], 0, shortestKey, 3 // RFC 4733 section 2.5.1.4
	}
	for range copies {
		copy(by.room(), []byte{k.code, k.volume, byte(duration >> 8), byte(duration)})
		s.putEvent(p.timestamp, begins, by)
	}
	s.encode.pause(uint32(s.agreed.Format.ClockRate / 50))
	return true
}
