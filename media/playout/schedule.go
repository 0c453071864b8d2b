package playout

// The buffer sees only between which two Reads a packet arrives. It cannot tell a packet with 15 ms to spare from one that has barely
// made it, and so holds each for another frame at least. An owner that knows the arrival times better can lower that target.

// schedule is the delay that the owner has asked for.
type schedule struct {
	set     bool
	transit int64 // the buffer's clock minus the position to be played
}

// Schedule asks that the next Read play the packet with a timestamp, and later Reads those after it. The delay gets there as it gets to
// any target. A schedule with more delay than the buffer's own target has no effect.
func (b *Buffer) Schedule(timestamp uint32) {
	b.schedule = schedule{set: b.stamped, transit: b.clock - b.inSamples(b.extend(timestamp))}
}

// Unschedule returns to the buffer's own target, which it has kept up to date meanwhile.
func (b *Buffer) Unschedule() { b.schedule.set = false }

// target returns the delay to aim at, in samples.
func (b *Buffer) target() int64 {
	if !b.schedule.set {
		return b.delay.required
	}
	return min(max(b.schedule.transit-b.delay.base, 0), b.delay.required)
}
