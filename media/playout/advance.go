package playout

// Advance discards the next 20 ms without decoding them. The next Read starts as after silence.
//
// A stateful decoder then needs a few frames to resynchronize.
func (b *Buffer) Advance() {
	b.conceal.forget()
	if b.started {
		b.filled = 0
		b.silent = true
		b.settle()
		b.pass()
	}
	b.clock += int64(b.frame)
	b.silent = true
	b.stats.Passed++
}

// pass advances by a frame. As in Read, playout stops while the queue is empty, because late packets may still arrive.
func (b *Buffer) pass() {
	if b.queue.front() == nil {
		b.starved += int64(b.frame)
		return
	}
	b.play += int64(b.frame)
	for front := b.queue.front(); front != nil && front.position+b.packet <= b.play; front = b.queue.front() {
		b.played, b.end, b.damaged = front.sequence, front.position+b.packet, false
		b.queue.pop()
	}
}

// forget resets the concealer, so that the next audio starts as after silence.
func (c *concealer) forget() {
	if c.silent && !c.active {
		return
	}
	c.active, c.silent, c.synthesized, c.release = false, true, 0, 0
	clear(c.history)
}
