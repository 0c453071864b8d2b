package session

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/quality"
	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/sockets"
)

// FrameTime is the length of a tick, and of a frame of audio.
const FrameTime = 20 * time.Millisecond

const (
	maxDrain     = 32                                               // packets read per tick, 32 times the normal rate; more wait in the inbox, or overflow it
	maxBacklog   = 4096                                             // the same after a stall: more than an inbox holds
	maxDigits    = 32                                               // digits waiting to be taken; more are dropped and counted
	maxPayload   = sockets.MaxSent - headerLength - secure.Overhead // octets of the largest payload that is sent: 60 ms of 64 kbit/s has 480
	headerLength = 12
)

// Session is one caller's RTP and RTCP. All methods are safe for concurrent use.
type Session struct {
	// The fields used per tick come first, for cache locality: see warm.
	mu             sync.Mutex // guards the whole session
	place          *sockets.Endpoint
	closed         bool
	held           bool   // see SetHeld
	clashes        bool   // see Clashes
	newest         newest // the last packet other than a telephone event
	tones          tones
	decode         decoding
	encode         encoding
	digits         digitQueue
	outgoingDigits outgoingDigits
	reports        reports
	stats          Counts
	encryption     *encryption    // nil if never encrypted
	delayed        *delayedPacket // nil until first needed
	last           time.Duration  // when the last packet was taken, or the format agreed
	ticked         time.Duration  // the present, to within controlInterval
	withheld       time.Duration  // see Withhold
	rating         time.Duration  // when inbound audio is rated next
	followAt       time.Duration  // from when the peer's codec may be followed again; 0 if it never was

	source   source
	agreed   offeranswer.Media
	events   dtmf.Receiver
	press    pressID // of the newest press that events has had
	metering metering
	ports    *sockets.Ports
	service  netip.Addr // see Prefer
	registry *codec.Registry

	forwarder *Forwarder // nil unless its audio is forwarded
}

// decoding is the receiving half.
type decoding struct {
	rate    int // Hz of Read's frames; 0 before the first Apply
	buffer  *playout.Buffer
	decoder codec.Decoder // used by buffer
	law     *g711.Law     // nil for other codecs
	comfort comfort
	ssrc    uint32     // of the audio
	known   bool       // ssrc is set
	bridge  *BridgeEnd // nil unless the peer has been one of two parties
}

// followSSRC begins anew at another SSRC: there was a transfer behind the peer, or it has restarted. Telephone events do not count, because
// some gateways send them as a stream of their own.
func (s *Session) followSSRC(h *rtp.Header) {
	d := &s.decode
	if d.known && h.SSRC != d.ssrc {
		if s.isEvent(h) {
			return
		}
		d.buffer.Reset()
	}
	d.ssrc, d.known = h.SSRC, true
}

// encoding is the sending half.
type encoding struct {
	pack   packer
	kind   Kind    // selects the usable Shared encodings
	pauses bool    // see codec.Format.UsesDTX
	memory bool    // the codec is stateful
	marker bool    // the next packet is the first after a pause
	step   uint32  // RTP timestamp units per packet
	shared *Shared // the source of the last packets sent; nil: pack
	header rtp.Header
	rest   int           // see pacingSamples
	due    time.Duration // send time of the last relayed packet, if paced
	splice splice        // for relayed packets

	relayed struct { // the newest relayed packet
		at   time.Duration
		next uint16 // the sequence number after it
	}
	key relayedKey
}

// Stats covers the time since the session was opened.
type Stats struct {
	Counts
	Playout playout.Stats
	Quality Quality
}

// Counts are the session's own statistics, in packets except for the times.
type Counts struct {
	Received, Sent uint64
	Strays         uint64 // not from the peer, or not encrypted with its key
	Malformed      uint64 // not RTP, or a payload type that was not agreed
	DigitsDropped  uint64
	SendErrors     uint64
	RoundTrip      time.Duration // from the last usable receiver report; 0: unknown
	PeerLoss       float64       // share of our packets that the peer lost lately, 0..1
	PeerJitter     time.Duration
}

// Open allocates a port slot. Until Apply, nothing is sent, and all inbound packets are strays.
func Open(ports *sockets.Ports, registry *codec.Registry) (*Session, error) {
	return OpenAt(ports, registry, netip.AddrPort{})
}

