package session

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// g711Format is the RelayFormat of both laws at any packet time: a table converts them, and their packets can be cut anywhere.
const g711Format = "G.711"

// RelayFormat is equal for two parties who can be sent each other's payloads.
func RelayFormat(m offeranswer.Media) string {
	f := m.Format
	if lawOf(f) != nil {
		return g711Format
	}
	return fmt.Sprintf("%s/%d/%v/%d;%s", f.Name, f.SampleRate, m.PacketTime, codec.Parameters(f.Peer).Int("maxaveragebitrate", 0), f.Fmtp)
}

// Route says which packets of a party go to the other party of its bridge as they are. With the zero value none do.
type Route struct {
	// Format is the other party's RelayFormat. The audio is relayed while it has the same one.
	Format string
	// Events is set if the other party takes telephone events, and Tones if it is known to take none.
	Events, Tones bool
	// Monitored is set if some node decodes the audio besides, as for a recording. Only G.711 is relayed then.
	Monitored bool
	// Link leads to the other party's node, where a Remote takes the datagrams. It is nil if that is this node. It must be comparable.
	Link interface{ Send(datagram []byte) }
}

const (
	// relayCost and relayBurst limit a party to 200 packets a second, and 100 at once: enough for 10 ms of audio in each, beside events.
	relayCost, relayBurst = 5 * time.Millisecond, 500 * time.Millisecond
	// overlapPackets are still relayed after the mixer has taken over, so that the other node can fade from one to the other.
	overlapPackets = 10
)

// BridgeEnd is a session's end of a two-party call. It decides about each packet of the peer, whether a Forwarder or a mixer reads it.
// Its methods are safe for concurrent use: the session's lock guards it.
type BridgeEnd struct {
	session *Session
	route   Route
	format  string // the session's RelayFormat
	digest  uint32 // of format

	stalled      bool          // the packets are a backlog
	credit, last time.Duration // a token bucket, and when it was filled
	overlap      int           // packets left for previous
	previous     Route
	datagram     []byte

	keys   keyRelay
	player keyPlayer
}

// NewBridgeEnd gives a session its end, without a route.
func NewBridgeEnd(s *Session) *BridgeEnd {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.decode.bridge = &BridgeEnd{session: s}
	s.decode.bridge.negotiated()
	return s.decode.bridge
}

// SetRoute changes the route of a party who is heard.
func (b *BridgeEnd) SetRoute(r Route) {
	b.session.mu.Lock()
	defer b.session.mu.Unlock()
	if r == b.route {
		return
	}
	if b.exports() {
		b.overlap, b.previous = overlapPackets, b.route
	}
	b.route, b.keys.signalled = r, nil // it may have those that had no route
	b.session.interrupt()
}

// Mute drops the route at once.
func (b *BridgeEnd) Mute() {
	b.session.mu.Lock()
	defer b.session.mu.Unlock()
	b.route, b.overlap = Route{}, 0
}

// negotiated is called when the session's media has changed. The lock is held, and b may be nil; so it is in the methods below.
func (b *BridgeEnd) negotiated() {
	if b == nil {
		return
	}
	m := &b.session.agreed
	b.format = RelayFormat(*m)
	b.digest = digestOf(b.format)
}

func digestOf(format string) uint32 { return crc32.ChecksumIEEE([]byte(format)) }

// relays reports whether the other party can be sent the peer's audio as it is.
func (b *BridgeEnd) relays() bool { return b != nil && b.relaysBy(&b.route) }

func (b *BridgeEnd) relaysBy(r *Route) bool {
	switch s := b.session; {
	case b.format != r.Format:
		return false
	case s.decode.law == nil: // only the mixer could find its tones
		return !r.Monitored && !s.expectsTones()
	default:
		// Blanking a relayed tone leaves its onset, which is too short for a recording's filter and may give a PIN away. A fax has none.
		return !r.Monitored || !s.expectsTones() || s.tones.fax
	}
}

// exports reports whether that party is at another node, too.
func (b *BridgeEnd) exports() bool { return b.relays() && b.route.Link != nil }

func (b *BridgeEnd) setStalled(stalled bool) {
	if b != nil {
		b.stalled = stalled
	}
}

// takeAudio takes a packet of audio or comfort noise, and reports whether it may pass.
func (b *BridgeEnd) takeAudio(p *rtp.Packet, now time.Duration) bool {
	if b == nil {
		return false
	}
	route := b.route
	switch {
	case b.relays():
		b.overlap = 0
	case b.overlap > 0 && b.relaysBy(&b.previous):
		b.overlap--
		route = b.previous
	default:
		return false
	}
	return !b.stalled && b.pass(p, route, now)
}

// pass reports whether a packet is within the limits. It sends such a one to the other node, if there is one.
func (b *BridgeEnd) pass(p *rtp.Packet, route Route, now time.Duration) bool {
	b.credit, b.last = min(b.credit+now-b.last, relayBurst), now
	if b.session.held || b.credit < relayCost || len(p.Payload) == 0 || len(p.Payload) > maxPayload {
		return false
	}
	b.credit -= relayCost
	if route.Link != nil {
		b.datagram = appendRemote(b.datagram[:0], p, &b.session.agreed, b.digest)
		route.Link.Send(b.datagram)
	}
	return true
}

// eventClock returns the clock rate of telephone events in Hz, or 0 if there are none.
func eventClock(m *offeranswer.Media) int {
	if m.DTMF == 0 {
		return 0
	}
	return cmp.Or(m.DTMFClock, m.Format.ClockRate)
}
