package playout

import (
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/warm"
)

// Frame is the duration of one Read.
const Frame = 20 * time.Millisecond

// MaxDelay is the greatest buffering delay, unless a Config sets a lower one.
const MaxDelay = 200 * time.Millisecond

const (
	longest      = 120 * time.Millisecond // the most audio that a packet may hold
	maxPtime     = 60 * time.Millisecond  // our a=maxptime; some peers send more
	longestShift = 10 * time.Millisecond  // the most audio inserted or removed at once

	// maxJump is a transit so far from the base that it is not jitter: the
	// timestamps have jumped.
	maxJump = time.Second
	// giveUp is how many consecutive packets may be late before the timeline restarts, because the path or the sender's clock has changed.
	giveUp = 5
	// lasting is how many packets in a row must be slow to show that the path has become longer.
	lasting = 10
)

// Config describes a stream. Zero fields take their defaults.
type Config struct {
	Decoder    codec.Decoder // if it is a codec.Concealer or Recoverer too, it fills gaps itself
	ClockRate  int           // Hz of the RTP timestamp, 8000
	SampleRate int           // Hz of the PCM, 8000
	BitRate    int           // bit/s of the payloads at most, 64000; more than that is heard with gaps
	MinDelay   time.Duration // the lowest target, 20 ms
	MaxDelay   time.Duration // the most, MaxDelay, which is also the bound
}

// normal fills in defaults and corrects invalid values.
func (c Config) normal() Config {
	if c.ClockRate < 100 {
		c.ClockRate = 8000
	}
	if c.SampleRate < 8000 || c.SampleRate%50 != 0 {
		c.SampleRate = 8000
	}
	if c.BitRate <= 0 {
		c.BitRate = 64000
	}
	c.BitRate = min(c.BitRate, 512000)
	if c.MaxDelay <= 0 || c.MaxDelay > MaxDelay {
		c.MaxDelay = MaxDelay
	}
	if c.MinDelay <= 0 {
		c.MinDelay = Frame
	}
	c.MinDelay = min(c.MinDelay, c.MaxDelay)
	return c
}

// Buffer is the receiving end of one stream. Make it with New.
type Buffer struct {
	decoder               codec.Decoder
	clockRate, sampleRate int   // as in Config
	frame                 int   // samples
	maxJumpSamples        int64 // samples of maxJump
	bound                 int64 // samples: the delay at which audio is skipped
	shift                 int   // samples of longestShift
	native                codec.Concealer
	recoverer             codec.Recoverer
	sizer                 codec.Sizer
	queue                 queue
	numbers               sequence
	conceal               concealer
	jitter                jitter
	stats                 Counts

	// The sender's clock, extended to 64 bits.
	stamped bool
	stamp   uint32
	time    int64 // of stamp, in its units

	clock       int64   // samples read since New
	play        int64   // position of the next sample to be played, on the sender's clock
	end         int64   // position after the last sample that was received and played
	ahead       []int16 // decoded and not yet played, from play on
	filled      int     // samples in ahead
	synthesized int     // how many of them, from the start, the codec has synthesized
	played      int64   // sequence number of the last packet that was decoded
	packet      int64   // samples of the last packet that was decoded
	starved     int64   // samples concealed since the queue ran dry, while play did not advance
	silent      bool    // the last frame was silence
	pausing     bool    // no audio will follow the queued packets
	started     bool
	damaged     bool // a packet after played could not be decoded
	resuming    bool // nothing has been played since Suspend
	odd         bool // the last packet's timestamp jumped
	dtx         dtx
	schedule    schedule

	late  int32 // packets in a row that came too late
	slow  int32 // packets in a row that came half the bound or more after the base
	wait  int32 // frames before the delay may be shifted again
	tried int32 // frames for which a shift was wanted and found no good place
	loud  float64

	delay estimator // the last, see Warm
}

// New returns a buffer. It later allocates only when the delay or the packet length reaches a new maximum.
func New(config Config) *Buffer {
	c := config.normal()
	b := &Buffer{
		decoder: c.Decoder, clockRate: c.ClockRate, sampleRate: c.SampleRate,
		frame: int(samples(Frame, c.SampleRate)), maxJumpSamples: samples(maxJump, c.SampleRate),
		queue: newQueue(c.BitRate),
		bound: samples(c.MaxDelay+Frame, c.SampleRate), shift: int(samples(longestShift, c.SampleRate)),
		delay: newEstimator(c.SampleRate, c.MinDelay, c.MaxDelay), conceal: newConcealer(c.SampleRate),
		packet: samples(Frame, c.SampleRate),
	}
	b.native, _ = c.Decoder.(codec.Concealer)
	b.recoverer, _ = c.Decoder.(codec.Recoverer)
	b.sizer, _ = c.Decoder.(codec.Sizer)
	if b.sizer == nil || b.native != nil {
		b.ahead = make([]int16, samples(Frame+longestShift+maxPtime, c.SampleRate))
	}
	return b
}

// Warm records the memory that Push and Read need in the CPU cache.
func (b *Buffer) Warm(t *warm.Trail) {
	warm.UseBefore(t, b, &b.delay.weight[8]) // few packets are later than that
	warm.UseSlice(t, b.queue.packets)
	warm.UseSlice(t, b.queue.bytes[:b.queue.used])
	warm.UseSlice(t, b.conceal.history)
}

