package session

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/sockets"
)

// At a switch between mixing and forwarding, the listener's decoder begins to follow another encoder. That is inaudible if both
// encoders have just had the same audio, aligned to the sample.

// maxJitter is how long after its last packet a peer counts as pausing, and not as late.
const maxJitter = 3 * FrameTime

// forwardFormat must be equal in both sessions. Payload types and encryption may differ.
type forwardFormat struct {
	codec   codec.Format
	bitRate int // the peer's Opus limit; 0: none
	lead    int // delay of an encoder and a decoder, in samples
	size    int // of the largest payload that is forwarded
}

func (s *Session) forwardFormat() forwardFormat {
	f := forwardFormat{codec: s.agreed.Format, size: 164} // 64 kbit/s, and the header of DVI4
	switch f.codec.Name {
	case "G722":
		f.lead = 22
	case "L16":
		f.size = f.codec.SampleRate / 25
	case "G729":
		f.lead = 40
	case "opus":
		f.lead, f.size = f.codec.SampleRate*65/10_000, 400
		f.bitRate = codec.Parameters(f.codec.Peer).Int("maxaveragebitrate", 0)
	}
	f.codec.PayloadType, f.codec.Peer = 0, ""
	return f
}

// forwardable reports whether the session exchanges nothing but audio, in packets of 20 ms. The lock is held.
func (s *Session) forwardable(now time.Duration) bool {
	if s.closed || s.held || s.decode.rate == 0 || !s.sending() || !s.agreed.Direction.Receives() || s.agreed.PacketTime != FrameTime {
		return false
	}
	if s.expectsTones() || now < s.tones.watchUntil { // only the mixer blanks tones, and searches all codecs
		return false
	}
	if s.digits.held > 0 || s.outgoingDigits.now != nil || len(s.outgoingDigits.waiting) > 0 || s.encode.pack.pending > 0 {
		return false
	}
	_, _, regular := s.decode.buffer.Newest()
	flowing := s.decode.buffer.Flowing() || s.encode.pauses && now-s.last < maxPause
	return regular && flowing && int(s.newest.payloadType) == s.agreed.Format.PayloadType
}

// readyFormat receives for the session, and returns its format if it can be forwarded now.
func (s *Session) readyFormat(now time.Duration, by *Traffic) (forwardFormat, bool) {
	s.receive(now, by)
	s.mu.Lock()
	defer s.mu.Unlock()
	format := s.forwardFormat()
	return format, s.forwardable(now) && int(s.newest.length) <= format.size
}

// StartForwarding replaces one tick's Receive, Read and Send, for two sessions that hear only each other. From then on by.Forward forwards
// their packets. If that is not possible now, it returns nil, and the tick continues as usual.
func StartForwarding(a, b *Session, now time.Duration, by *Traffic) *Forwarder {
	format, ok := a.readyFormat(now, by)
	if other, otherOK := b.readyFormat(now, by); !ok || !otherOK || format != other {
		return nil
	}
	return startFlows([2]flow{
		{from: a, to: b, format: format, toFormat: format, recent: newRecent(format.size)},
		{from: b, to: a, format: format, toFormat: format, recent: newRecent(format.size)},
	}, now, by)
}

func startFlows(flows [2]flow, now time.Duration, by *Traffic) *Forwarder {
	if by.watcher == nil {
		var err error
		if by.watcher, err = sockets.NewWatcher(); err != nil {
			return nil // mixing needs no descriptor
		}
	}
	f := &Forwarder{now: now, flows: flows}
	for i := range f.flows {
		f.flows[i].forwarder, f.flows[i].last, f.flows[i].credit = f, now, maxBurst
	}
	if !f.flows[0].attach(now, by) || !f.flows[1].attach(now, by) {
		f.Stop(false)
		return nil
	}
	for i := range f.flows {
		f.flows[i].start(now, by)
	}
	return f
}

// attach has every later change of the source session interrupt the forwarder.
func (f *flow) attach(now time.Duration, by *Traffic) bool {
	s := f.from
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forwarder, f.watch.Owner, f.buffer = f.forwarder, f, s.decode.buffer
	if f.bridge != nil {
		return s.forwardFormat() == f.format && f.attachBridge(by)
	}
	return s.forwardable(now) && s.forwardFormat() == f.format && by.watcher.Add(&f.watch, s.place) == nil
}

