package session

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
)

// A datagram between the nodes of a bridge has the digest of the sender's RelayFormat in four octets, its eventClock in kHz in one, and then
// its RTP packet without extensions. G.711 and comfort noise have their static payload types.
const remotePrefix, remoteAudio, remoteEvent = 5, 96, 101

// g711Codecs decodes either law, even at a node that offers only one.
var g711Codecs = sync.OnceValue(func() *codec.Registry { return codec.NewRegistry(codec.PCMU(), codec.PCMA()) })

func appendRemote(b []byte, p *rtp.Packet, m *offeranswer.Media, digest uint32) []byte {
	kind := byte(remoteAudio)
	switch {
	case m.DTMF != 0 && p.PayloadType == m.DTMF:
		kind = remoteEvent
	case isNoise(m, p.PayloadType):
		kind = offeranswer.StaticNoise
	case m.Format.Name == "PCMU":
		kind = 0
	case m.Format.Name == "PCMA":
		kind = 8
	}
	if p.Marker {
		kind |= 1 << 7
	}
	b = append(binary.BigEndian.AppendUint32(b, digest), byte(eventClock(m)/1000), 2<<6, kind)
	b = binary.BigEndian.AppendUint16(b, p.SequenceNumber)
	b = binary.BigEndian.AppendUint32(b, p.Timestamp)
	return append(binary.BigEndian.AppendUint32(b, p.SSRC), p.Payload...)
}

const (
	// remoteIdle is how long a Remote stays active after its last datagram.
	remoteIdle = time.Second
	// maxRemoteQueue holds the burst that a BridgeEnd allows. More is dropped.
	maxRemoteQueue = int(relayBurst / relayCost)
)

// Remote is the party of a bridge whose call is at another node. That node sends its packets as they are, and this one forwards or decodes
// them as its listener requires. Any goroutine may call Push; the other methods are for the mixer.
type Remote struct {
	session *Session // has no port, and only decodes
	digest  uint32   // of the format that it has
	// The listener's media and codecs. A relayed party has the same format.
	agreed   offeranswer.Media
	registry *codec.Registry
	taken    []sockets.Datagram

	mu      sync.Mutex // only that of a remoteFlows is taken under it
	queue   []sockets.Datagram
	active  bool
	arrived time.Duration
	flow    *flow // nil unless it is forwarded
	flows   *remoteFlows
}

// NewRemote returns an idle Remote, which must be closed.
func NewRemote() *Remote {
	s := &Session{registry: g711Codecs()}
	s.tones.events = watchedKeys // the party's own node looks for tones
	s.agreed = offeranswer.Media{Format: codec.PCMU().Format, DTMF: remoteEvent, ComfortNoise: offeranswer.StaticNoise}
	_ = s.changeFormat(s.agreed) // G.711 cannot fail
	NewBridgeEnd(s).SetRoute(Route{Events: true})
	return &Remote{session: s}
}

// Push queues a copy of a datagram, and reports whether the party was idle.
func (r *Remote) Push(datagram []byte, now time.Duration) (wasIdle bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.queue); n < maxRemoteQueue {
		if n == cap(r.queue) {
			r.queue = append(r.queue, sockets.Datagram{})
		}
		r.queue = r.queue[:n+1] // with the memory of an earlier one
		r.queue[n].Data = append(r.queue[n].Data[:0], datagram...)
		if n == 0 && r.flow != nil {
			r.flows.report(r.flow)
		}
	}
	wasIdle, r.active, r.arrived = !r.active, true, now
	return wasIdle
}

// take empties the queue. The datagrams are valid until the next call.
func (r *Remote) take(now time.Duration) (_ []sockets.Datagram, active bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.taken, r.queue = r.queue, r.taken[:0]
	r.active = r.active && now-r.arrived < remoteIdle
	return r.taken, r.active
}

// watch has Push report a flow, or none if that is nil.
func (r *Remote) watch(f *flow, to *remoteFlows) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.flow, r.flows = f, to
	if f != nil {
		to.report(f) // the queue may not be empty
	}
}

// Receive processes the datagrams since the last tick. listener may be nil. It returns when the last audio came, and false if the party is
// idle until Push says otherwise.
func (r *Remote) Receive(listener *Session, now time.Duration, by *Traffic) (heard time.Duration, active bool) {
	if listener != nil {
		r.agreed, r.registry = listener.Agreed(), listener.registry
	}
	datagrams, active := r.take(now)
	s := r.session
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range datagrams {
		if r.accept(&by.packet, d.Data, now) {
			s.takeAccepted(&by.packet, now)
		}
	}
	if by.in.Stalled || !active {
		s.decode.buffer.Reset()
	}
	return s.last, active
}

// accept is Session.accept. The session's lock is held.
func (r *Remote) accept(p *rtp.Packet, datagram []byte, now time.Duration) bool {
	s := r.session
	if s.closed || len(datagram) < remotePrefix || p.Unmarshal(datagram[remotePrefix:]) != nil || len(p.Payload) > maxPayload {
		return false
	}
	s.agreed.DTMFClock = 1000 * int(datagram[remotePrefix-1])
	if digest := binary.BigEndian.Uint32(datagram); p.PayloadType != remoteEvent && p.PayloadType != offeranswer.StaticNoise {
		if (digest != r.digest || int(p.PayloadType) != s.agreed.Format.PayloadType) && !r.adopt(digest, p.PayloadType) {
			return false
		}
		s.last = now
	}
	s.followSSRC(&p.Header)
	return true
}

// adopt changes to the format of a packet, and reports whether that is known. The session's lock is held.
func (r *Remote) adopt(digest uint32, payloadType uint8) bool {
	s := r.session
	m := s.agreed
	switch {
	case payloadType == 0:
		m.Format, s.registry = codec.PCMU().Format, g711Codecs()
	case payloadType == 8:
		m.Format, s.registry = codec.PCMA().Format, g711Codecs()
	case payloadType == remoteAudio && r.registry != nil && digest == digestOf(RelayFormat(r.agreed)):
		m.Format, s.registry = r.agreed.Format, r.registry
		m.Format.PayloadType = remoteAudio
	default:
		return false
	}
	s.interrupt()
	if s.changeFormat(m) != nil {
		return false
	}
	s.agreed, r.digest = m, digest
	return true
}

// Read is Session.Read.
func (r *Remote) Read(pcm []int16) (n int, status playout.Status) { return r.session.Read(pcm) }

// Keys is BridgeEnd.Keys.
func (r *Remote) Keys() []Key { return r.session.decode.bridge.Keys() }

// Close frees the codec. Closing twice is harmless.
func (r *Remote) Close() {
	s := r.session
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.closed = true
		s.release()
	}
}

// remoteFlows is to a worker's Remotes what a sockets.Watcher is to its sessions.
type remoteFlows struct {
	mu            sync.Mutex
	ready, polled []*flow
}

func (r *remoteFlows) report(f *flow) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ready = append(r.ready, f)
}

// poll returns the flows that have datagrams. The list is valid until the next call.
func (r *remoteFlows) poll() []*flow {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.polled)
	r.polled, r.ready = r.ready, r.polled[:0]
	return r.polled
}
