package session

import (
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec/g722"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/warm"
)

// Traffic batches the I/O of one worker's sessions into few system calls. One goroutine uses it, and calls Flush at the end of the tick.
type Traffic struct {
	in      *sockets.Reader
	now     time.Duration         // of the last tick
	packet  rtp.Packet            // being read
	out     [sockets.MaxSent]byte // the datagram being written, see room
	plain   [sockets.MaxSent]byte // the last decrypted datagram
	report  [maxReport]byte       // the RTCP packet that is being written
	writer  *sockets.Writer
	encodes *encodeBatch // both nil if the CPU cannot run batches
	decodes *decodeBatch
	watcher *sockets.Watcher // nil until a call is forwarded
	remotes remoteFlows
	scratch Scratch
	trail   warm.Trail
	missed  int           // ticks skipped before this one
	late    time.Duration // see SetLateness

	forwarded, stalled time.Duration // when Forward last ran, and when it last ran after a stall
}

// NewTraffic returns a Traffic that sends by method m. The caller must close it.
func NewTraffic(m sockets.Method) *Traffic {
	t := &Traffic{in: sockets.NewReader(), writer: sockets.NewWriter(m)}
	t.in.Trail = &t.trail
	if g722.Vectorized() {
		t.encodes, t.decodes = newEncodeBatch(), newDecodeBatch()
	}
	return t
}

// stall is the length of a node's stall after which queued audio is neither played nor forwarded, because its speaker may have hung up or
// moved to another node. DTMF digits still count.
const stall = time.Second

// Missed sets the number of ticks skipped before this one, usually 0. The timestamps advance past them, so that peers do not delay all
// later audio (RFC 3550 section 5.1).
func (t *Traffic) Missed(ticks int) {
	t.missed = ticks
	t.in.Stalled = time.Duration(ticks)*FrameTime >= stall
}

// Skipped returns the value passed to Missed.
func (t *Traffic) Skipped() int { return t.missed }

// SetLateness sets how long after it was due this tick began.
func (t *Traffic) SetLateness(d time.Duration) { t.late = d }

// Lateness returns the value passed to SetLateness.
func (t *Traffic) Lateness() time.Duration { return t.late }

// Receive is [Session.Receive].
func (t *Traffic) Receive(s *Session, now time.Duration) TickInfo { return s.receive(now, t) }

// Read is [Session.Read]. It may also decode the session's next packet ahead of time.
func (t *Traffic) Read(s *Session, pcm []int16) (n int, status playout.Status) {
	n, status = s.readFrame(pcm, t.decodes)
	t.decodes.runIfFull()
	return n, status
}

// Send is [Session.Send], for one frame per session and tick. It may copy the frame, and encode it as late as in Flush.
func (t *Traffic) Send(s *Session, pcm []int16) {
	s.send(pcm, t)
	t.encodes.runIfFull(t)
}

// Encode is [Shared.Encode], and may be deferred like Send. Only this Traffic may send the frame.
func (t *Traffic) Encode(sh *Shared, pcm []int16) error {
	err := sh.encode(pcm, t.encodes)
	t.encodes.runIfFull(t)
	return err
}

// SendShared is [Session.SendShared] by this Traffic.
func (t *Traffic) SendShared(s *Session, sh *Shared) bool {
	if !sh.batched {
		return s.sendShared(sh, t)
	}
	if kind, waiting, _ := s.Sharing(); !sh.Served(kind, waiting) {
		return false
	}
	t.encodes.listeners = append(t.encodes.listeners, listener{s, sh})
	t.encodes.runIfFull(t)
	return true
}

// Trail is the memory that the worker's ticks use.
func (t *Traffic) Trail() *warm.Trail { return &t.trail }

// room returns the buffer for the next payload. Sessions share it, so it stays in the CPU cache.
func (t *Traffic) room() []byte { return t.out[headerLength : headerLength+maxPayload] }

// reader returns the tick's reader.
func (t *Traffic) reader(now time.Duration) *sockets.Reader {
	if now != t.now {
		t.now = now
		t.in.NextRound()
	}
	return t.in
}

// limit is how many packets a session takes in this tick at most.
func (t *Traffic) limit() int {
	if t.in.Stalled {
		return maxBacklog
	}
	return maxDrain
}

// Flush sends the queued datagrams, and ends the tick.
func (t *Traffic) Flush() {
	t.encodes.run(t)
	t.writer.Flush()
	t.decodes.run()
	t.trail.End()
	t.now = -1
}

// Close flushes, and frees the kernel resources.
func (t *Traffic) Close() error {
	t.encodes.run(t)
	if t.watcher != nil {
		defer t.watcher.Close()
		t.watcher = nil
	}
	return t.writer.Close()
}