// with calls do under a session's lock, unless the session is nil, has been closed or has changed its codec.
func (f *flow) with(s *Session, do func(*Session)) {
	if s == nil {
		return
	}
	format := f.format
	if s == f.to {
		format = f.toFormat
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && s.forwardFormat() == format {
		do(s)
	}
}

// start sends the last encoded frame, which stands for the source's newest packet.
func (f *flow) start(now time.Duration, by *Traffic) {
	var pcm []int16
	var newest splice
	f.with(f.from, func(s *Session) {
		newest.ssrc = s.decode.ssrc
		newest.sequence, newest.timestamp, newest.known = s.decode.buffer.Newest()
		if pause := now - s.last; pause > maxJitter {
			newest.timestamp += uint32(pause/FrameTime-1) * uint32(s.agreed.Format.ClockRate/50)
		}
		if f.bridge != nil && f.bridge.filling && (now-s.last > maxJitter || !s.decode.known) {
			s.decode.buffer.Advance() // or it would repeat the last audio, however old
		}
		pcm = s.decode.buffer.Suspend(f.format.lead)
	})
	if f.to == nil {
		return
	}
	f.to.send(pcm, &Traffic{missed: by.missed}) // not in a batch: its numbers are needed now
	f.with(f.to, func(s *Session) {
		number, timestamp := s.encode.header.SequenceNumber-1, s.encode.header.Timestamp-s.encode.step
		f.splice = splice{ssrc: newest.ssrc, sequence: number - newest.sequence, timestamp: timestamp - newest.timestamp, newest: number}
		if f.bridge != nil {
			s.encode.splice = f.splice
			s.encode.splice.audio = timestamp
			s.encode.splice.known = newest.known && !f.bridge.filling && s.agreed.PacketTime == FrameTime
		}
	})
}

// Stop ends forwarding, and prepares both sessions for Read and Send. If it takes the place of a tick, fill is true: then a peer that
// has had no packet since the previous tick is sent one.
func (f *Forwarder) Stop(fill bool) {
	f.interrupted.Store(true)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.monitor(false)
	for i := range f.flows {
		f.flows[i].detach()
	}
	for i := range f.flows {
		f.flows[i].resume(f.now, fill)
	}
}

func (f *flow) detach() {
	f.watch.Cancel()
	f.from.mu.Lock()
	defer f.from.mu.Unlock()
	f.from.forwarder = nil
	if f.bridge != nil {
		f.detachBridge()
	}
}

// resume runs the last packets through the source's decoder and the destination's encoder, which have missed them.
func (f *flow) resume(now time.Duration, fill bool) {
	pause := now - f.last
	var passed, filler []int16
	f.with(f.from, func(s *Session) {
		if passed = f.recent.decode(&s.decode, recentPackets); len(passed) > 0 {
			s.decode.buffer.Resume(passed, f.format.lead)
		}
		if pause > maxJitter {
			s.decode.buffer.Advance() // there is no audio to continue
		} else if fill && pause > packetCost {
			filler = s.decode.buffer.Extrapolate()
		}
	})
	f.with(f.to, func(s *Session) {
		if f.bridge != nil {
			f.bridge.key.handOver(&s.decode.bridge.player, now)
		}
		unsent := make([]byte, maxPayload)
		for frame := range slices.Chunk(passed, s.decode.rate/50) {
			_, _ = s.encode.pack.encoder.Encode(unsent, frame) // the next Send counts an encoder that fails
		}
		if pause > maxJitter {
			s.encode.pause(uint32(pause/FrameTime) * uint32(s.agreed.Format.ClockRate/50))
		}
	})
	if filler != nil && f.to != nil {
		f.to.Send(filler)
	}
}

// Listen decodes what a session's peer has sent since the last call, but no more than recentPackets. nil stands for the Remote.
func (f *Forwarder) Listen(s *Session) (pcm []int16, rate int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.flows {
		if flow := &f.flows[i]; flow.from == s || s == nil && flow.bridge != nil && flow.bridge.remote != nil {
			rate = flow.format.codec.SampleRate
			flow.with(flow.from, func(s *Session) { pcm = flow.recent.decode(&s.decode, flow.recent.added-flow.recent.decoded) })
		}
	}
	return pcm, rate
}

// recentPackets is how many packets a stateful codec needs to converge.
const recentPackets = 8

// recent is a ring of the last payloads that were forwarded.
type recent struct {
	added, decoded int
	size           int // of a slot
	lengths        [recentPackets]uint16
	slots          []byte
}

func newRecent(size int) recent { return recent{size: size, slots: make([]byte, recentPackets*size)} }

func (r *recent) slot(n int) []byte { return r.slots[n%recentPackets*r.size:][:r.size] }

func (r *recent) add(payload []byte) {
	i := r.added % recentPackets
	r.lengths[i] = uint16(copy(r.slot(i), payload))
	r.added++
}

// decode returns the whole frames that end with the last n payloads, as far as the ring has them.
func (r *recent) decode(d *decoding, n int) (pcm []int16) {
	n, r.decoded = min(n, r.added, recentPackets), r.added
	frame := d.rate / 50
	samples := make([]int16, frame*int(codec.MaxPacketTime/FrameTime))
	for k := range n {
		i := (r.added - n + k) % recentPackets
		got, err := d.decoder.Decode(samples, r.slot(i)[:r.lengths[i]])
		if err != nil || got == 0 {
			got = frame
			clear(samples)
		}
		pcm = append(pcm, samples[:got]...)
	}
	return pcm[len(pcm)%frame:]
}