// OpenAt is Open at a service address, if that is valid. It prefers the port, unless that is 0.
func OpenAt(ports *sockets.Ports, registry *codec.Registry, service netip.AddrPort) (*Session, error) {
	first, _ := ports.Facing(netip.Addr{})
	var place *sockets.Endpoint
	var err error
	if service.Port() == 0 {
		place, err = ports.Open(cmp.Or(service.Addr(), first), demux.Peer{})
	} else {
		place, err = ports.Reopen(service, demux.Peer{})
	}
	if err != nil {
		return nil, fmt.Errorf("open a media session: %w", err)
	}
	s := &Session{ports: ports, registry: registry, place: place, service: service.Addr()}
	// An SRTP receiver that misses the first packets must not miss a rollover (RFC 3711 section 3.3.1).
	s.encode.header = rtp.Header{Version: 2, SSRC: rand.Uint32(), Timestamp: rand.Uint32(), SequenceNumber: rand.N[uint16](1 << 15)}
	return s, nil
}

// Apply applies a negotiation. Our SSRC and sequence numbers always continue, and so does the jitter buffer if the codec is the same.
func (s *Session) Apply(m offeranswer.Media, now time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("apply a negotiation: %w", errClosed)
	}
	if same, listed := m.Following(uint8(s.agreed.Format.PayloadType)); listed && s.followAt != 0 && same.Format == s.agreed.Format {
		m = same // a repeated answer does not undo the peer's choice
	}
	if was := &s.agreed; m.Format != was.Format || eventClock(&m) != eventClock(was) || m.PacketTime != was.PacketTime ||
		m.Direction != was.Direction || m.PeerOnHold != was.PeerOnHold {
		s.interrupt() // but not for a session refresh, which may come in the middle of a fax
	}
	if s.decode.rate == 0 || m.Format != s.agreed.Format {
		if err := s.changeFormat(m); err != nil {
			return err
		}
	}
	s.source.hadPath = s.source.hadPath || s.encryption.keyed() || m.Profile.Keying != offeranswer.DTLS
	if m.Profile.Keying != offeranswer.Plain {
		if err := s.channel().Apply(m.Profile, m.Keys); err != nil {
			return err
		}
		if wasHeld := s.agreed.PeerOnHold || !s.agreed.Direction.Receives(); wasHeld && !m.PeerOnHold && m.Direction.Receives() {
			s.channel().Resumed()
		}
	}
	s.packetize(m)
	s.source.exact = s.source.exact || m.Profile.ICE
	if !heldByAddress(&m) && !(m.Profile.ICE && s.agreed.Profile.ICE) { // otherwise the verified path stays until another is verified
		s.source.arm(m.Remote, now)
	}
	s.agreed = m
	s.decode.bridge.negotiated()
	s.updateDemux()
	if m.Mux {
		s.place.Multiplex()
	}
	s.last = now
	s.reports.start(now)
	s.settle()
	s.reports.arrived.reset(s.reports.packets)
	if s.rating == 0 {
		s.rating = now + meterInterval
	}
	return nil
}

// packetize sets the length of the packets that are sent.
func (s *Session) packetize(m offeranswer.Media) {
	perPacket := s.decode.rate * int(m.PacketTime/time.Millisecond) / 1000
	s.encode.pack.resize(perPacket, s.decode.rate/50)
	s.encode.rest = pacingSamples(perPacket, s.decode.rate/50)
	s.encode.kind = kind(m)
	s.encode.step = uint32(m.Format.ClockRate * int(m.PacketTime/time.Millisecond) / 1000)
}

