package garbage

import "time"

// pace is how often the kernel switches between the threads of this process.
type pace struct {
	shortSlices bool
	beat        time.Duration // 0: only at the kernel's own timer tick
}

// On a virtual machine, a beat each millisecond can take a twelfth of a CPU's time. So there is none without a need.
var (
	calm       = pace{}
	busy       = pace{shortSlices: true}
	congested  = pace{shortSlices: true, beat: time.Millisecond}
	collecting = pace{shortSlices: true, beat: 500 * time.Microsecond}
)

// calmTime is how long a collection or a delayed tick counts as a sign of congestion. A flood causes the next one sooner.
const calmTime = 20 * time.Second

// congestion finds out whether the node's other work delays its audio. Delayed ticks alone are no proof: another process may be
// the cause, and several nodes on one machine would then all beat, and make it worse.
type congestion struct {
	collectedAt, delayedAt time.Time
	delays                 uint64
}

// pace returns the pace between two collections. delays is Audio.Delayed.
func (c *congestion) pace(now time.Time, delays uint64) pace {
	if delays != c.delays {
		c.delays, c.delayedAt = delays, now
	}
	switch {
	case now.Sub(c.collectedAt) > calmTime:
		return calm
	case now.Sub(c.delayedAt) > calmTime:
		return busy
	}
	return congested
}
