package session

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/warm"
)

const (
	// maxPause is how long a forwarded peer may send nothing. After that the other one needs the mixer's packets, for its own media
	// timeout. Opus with DTX sends every 400 ms.
	maxPause = 500 * time.Millisecond
	// packetCost and maxBurst limit a sender to 55 packets a second, and 11 at once.
	packetCost, maxBurst = 18 * time.Millisecond, 200 * time.Millisecond
	// forwardStall is the gap between two passes after which the backlog is dropped. Forwarding continues: a node that stalls may lack the
	// CPU time to mix all its calls.
	forwardStall = 150 * time.Millisecond
	// controlInterval is how often forwarded sessions attend to RTCP.
	controlInterval = 100 * time.Millisecond
)

// Forwarder passes audio between two sessions as it arrives, without jitter buffer or transcoding. Each peer keeps receiving its
// session's stream, with the same SSRC and continuous sequence numbers and timestamps.
//
// In a room it handles only a regular stream of audio. Anything else interrupts it: DTMF, comfort noise, a new SSRC, a long pause, too many
// or too large packets, a change of media. The owner then calls Stop, and mixes. For a bridge, see bridge_forward.go.
type Forwarder struct {
	interrupted atomic.Bool

	mu        sync.Mutex    // taken before the lock of either session
	now       time.Duration // of the last tick
	control   time.Duration // when RTCP is due
	digits    bool          // a session has got some since the last tick
	monitored bool          // see Monitor
	flows     [2]flow
}

// flow is one direction of a Forwarder.
type flow struct {
	watch     sockets.Watch
	forwarder *Forwarder
	from, to  *Session        // to is nil if the listener is at another node
	bridge    *bridgeFlow     // nil in a room
	buffer    *playout.Buffer // that of from, for prefetch
	splice    splice
	last      time.Duration // when the newest packet was forwarded
	credit    time.Duration // token bucket as of last; a packet takes packetCost
	recent    recent

	format, toFormat forwardFormat
}

// Interrupt ends forwarding from and to the session at once.
func (s *Session) Interrupt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.interrupt()
}

func (s *Session) interrupt() {
	if s.forwarder != nil {
		s.forwarder.interrupted.Store(true)
	}
}

// Tick takes the place of both sessions' Receive, Read and Send. It reports whether the forwarder may go on, and whether
// Session.Digit has new digits.
func (f *Forwarder) Tick(now time.Duration, by *Traffic) (ok, digits bool) {
	warm.UseBefore(by.Trail(), f, &f.flows)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.now = now
	if now >= f.control {
		f.control = now + controlInterval
		for i := range f.flows {
			f.flows[i].supervise(now, by)
		}
	}
	for i := range f.flows {
		if f.flows[i].bridge != nil {
			f.flows[i].fill(now, by)
		}
	}
	digits, f.digits = f.digits, false
	return !f.interrupted.Load(), digits
}

func (f *flow) supervise(now time.Duration, by *Traffic) {
	s := f.from
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed || f.bridge == nil && now-max(f.last, by.stalled) > maxPause:
		s.interrupt()
	case f.bridge == nil || f.bridge.remote == nil:
		s.control(now, by)
	}
}

// Forwarded returns the number of sessions that Forward serves.
func (t *Traffic) Forwarded() int {
	if t.watcher == nil {
		return 0
	}
	return t.watcher.Len()
}

// Forward passes on what has arrived for the forwarders that were started with t. Call it before each tick, and between ticks.
func (t *Traffic) Forward(now time.Duration) {
	gap := now - t.forwarded
	t.forwarded = now
	if t.watcher == nil {
		return
	}
	defer func(ofTick bool) { t.in.Stalled = ofTick }(t.in.Stalled)
	t.in.Stalled = gap > forwardStall
	if t.in.Stalled {
		t.stalled = now
	}
	ready := t.watcher.Poll(t.in)
	for i, w := range ready {
		// With many calls, each has left the CPU cache since its last packet.
		if i+4 < len(ready) {
			warm.Fetch(ready[i+4].Owner.(*flow))
		}
		if i+2 < len(ready) {
			ready[i+2].Owner.(*flow).prefetch()
		}
		w.Owner.(*flow).forward(now, t)
	}
	for _, f := range t.remotes.poll() {
		f.forward(now, t)
	}
	t.writer.Flush()
}

