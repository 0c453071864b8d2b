package link

import (
	"time"

	"github.com/conclave-voice/conclave/media/playout"
)

// A voice has passed a jitter buffer at its own node, and most links add less than a millisecond of jitter. On such a steady link, a
// frame is played at the first tick that it is sure to reach. On any other, the jitter buffer chooses the delay as it does for a phone.
//
// All times are on the receiver's clock, so the nodes need not agree on the time or on the phases of their ticks.

const (
	// probation is how long a new link must carry audio before it counts as steady.
	probation = 2 * time.Second
	// jitterWindow is how long a link's worst jitter is remembered, at least. It is forgotten after twice that.
	jitterWindow = time.Minute
	// maxSteadyJitter is the most that a steady link has.
	maxSteadyJitter = 8 * time.Millisecond
	// minMargin is the least that is added to the worst jitter, for a packet that is later than all before it.
	minMargin = 2 * time.Millisecond
	// hysteresis keeps a voice that is on the border between two ticks from changing back and forth.
	hysteresis = minMargin / 2
	// maxDrift is by how much the sender's clock may fall behind with each frame: 500 ppm, the limit of NTP's correction.
	maxDrift = playout.Frame / 2000
)

// peakJitter is the worst recent jitter of all voices of a link. It includes late ticks of the sender, and a late reader at this node.
// Its times count only while the link carries audio, because a silent link proves nothing.
type peakJitter struct {
	current, previous time.Duration // the peaks of two windows
	observed          time.Duration // how long the link has carried audio
	windowEnd         time.Duration // in terms of observed
	last              time.Duration // when the last packet came
}

func (p *peakJitter) observe(jitter, now time.Duration) {
	p.observed += min(now-p.last, playout.Frame)
	p.last = now
	if p.observed >= p.windowEnd {
		p.current, p.previous, p.windowEnd = 0, p.current, p.observed+jitterWindow
	}
	p.current = max(p.current, jitter)
}

// allowance returns how late a packet must be allowed to come, or 0 if the link is not steady.
func (p *peakJitter) allowance() time.Duration {
	peak := max(p.current, p.previous)
	if p.observed < probation || peak > maxSteadyJitter {
		return 0
	}
	return peak + max(minMargin, peak/2)
}

// schedule assigns the frames of one voice to the ticks of its mixer.
type schedule struct {
	unit      time.Duration // of the timestamps
	frame     uint32        // in such units
	stamp     uint32        // of the last packet
	earliest  time.Duration // when that would have come without jitter
	allowance time.Duration // the link's, as of that packet
	playing   uint32        // the timestamp for the last tick
}

func newSchedule(c coding) schedule {
	return schedule{unit: time.Second / time.Duration(c.clock()), frame: uint32(c.clock() / 50)}
}

// expected returns when a packet comes if it has no jitter.
func (s *schedule) expected(stamp uint32) time.Duration {
	return s.earliest + time.Duration(int32(stamp-s.stamp))*s.unit
}

// arrive notes a packet, and adds its jitter to the link's. The first packet of a talkspurt is not compared with earlier ones, because
// the speaker may have moved to a mixer with another phase. If it was late, the second one shows that by being early.
func (s *schedule) arrive(stamp uint32, first bool, now time.Duration, link *peakJitter) {
	expected := now
	if !first {
		expected = s.expected(stamp)
		link.observe((now - expected).Abs(), now)
	}
	s.stamp, s.earliest, s.allowance = stamp, min(now, expected+maxDrift), link.allowance()
	if now-s.earliest > maxSteadyJitter { // the path may have become longer, which must not count as jitter for ever
		s.earliest = now
	}
}

// next returns the timestamp of the newest frame that is sure to be here when a tick is due. It returns false unless the link is steady.
func (s *schedule) next(due time.Duration) (stamp uint32, steady bool) {
	if s.allowance == 0 {
		return 0, false
	}
	s.playing += s.frame
	if spare := due - s.allowance - s.expected(s.playing); spare < -hysteresis || spare >= playout.Frame+hysteresis {
		spare = due - s.allowance - s.earliest
		frames := spare / playout.Frame
		if spare < frames*playout.Frame { // division rounds towards zero
			frames--
		}
		s.playing = s.stamp + uint32(frames)*s.frame
	}
	return s.playing, true
}