func (s *Session) changeFormat(m offeranswer.Media) error {
	c, ok := s.registry.Find(m.Format)
	if !ok {
		return fmt.Errorf("apply a negotiation: no codec %s/%d", m.Format.Name, m.Format.ClockRate)
	}
	encoder, err := c.NewEncoder(m.Format)
	if err != nil {
		return fmt.Errorf("start the %s encoder: %w", c.Name, err)
	}
	decoder, err := c.NewDecoder(m.Format)
	if err != nil {
		release(encoder)
		return fmt.Errorf("start the %s decoder: %w", c.Name, err)
	}
	s.release()
	s.decode.decoder, s.decode.law = decoder, lawOf(m.Format)
	s.decode.buffer = playout.New(playout.Config{Decoder: decoder, ClockRate: m.Format.ClockRate, SampleRate: m.Format.SampleRate})
	s.decode.rate = m.Format.SampleRate
	s.decode.known, s.decode.comfort = false, comfort{}
	s.metering.codec, s.metering.begin = quality.CodecNamed(m.Format.Name, m.Format.SampleRate), quality.Counts{}
	s.encode.memory, s.encode.shared = !c.Stateless, nil
	s.encode.pauses = m.Format.UsesDTX()
	if s.encode.pauses {
		s.decode.buffer.ExpectDTX()
	}
	s.encode.pack = packer{encoder: encoder}
	s.encode.header.PayloadType = uint8(m.Format.PayloadType)
	s.encode.marker = true
	return nil
}

// release frees the encoder and decoder.
func (s *Session) release() {
	release(s.encode.pack.encoder)
	release(s.decode.decoder)
}

func release(encoderOrDecoder any) {
	if c, ok := encoderOrDecoder.(codec.Closer); ok {
		c.Close()
	}
}

// Rate returns the sample rate of Read and Send in Hz, or 0 before the first Apply.
func (s *Session) Rate() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.decode.rate
}

// Agreed returns the negotiated media.
func (s *Session) Agreed() offeranswer.Media {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.agreed
}

// InBand reports whether the peer takes DTMF only as tones, because telephone events were not negotiated.
func (s *Session) InBand() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.agreed.DTMF == 0
}

// Silence returns how long expected packets have been missing. It is zero while the peer holds the call.
func (s *Session) Silence(now time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decode.rate == 0 || !s.agreed.Direction.Receives() {
		return 0
	}
	return now - s.last
}

// Quiet returns the time since the peer's last RTP or RTCP. rightly is set if it need not send: it holds the call, only listens, or has
// signalled a pause.
func (s *Session) Quiet(now time.Duration) (quiet time.Duration, rightly bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decode.rate == 0 {
		return 0, true
	}
	return now - max(s.last, s.reports.heard), s.agreed.PeerOnHold || !s.agreed.Direction.Receives() || s.newest.pauses(&s.agreed)
}

// TrustSignalled accepts packets only from the addresses in the SDP, for peers known not to be behind a NAT. Call it before the first
// Apply.
func (s *Session) TrustSignalled() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.source.exact = true
	s.updateDemux()
}

// Expect describes the peer, so that its SDP cannot direct audio at third parties. Call it before the first Apply; without it, the SDP is
// trusted.
func (s *Session) Expect(p Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.source.peer, s.source.left = p, p.ConsentTimeout
	s.updateDemux()
}

// Expected returns the current description of the peer, for failover.
func (s *Session) Expected() Peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.peer
}

// ConsentExpired reports whether sending to the SDP's address has stopped, because nothing has arrived from it.
func (s *Session) ConsentExpired() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.source.sure && s.source.peer.ConsentTimeout > 0 && s.source.left <= 0
}

// Source returns the latched address, or the zero value if no packet has arrived since the peer's address was last negotiated.
func (s *Session) Source() netip.AddrPort {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.locked
}

// Latch continues with the source that another node has had at the same address and port, unless the peer has been heard since.
// A peer behind a NAT is then heard and reached at once, even if it sends nothing.
func (s *Session) Latch(source netip.AddrPort, now time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if source.IsValid() && !s.source.locked.IsValid() && !s.closed {
		s.source.lock(source, now)
		s.updateDemux()
	}
}

// Digit takes the next digit that came as a telephone event (RFC 4733), or as a tone.
func (s *Session) Digit() (dtmf.Digit, dtmf.Method, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.digits.pop()
}

// Stats is a snapshot.
func (s *Session) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.settle()
	st := Stats{Counts: s.stats}
	if s.decode.buffer != nil {
		st.Playout = s.decode.buffer.Stats()
	}
	st.Quality = s.quality(st.Playout)
	return st
}

// Close sends an RTCP BYE and releases the port slot. Closing twice is harmless.
func (s *Session) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.closed = true
	if s.delayed != nil {
		s.delayed.timer.Stop()
	}
	s.sendBye()
	s.release()
	if s.encryption != nil {
		s.encryption.Close()
	}
	s.place.Close()
}
