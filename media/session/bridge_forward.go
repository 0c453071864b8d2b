package session

import (
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
)

// A modem does not survive a switch to mixing. So the Forwarder of a bridge goes on through keys, pauses, late packets and a new SSRC.

// bridgeFlow is what a flow of a bridge has besides.
type bridgeFlow struct {
	remote     *Remote      // the source, or nil if that is a session of this node
	g711       *g711Adapter // nil for other codecs
	eventClock int          // of the listener
	filling    bool         // the source pauses, and the listener is sent silence or comfort noise
	key        forwardedKey
}

// bridgeSide is the state of a party with which forwarding begins.
type bridgeSide struct {
	session    *Session
	format     forwardFormat
	digest     uint32
	eventClock int
	packetTime time.Duration
}

// side receives for the session, and reports whether it can be forwarded now.
func (b *BridgeEnd) side(exports bool, now time.Duration, by *Traffic) (bridgeSide, bool) {
	s := b.session
	s.receive(now, by)
	s.mu.Lock()
	defer s.mu.Unlock()
	return bridgeSide{s, s.forwardFormat(), b.digest, eventClock(&s.agreed), s.agreed.PacketTime}, b.ready() && b.exports() == exports
}

// ready is Session.forwardable for a bridge. The lock is held.
func (b *BridgeEnd) ready() bool {
	s := b.session
	keys := s.digits.held > 0 || s.outgoingDigits.now != nil || len(s.outgoingDigits.waiting)+len(b.player.queue)+len(b.keys.reports) > 0
	return b.relays() && !keys && !s.closed && !s.held && s.sending() && s.agreed.Direction.Receives()
}

// Forward is StartForwarding for a bridge whose parties are both at this node.
func (b *BridgeEnd) Forward(other *BridgeEnd, now time.Duration, by *Traffic) *Forwarder {
	x, xReady := b.side(false, now, by)
	y, yReady := other.side(false, now, by)
	if !xReady || !yReady || x.digest != y.digest {
		return nil
	}
	return startFlows([2]flow{x.flowTo(y), y.flowTo(x)}, now, by)
}

// ForwardRemote is Forward with a party at another node.
func (b *BridgeEnd) ForwardRemote(r *Remote, now time.Duration, by *Traffic) *Forwarder {
	here, ready := b.side(true, now, by)
	r.Receive(b.session, now, by)
	if !ready || r.digest != here.digest {
		return nil
	}
	inbound := bridgeSide{session: r.session, format: r.session.forwardFormat(), packetTime: here.packetTime}.flowTo(here)
	inbound.bridge.remote = r
	return startFlows([2]flow{here.flowTo(bridgeSide{}), inbound}, now, by)
}

// Monitor sets whether the forwarded audio also goes to the jitter buffers, from which the owner then reads it in each tick. The listeners
// get it as before. It is for a bridge with G.711, whose decoder has no state.
func (f *Forwarder) Monitor(on bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.monitor(on)
}

func (f *Forwarder) monitor(on bool) {
	if f.monitored && !on {
		for i := range f.flows {
			f.flows[i].with(f.flows[i].from, func(s *Session) { s.decode.buffer.Suspend(0) }) // the listener has had that audio
		}
	}
	f.monitored = on
}

// flowTo returns the flow to a listener. That is the zero value if it is at another node.
func (from bridgeSide) flowTo(to bridgeSide) flow {
	f := flow{from: from.session, to: to.session, format: from.format, toFormat: to.format}
	f.bridge = &bridgeFlow{eventClock: to.eventClock}
	size, law := min(from.format.size*int((from.packetTime+FrameTime-1)/FrameTime), maxPayload), lawOf(from.format.codec)
	if law != nil {
		f.bridge.g711 = &g711Adapter{from: law, to: lawOf(to.format.codec), size: 8 * int(to.packetTime/time.Millisecond)}
		size = 8 * int(codec.MaxPacketTime/time.Millisecond)
	}
	f.recent = newRecent(size)
	return f
}

// attachBridge is the rest of attach. The source's lock is held.
func (f *flow) attachBridge(by *Traffic) bool {
	end := f.from.decode.bridge
	end.keys.forwardClock, end.keys.forwarded = f.bridge.eventClock, false
	f.bridge.filling = !f.buffer.Flowing()
	if r := f.bridge.remote; r != nil {
		r.watch(f, &by.remotes)
		return len(end.keys.reports) == 0
	}
	return end.ready() && by.watcher.Add(&f.watch, f.from.place) == nil
}

