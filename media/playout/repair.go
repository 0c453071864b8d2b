package playout

// repair lets the codec fill a gap, one lost packet at a time: from the next packet's FEC, or else by its own concealment. Unlike hide, it
// works in the codec's frames, and only once the packet after the gap has arrived. It reports whether it did.
func (b *Buffer) repair(front *packet, next int64) bool {
	if front == nil || b.native == nil || b.filled > 0 || !b.damaged && !b.numbers.missing(b.played, front.sequence) {
		return false
	}
	n := int(min(front.position-next, b.packet, int64(len(b.ahead))))
	if b.recoverer != nil && front.position-next == int64(n) && b.recoverer.Recover(b.ahead[:n], b.queue.payload(front)) == n {
		b.filled = n
		b.stats.Recovered += b.duration(int64(n))
		return true
	}
	if b.conceal.exhausted() || b.native.Conceal(b.ahead[:n]) != n {
		return false
	}
	b.filled, b.synthesized = n, n
	return true
}

// playSynthesized plays the samples that repair has synthesized, and returns their number: 0 if the next sample is from a packet.
func (b *Buffer) playSynthesized(pcm []int16) int {
	n := copy(pcm, b.ahead[:b.synthesized])
	if n == 0 {
		return 0
	}
	b.use(n)
	if b.conceal.active {
		b.conceal.join(pcm[:n])
	}
	b.conceal.skip(pcm[:n])
	return n
}

// use removes n played samples from the decoded ones.
func (b *Buffer) use(n int) {
	copy(b.ahead, b.ahead[n:b.filled])
	b.filled -= n
	b.synthesized = max(0, b.synthesized-n)
	b.play += int64(n)
}
