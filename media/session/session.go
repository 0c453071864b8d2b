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
	maxDrain     = 32                                               // packets taken in a tick: 32 times what a caller sends; more wait in the inbox, or find it full
	maxBacklog   = 4096                                             // the same after a stall: more than an inbox holds
	maxDigits    = 32                                               // digits waiting to be taken; more are dropped and counted
	maxFrame     = 960                                              // samples of 20 ms at 48 kHz
	maxPayload   = sockets.MaxSent - headerLength - secure.Overhead // octets of the largest payload that is sent: 60 ms of 64 kbit/s has 480
	headerLength = 12
)

// Session is one caller's RTP and RTCP. All methods are safe for concurrent use.
type Session struct {
	// What each tick needs comes first, for the processor's cache: see warm.
	mu         sync.Mutex // of the whole session
	place      *sockets.Endpoint
	closed     bool
	held       bool   // see SetHeld
	clashes    bool   // see Clashes
	newest     newest // the last packet that was no telephone event
	decode     decoding
	encode     encoding
	digits     digitQueue
	pressing   pressing
	reports    reports
	stats      Counts
	encryption *encryption   // nil: it has always been plain
	later      *later        // nil: none had to wait yet
	last       time.Duration // when the last packet was taken, or the format agreed
	withheld   time.Duration // see Withhold
	rating     time.Duration // when what has arrived is rated next
	followAt   time.Duration // from when the peer's codec may be followed again; 0 if it never was

	source   source
	agreed   offeranswer.Media
	events   dtmf.Receiver
	metering metering
	ports    *sockets.Ports
	service  netip.Addr // see Prefer
	registry *codec.Registry

	forwarder *Forwarder // nil unless its audio is forwarded
}

// decoding is the receiving half: of what was negotiated.
type decoding struct {
	rate    int // Hz of the frames that Read gives; 0 before the first Apply
	buffer  *playout.Buffer
	decoder codec.Decoder // that of buffer
	comfort comfort
	ssrc    uint32
	known   bool // ssrc is set
}

// encoding is the sending half.
type encoding struct {
	pack   packer
	kind   Kind    // what Shared encodings it can use
	pauses bool    // see codec.Format.Pauses
	memory bool    // the codec has some
	shared *Shared // whose packets were sent last; nil: those of pack
	header rtp.Header
	marker bool          // the next packet is the first after a pause
	step   uint32        // RTP timestamp units per packet
	rest   int           // see evenly
	due    time.Duration // when the last packet left that was relayed, if they leave between ticks
	splice splice        // of what is relayed
}

// Stats is what happened since the session was opened.
type Stats struct {
	Counts
	Playout playout.Stats
	Quality Quality
}

// Counts are what a session keeps itself: of packets, but for the times.
type Counts struct {
	Received, Sent uint64
	Strays         uint64 // from a source that is not the peer, or not sealed by its key
	Malformed      uint64 // not RTP, or a payload type that was not agreed
	DigitsDropped  uint64
	SendErrors     uint64
	RoundTrip      time.Duration // by the last receiver report that let us know; 0: unknown
	PeerLoss       float64       // share of our packets that the peer lost lately, 0..1
	PeerJitter     time.Duration
}

// Open takes a place at a port. Nothing is sent, and everything that arrives is a stray, until Apply.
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
	// A receiver of SRTP that misses the first packets must not miss that their numbers have run over (RFC 3711 section 3.3.1).
	s.encode.header = rtp.Header{Version: 2, SSRC: rand.Uint32(), Timestamp: rand.Uint32(), SequenceNumber: rand.N[uint16](1 << 15)}
	return s, nil
}

// Apply puts a negotiation into force. What can go on goes on: our SSRC and
// sequence numbers always, the jitter buffer if the codec is the same.
func (s *Session) Apply(m offeranswer.Media, now time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("apply a negotiation: %w", errClosed)
	}
	s.interrupt()
	if same, listed := m.Following(uint8(s.agreed.Format.PayloadType)); listed && s.followAt != 0 && same.Format == s.agreed.Format {
		m = same // a repeated answer does not undo what the peer has chosen
	}
	if s.decode.rate == 0 || m.Format != s.agreed.Format {
		if err := s.changeFormat(m); err != nil {
			return err
		}
	}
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
	if !heldByAddress(&m) && !(m.Profile.ICE && s.agreed.Profile.ICE) { // else the way that was checked holds until another one is
		s.source.arm(m.Remote, now)
	}
	s.agreed = m
	s.tellPort()
	if m.Mux {
		s.place.Multiplex()
	}
	s.last = now
	s.reports.start(now)
	s.settle()
	s.reports.arrived.anew(s.reports.packets)
	if s.rating == 0 {
		s.rating = now + meterInterval
	}
	return nil
}