// prefetch needs no lock: it reads only what the forwarding goroutine has written.
func (f *flow) prefetch() {
	warm.Fetch(&f.forwarder.mu)
	for _, s := range [...]*Session{f.from, cmp.Or(f.to, f.from)} {
		warm.FetchBefore(s, &s.source.peer)
		warm.FetchBefore(&s.agreed, &s.agreed.Remote)
	}
	warm.FetchBytes(f.recent.slot(f.recent.added))
	f.buffer.PrefetchPass()
}

func (f *flow) forward(now time.Duration, by *Traffic) {
	f.forwarder.mu.Lock()
	defer f.forwarder.mu.Unlock()
	interrupted := &f.forwarder.interrupted
	if interrupted.Load() { // the packets are left to the mixer
		return
	}
	if f.bridge != nil {
		f.relayAll(now, by)
		return
	}
	for _, d := range f.watch.Take(by.in, by.limit()) {
		if f.receive(d, now, by) && !by.in.Stalled && !f.send(&by.packet, now, by) {
			interrupted.Store(true)
		}
	}
}

// accept reads a datagram into by.packet, and reports whether it is the peer's. The source's lock is held.
func (f *flow) accept(d sockets.Datagram, now time.Duration, by *Traffic) bool {
	if f.from.closed {
		return false
	}
	b, ok := f.from.decrypt(d, now, by)
	return ok && f.from.accept(&by.packet, b, d.From, now)
}

// receive reads a datagram into by.packet, and reports whether it is audio to forward.
func (f *flow) receive(d sockets.Datagram, now time.Duration, by *Traffic) bool {
	s, p := f.from, &by.packet
	s.mu.Lock()
	defer s.mu.Unlock()
	if !f.accept(d, now, by) {
		return false
	}
	audio := int(p.PayloadType) == s.agreed.Format.PayloadType && len(p.Payload) > 0 && len(p.Payload) <= f.recent.size
	if !audio || p.SSRC != f.splice.ssrc || f.forwarder.interrupted.Load() {
		s.interrupt()
		s.takeAccepted(p, now)
		return false
	}
	s.findTones(p, now)
	s.decode.buffer.Pass(p.SequenceNumber, p.Timestamp, now)
	return true
}

// send sends a packet as part of the other session's stream. Loss and reordering stay visible, for the peer's jitter buffer.
// It reports false if the packet does not fit the stream.
func (f *flow) send(p *rtp.Packet, now time.Duration, by *Traffic) bool {
	s, e := f.to, &f.to.encode
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.sending() || f.forwarder.interrupted.Load() {
		return false
	}
	if f.last < by.stalled { // the dropped backlog must not look like loss on the network
		f.splice.sequence, f.splice.skipped = e.header.SequenceNumber-p.SequenceNumber, 0
	}
	number, timestamp := p.SequenceNumber+f.splice.sequence, p.Timestamp+f.splice.timestamp
	nextNumber, nextTimestamp := e.header.SequenceNumber, e.header.Timestamp
	skipped := int(int16(number - nextNumber))
	if skipped >= 0 {
		// Skipped numbers are paid for now, and are free if their packets still come.
		credit := min(f.credit+now-f.last, maxBurst) - time.Duration(1+skipped)*packetCost
		if credit < 0 || timestamp-nextTimestamp > uint32((now-f.last+maxPause)/FrameTime)*e.step {
			return false
		}
		f.credit, f.last = credit, now
		f.recent.add(p.Payload)
		nextNumber, nextTimestamp = number+1, timestamp+e.step
	}
	if !f.splice.claim(number, e.header.SequenceNumber) {
		return skipped > -reorderWindow // a duplicate
	}
	e.header.SequenceNumber, e.header.Timestamp, e.header.Marker = number, timestamp, p.Marker
	s.putAfter(0, copy(by.room(), p.Payload), by)
	e.header.SequenceNumber, e.header.Timestamp = nextNumber, nextTimestamp
	return true
}
