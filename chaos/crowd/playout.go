package crowd

import (
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
)

// playout models whether a phone would play a stream without a gap. Its adaptive jitter buffer plays a late packet if an earlier one was
// as late.
type playout struct {
	source uint32
	begin  time.Time // earliest possible arrival of the first timestamp
	first  uint32
	until  uint32        // the timestamp after the latest packet
	last   time.Time     // its arrival
	delay  time.Duration // playout delay, relative to begin
}

const (
	// leastDelay is the playout delay without recent jitter.
	leastDelay = 2 * frame
	// delayDecay is the delay's decrease per packet: 20 ms a second.
	delayDecay = frame / 50
	// broken is the shortest gap that interrupts a speaker: three packets.
	broken = 3 * frame
)

// take accepts a packet, and reports whether it plays without a gap.
func (p *playout) take(source, timestamp uint32, samples int, at time.Time) (goesOn bool) {
	missing := clock(timestamp - p.until)
	if p.last.IsZero() || source != p.source || missing.Abs() > time.Minute {
		goesOn = !p.last.IsZero() && at.Sub(p.last) < broken+frame
		*p = playout{source: source, begin: at, first: timestamp, until: timestamp + uint32(samples), last: at, delay: leastDelay}
		return goesOn
	}
	late := at.Sub(p.begin) - clock(timestamp-p.first)
	if late < 0 { // the first one was late itself
		p.begin, p.delay, late = p.begin.Add(late), p.delay-late, 0
	}
	goesOn = missing < broken && late-p.delay < broken
	p.delay = max(late, p.delay-delayDecay, leastDelay)
	if missing >= 0 {
		p.until = timestamp + uint32(samples)
	}
	p.last = at
	return goesOn
}

// clock converts a timestamp difference to a duration.
func clock(samples uint32) time.Duration {
	return time.Duration(int32(samples)) * time.Second / signature.Rate
}