// packetize sets the length of the packets that are sent.
func (s *Session) packetize(m offeranswer.Media) {
	perPacket := s.decode.rate * int(m.PacketTime/time.Millisecond) / 1000
	s.encode.pack.resize(perPacket, s.decode.rate/50)
	s.encode.rest = evenly(perPacket, s.decode.rate/50)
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
	s.decode.decoder = decoder
	s.decode.buffer = playout.New(playout.Config{Decoder: decoder, ClockRate: m.Format.ClockRate, SampleRate: m.Format.SampleRate})
	s.decode.rate = m.Format.SampleRate
	s.decode.known, s.decode.comfort = false, comfort{}
	s.metering.codec, s.metering.begin = quality.CodecNamed(m.Format.Name, m.Format.SampleRate), quality.Counts{}
	s.encode.memory, s.encode.shared = !c.Stateless, nil
	if s.encode.pauses = m.Format.Pauses(); s.encode.pauses {
		s.decode.buffer.ExpectDTX()
	}
	s.encode.pack = packer{encoder: encoder}
	s.encode.header.PayloadType = uint8(m.Format.PayloadType)
	s.encode.marker = true
	return nil
}

// release gives back what encoder and decoder hold.
func (s *Session) release() {
	release(s.encode.pack.encoder)
	release(s.decode.decoder)
}

func release(encoderOrDecoder any) {
	if c, ok := encoderOrDecoder.(codec.Closer); ok {
		c.Close()
	}
}

// Rate is the sample rate of the frames that Read gives and Send takes, in Hz;
// 0 before the first Apply.
func (s *Session) Rate() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.decode.rate
}

// Agreed is the negotiation in force.
func (s *Session) Agreed() offeranswer.Media {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.agreed
}

// InBand says whether the peer's digits are to be looked for in its audio: no
// telephone events were agreed.
func (s *Session) InBand() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.agreed.DTMF == 0
}

// Silence is how long no packet has come that should have: zero while the peer
// holds the call.
func (s *Session) Silence(now time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decode.rate == 0 || !s.agreed.Direction.Receives() {
		return 0
	}
	return now - s.last
}

// Quiet is how long the peer has given no sign of life, neither RTP nor RTCP. It may rightly send
// nothing while it holds the call, or only listens, or has said that it pauses.
func (s *Session) Quiet(now time.Duration) (quiet time.Duration, rightly bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decode.rate == 0 {
		return 0, true
	}
	return now - max(s.last, s.reports.heard), s.agreed.PeerOnHold || !s.agreed.Direction.Receives() || s.newest.pauses(&s.agreed)
}

// TrustSignalled has packets taken from the addresses in the peer's SDP alone: for
// peers that are known to be behind no NAT. Call it before the first Apply.
func (s *Session) TrustSignalled() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.source.exact = true
	s.tellPort()
}

// Expect says what is known of the peer, so that it cannot have audio sent to others. Call it before
// the first Apply; without it, the SDP is believed.
func (s *Session) Expect(p Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.source.peer, s.source.left = p, p.Patience
	s.tellPort()
}

// Expected is the same as of now, for another node that goes on with the call.
func (s *Session) Expected() Peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.peer
}

// GivenUp says whether the peer is sent nothing any more where its SDP says, for nothing has come from
// there.
func (s *Session) GivenUp() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.source.sure && s.source.peer.Patience > 0 && s.source.left <= 0
}

// Source is whose packets are taken; the zero value until one has come since the peer's
// address was last negotiated.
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
		s.tellPort()
	}
}

// Digit takes the next digit that came as a telephone event (RFC 4733).
func (s *Session) Digit() (dtmf.Digit, bool) {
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

// Close says goodbye by RTCP and gives the place at the port up. Closing twice is harmless.
func (s *Session) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.closed = true
	if s.later != nil {
		s.later.timer.Stop()
	}
	s.sendBye()
	s.release()
	if s.encryption != nil {
		s.encryption.Close()
	}
	s.place.Close()
}

// digitQueue keeps digits in the order they came. It is bounded: a peer that
// floods events loses them, the call goes on.
type digitQueue struct {
	ring        [maxDigits]dtmf.Digit
	first, held uint8
}

func (q *digitQueue) push(d dtmf.Digit) bool {
	if q.held == maxDigits {
		return false
	}
	q.ring[(q.first+q.held)%maxDigits] = d
	q.held++
	return true
}

func (q *digitQueue) pop() (dtmf.Digit, bool) {
	if q.held == 0 {
		return 0, false
	}
	d := q.ring[q.first]
	q.first = (q.first + 1) % maxDigits
	q.held--
	return d, true
}