// detachBridge undoes that. The source's lock is held.
func (f *flow) detachBridge() {
	keys := &f.from.decode.bridge.keys
	keys.forwardClock, keys.forwarded = 0, false
	if r := f.bridge.remote; r != nil {
		r.watch(nil, nil)
	}
}

// relayAll passes on the packets that have arrived. The forwarder's lock is held.
func (f *flow) relayAll(now time.Duration, by *Traffic) {
	var datagrams []sockets.Datagram
	if r := f.bridge.remote; r != nil {
		datagrams, _ = r.take(now)
	} else {
		datagrams = f.watch.Take(by.in, by.limit())
	}
	for _, d := range datagrams {
		if h, passes := f.admit(d, now, by); passes {
			f.relay(h, by.packet.Payload, now, by)
		}
	}
}

// admit reads a datagram into by.packet, and reports whether it passes.
func (f *flow) admit(d sockets.Datagram, now time.Duration, by *Traffic) (h relayed, passes bool) {
	s, p, remote := f.from, &by.packet, f.bridge.remote
	s.mu.Lock()
	defer s.mu.Unlock()
	if remote != nil && !remote.accept(p, d.Data, now) || remote == nil && !f.accept(d, now, by) {
		return h, false
	}
	s.decode.bridge.setStalled(by.in.Stalled)
	switch h = s.described(p); {
	case h.event:
		passes = s.takeEvent(p, now)
		h.press = s.press
	case h.noise:
		s.takeAccepted(p, now)
		f.bridge.filling = true
	case f.forwarder.interrupted.Load() || len(p.Payload) > f.recent.size:
		s.interrupt()
		s.takeAccepted(p, now)
	default:
		s.decode.comfort.audio()
		s.findTones(p, now)
		if f.forwarder.monitored && !by.in.Stalled {
			s.decode.buffer.Push(p.SequenceNumber, p.Timestamp, p.Payload, now)
		} else {
			s.decode.buffer.Pass(p.SequenceNumber, p.Timestamp, now)
		}
		passes = remote != nil && !by.in.Stalled || s.decode.bridge.takeAudio(p, now)
	}
	f.forwarder.digits = f.forwarder.digits || remote == nil && s.digits.held > 0
	return h, passes
}

func (f *flow) relay(h relayed, payload []byte, now time.Duration, by *Traffic) {
	g711 := f.bridge.g711
	if f.last < by.stalled && (g711 == nil || !g711.cutting) { // the dropped backlog must not look like loss on the network
		f.with(f.to, func(s *Session) {
			if splice := &s.encode.splice; splice.ssrc == h.SSRC {
				splice.sequence, splice.skipped = s.encode.header.SequenceNumber-h.SequenceNumber, 0
			}
		})
	}
	f.last, f.bridge.filling, h.codec = now, false, f.toFormat.codec.Name
	if !h.event {
		f.recent.add(payload)
	}
	switch {
	case f.to == nil: // the BridgeEnd has sent it
	case g711 != nil:
		g711.relay(f.to, h, payload, now, by)
	default:
		f.to.relay(h, payload, now, by)
	}
	if h.event && f.bridge.eventClock != 0 {
		f.with(f.to, func(s *Session) {
			f.bridge.key.note(keyOf(payload, f.bridge.eventClock, false), s.encode.key.segment, now)
		})
	}
}

// fill sends a frame in each tick of a pause, which the listener needs for its media timeout and its NAT. The forwarder's lock is held.
func (f *flow) fill(now time.Duration, by *Traffic) {
	pauses := func() bool {
		return (f.bridge.filling || now-max(f.last, by.stalled) > maxPause) && !f.forwarder.interrupted.Load()
	}
	if pauses() {
		f.relayAll(now, by) // in case a pass has ended in a panic
	}
	if !pauses() {
		return
	}
	pcm := by.Scratch().Narrow(f.format.codec.SampleRate / 50)
	clear(pcm)
	f.with(f.from, func(s *Session) {
		if !f.forwarder.monitored { // or else the mixer reads the buffer
			s.decode.buffer.Advance() // there is no audio to continue
		}
		s.decode.comfort.fill(pcm, playout.Silence)
	})
	if missed := int((now-f.last)/FrameTime) - 1 - by.missed; missed > 0 {
		f.with(f.to, func(s *Session) { s.encode.pause(uint32(missed * s.agreed.Format.ClockRate / 50)) })
	}
	f.last, f.bridge.filling, f.recent.added, f.recent.decoded = now, true, 0, 0
	if f.to != nil {
		by.Send(f.to, pcm)
	}
}
