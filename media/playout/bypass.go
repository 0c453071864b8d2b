package playout

import "github.com/conclave-voice/conclave/media/warm"

// A forwarded stream bypasses the buffer, and so has less delay. Suspend and Resume hide the jumps in time. Their argument lead is
// the delay of an encoder and a decoder, in samples: audio that is encoded again must be that far ahead to line up with forwarded packets.

// Flowing reports whether audio is waiting to be played.
func (b *Buffer) Flowing() bool { return b.filled > 0 || b.queue.front() != nil }

// Newest returns the highest sequence number and timestamp. It reports false unless a stream is played whose packets hold one Frame.
func (b *Buffer) Newest() (number uint16, timestamp uint32, ok bool) {
	return uint16(b.numbers.highest), b.stamp, b.started && b.packet == int64(b.frame)
}

// Suspend is the last Read before packets go to Pass. It empties the buffer, and returns a frame that begins as that of Read would,
// and cross-fades to the end of the newest packet.
func (b *Buffer) Suspend(lead int) []int16 {
	pcm, last := make([]int16, b.frame), make([]int16, b.frame)
	b.Read(pcm)
	if b.filled > 0 {
		b.heard(b.ahead[:b.filled])
		b.filled = 0
	}
	for packet := make([]int16, max(b.frame, int(b.packet))); b.queue.front() != nil; {
		n := b.try(packet)
		b.took(n)
		b.heard(packet[:n])
	}
	b.renew()

	c := &b.conceal
	c.straighten()
	c.fill(last[copy(last, c.history[len(c.history)-b.frame+lead:]):])
	fade := b.frame / 2
	for i, v := range pcm[:fade] {
		last[i] = int16(int(v) + (int(last[i])-int(v))*i/fade)
	}
	b.resuming = true
	return last
}

// Resume takes the audio of the last packets that went to Pass, one Frame at least. Read continues it until the buffer has filled.
// Resume shifts passed by lead, so that it ends where the next Read begins.
func (b *Buffer) Resume(passed []int16, lead int) {
	b.conceal.active = false
	b.conceal.record(passed)
	b.conceal.fill(passed[copy(passed, passed[lead:]):])
}

// Extrapolate returns a frame that continues the audio, without playing any packet.
func (b *Buffer) Extrapolate() []int16 {
	pcm := make([]int16, b.frame)
	b.conceal.fill(pcm)
	return pcm
}

// PrefetchPass loads what Pass needs into the CPU cache. It reads nothing, and so needs no lock.
func (b *Buffer) PrefetchPass() { warm.FetchBefore(b, &b.stats.Lost) }