// Push takes a packet: sequence number, timestamp and payload as in RTP, and when
// it arrived, on any clock that does not go back. The payload is copied.
func (b *Buffer) Push(number uint16, timestamp uint32, payload []byte, arrival time.Duration) {
	extended, ok := b.count(number)
	if !ok {
		return
	}
	b.jitter.observe(timestamp, arrival, b.clockRate)
	if len(payload) == 0 || len(payload) > maxPayload {
		b.stats.Malformed++
		return
	}
	position := b.position(timestamp)
	if !b.started {
		b.start(extended, position)
	}
	if !b.plausible(extended, position) {
		return
	}
	late := position+b.packet <= b.play+int64(b.filled)
	b.delay.observe(b.clock-position, b.clock, late)
	b.slow++
	if b.delay.above(b.clock-position) < b.bound/2 {
		b.slow = 0
	}
	if !late {
		b.late = 0
		b.enqueue(extended, position, payload)
		return
	}
	b.stats.Late++
	b.late++
	b.numbers.tooLate(extended)
	if b.late >= giveUp && len(b.queue.packets) == 0 && b.filled == 0 && position >= b.end {
		// None comes in time any more, and none of this was played.
		b.restart(extended, position)
		b.delay.observe(b.clock-position, b.clock, false)
	}
}

func (b *Buffer) enqueue(extended, position int64, payload []byte) {
	b.pausing = false
	evicted := uint64(0)
	for ; b.queue.full(len(payload)); evicted++ {
		b.numbers.tooLate(b.queue.front().sequence)
		b.queue.pop()
	}
	b.queue.insert(extended, position, payload)
	if evicted == 0 {
		return
	}
	// The delay exceeds the queue's capacity. Skip to its first packet, or every packet would be evicted before it is due.
	b.stats.Discarded += evicted
	if skipped := b.queue.front().position - b.play; skipped > int64(b.filled) {
		b.cut(skipped)
	}
}

// Skip takes the sequence number of a packet of the stream that is not audio,
// such as a telephone event (RFC 4733), so that it does not count as lost.
func (b *Buffer) Skip(number uint16) { b.count(number) }

// Pause records the sequence number of a comfort noise packet (RFC 3389), so that the following gap does not count as loss.
func (b *Buffer) Pause(number uint16) {
	_, b.pausing = b.count(number)
}

// Pass counts an audio packet that is forwarded instead of played, for Stats and Report.
func (b *Buffer) Pass(number uint16, timestamp uint32, arrival time.Duration) {
	if _, ok := b.count(number); ok {
		b.jitter.observe(timestamp, arrival, b.clockRate)
	}
}

// Reset starts a stream with a new SSRC. It discards queued audio, and keeps the counters and network estimates.
func (b *Buffer) Reset() {
	b.numbers.forget()
	b.jitter = jitter{value: b.jitter.value}
	b.renew()
}

// count takes a sequence number. ok is false for a packet that is not to be
// played.
func (b *Buffer) count(number uint16) (extended int64, ok bool) {
	extended, what := b.numbers.take(number)
	switch what {
	case duplicate:
		b.stats.Received++
		b.stats.Duplicate++
		return 0, false
	case stray:
		b.stats.Discarded++
		return 0, false
	case restart:
		b.jitter = jitter{value: b.jitter.value}
		b.renew()
	}
	b.stats.Received++
	return extended, true
}

// renew resets the timeline.
func (b *Buffer) renew() {
	b.queue.clear()
	b.delay.rebase()
	b.stamped, b.started, b.odd, b.late, b.pausing = false, false, false, 0, false
	b.drop()
}

// position is a timestamp in samples of the sender's clock.
func (b *Buffer) position(timestamp uint32) int64 {
	if !b.stamped {
		b.stamped, b.stamp, b.time = true, timestamp, int64(timestamp)+1<<32
	}
	at := b.extend(timestamp)
	if at > b.time {
		b.stamp, b.time = timestamp, at
	}
	return b.inSamples(at)
}

// extend extends a timestamp to 64 bits.
func (b *Buffer) extend(timestamp uint32) int64 { return b.time + int64(int32(timestamp-b.stamp)) }

// inSamples converts an extended timestamp.
func (b *Buffer) inSamples(at int64) int64 {
	if b.sampleRate == b.clockRate {
		return at
	}
	position := at * int64(b.sampleRate)
	if position < 0 {
		position -= int64(b.clockRate) - 1 // division towards minus infinity
	}
	return position / int64(b.clockRate)
}

// start sets the timeline so that the packet plays after the target delay.
func (b *Buffer) start(extended, position int64) {
	b.started = true
	b.play = position - b.delay.required
	b.end = b.play
	b.played = extended - 1
	b.starved, b.silent, b.damaged = 0, true, false
}

// restart resets the timeline for a stream that continues at another position.
func (b *Buffer) restart(extended, position int64) {
	b.queue.clear()
	b.delay.rebase()
	b.drop()
	b.late, b.odd = 0, false
	b.start(extended, position)
}

// plausible detects timestamp jumps. The first such packet is rejected; the second restarts the timeline.
func (b *Buffer) plausible(extended, position int64) bool {
	off := b.delay.above(b.clock - position)
	if off < b.maxJumpSamples && off > -b.maxJumpSamples {
		b.odd = false
		return true
	}
	if !b.odd && !b.silent {
		b.odd = true
		b.stats.Discarded++
		return false
	}
	b.restart(extended, position)
	return true
}

// drop discards the decoded audio, and smooths the discontinuity.
func (b *Buffer) drop() {
	if b.filled > 0 {
		b.conceal.seam()
	}
	b.filled, b.synthesized = 0, 0
}
