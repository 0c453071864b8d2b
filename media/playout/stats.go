package playout

import (
	"time"

	"github.com/conclave-voice/conclave/media/quality"
)

// Counts cover all streams since New.
type Counts struct {
	// Packets.
	Received  uint64 // duplicates included
	Lost      uint64 // not come yet, or never
	Late      uint64 // came, but too late to be played
	Duplicate uint64
	Discarded uint64 // dropped: the queue was full, the delay was cut, or they did not fit the stream
	Malformed uint64 // empty, longer than 120 ms, or refused by the decoder

	// Frames of 20 ms that were read, by their Status.
	Voice, Concealed, Silent uint64
	// Frames that Advance let pass.
	Passed uint64

	// Audio of lost packets that FEC recovered.
	Recovered time.Duration

	// Audio inserted and removed to change the delay, outside silence.
	Stretched, Shortened time.Duration
}

// Stats are the counts, and the present timing.
type Stats struct {
	Counts

	Delay  time.Duration // between a packet's earliest arrival and its play
	Target time.Duration // the target of Delay
	Jitter time.Duration // RFC 3550 section 6.4.1
	Packet time.Duration // how much audio the last packet that was played had
}

// Report holds the fields of an RTCP report block (RFC 3550 section 6.4.1).
type Report struct {
	FractionLost    uint8  // in 256ths, since the last Report
	TotalLost       uint32 // of this stream, 0 to 0x7fffff
	HighestSequence uint32 // extended by the cycles
	Jitter          uint32 // in timestamp units
}

// Stats is a snapshot.
func (b *Buffer) Stats() Stats {
	s := Stats{Counts: b.stats}
	s.Lost = uint64(b.numbers.lost())
	// Audio concealed while the queue is empty does not count as delay yet.
	s.Delay = b.duration(max(0, b.latency()-b.starved))
	s.Target = b.duration(b.target())
	s.Packet = b.duration(b.packet)
	s.Jitter = time.Duration(b.jitter.value>>4) * time.Second / time.Duration(b.clockRate)
	return s
}

// Losses returns the pattern of unplayed packets, over all streams. It lags by some packets, which may still arrive.
func (b *Buffer) Losses() quality.Losses { return b.numbers.losses }

// Report returns the fields of a report block and begins the next interval. Call it once per report sent.
func (b *Buffer) Report() Report {
	fraction, total, highest := b.numbers.report()
	return Report{FractionLost: fraction, TotalLost: total, HighestSequence: highest, Jitter: uint32(b.jitter.value >> 4)}
}

func (b *Buffer) duration(n int64) time.Duration {
	return time.Duration(n) * time.Second / time.Duration(b.sampleRate)
}

// jitter is the estimate of RFC 3550 appendix A.8.
type jitter struct {
	known bool
	stamp uint32
	last  time.Duration
	value int64 // times 16, in timestamp units
}

func (j *jitter) observe(timestamp uint32, arrival time.Duration, clockRate int) {
	if j.known {
		apart := int64(arrival-j.last) * int64(clockRate) / int64(time.Second)
		d := apart - int64(int32(timestamp-j.stamp))
		// A jump of the timestamps is no jitter; it would spoil the figure for
		// minutes.
		if d = max(d, -d); d < int64(clockRate) {
			j.value += d - (j.value+8)>>4
		}
	}
	j.known, j.stamp, j.last = true, timestamp, arrival
}
