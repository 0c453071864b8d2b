package playout

// Status classifies the content of a frame.
type Status uint8

const (
	Silence   Status = iota // the sender is silent, has not begun, or is gone for more than 60 ms
	Voice                   // received audio, or audio recovered by FEC
	Concealed               // at least partly concealment
)

// Read plays the next 20 ms: SampleRate/50 samples. A shorter pcm is filled with zeros, and playout does not advance.
func (b *Buffer) Read(pcm []int16) Status {
	if len(pcm) < b.frame {
		clear(pcm)
		return Silence
	}
	pcm = pcm[:b.frame]
	status := Silence
	if b.started {
		b.settle()
		if b.stretch(pcm) {
			status = Voice
		} else {
			status = b.assemble(pcm)
		}
	} else if b.conceal.fill(pcm) {
		status = Concealed
	}
	b.clock += int64(b.frame)
	b.silent = status == Silence
	switch status {
	case Voice:
		b.stats.Voice++
	case Concealed:
		b.stats.Concealed++
	default:
		b.stats.Silent++
		b.dtx.silence()
	}
	return status
}

// Peek returns the payload that is first in line for decoding, or nil. It is valid until the next call of another method.
func (b *Buffer) Peek() []byte {
	if front := b.queue.front(); front != nil {
		return b.queue.payload(front)
	}
	return nil
}

// Played returns the sequence number of the last packet that was decoded.
func (b *Buffer) Played() uint16 { return uint16(b.played) }

// latency is the delay: how long a packet of the base transit waits.
func (b *Buffer) latency() int64 {
	if !b.started || !b.delay.based {
		return 0
	}
	return b.clock - b.play - b.delay.base
}

// settle moves the timeline where that costs nothing, and cuts the delay where it
// passes its bound.
func (b *Buffer) settle() {
	front := b.queue.front()
	if front == nil {
		return
	}
	if b.starved > 0 {
		// Audio concealed while the queue was empty replaces the lost packets. If the next packet is contiguous, it was only late, and the
		// delay has grown by the concealed time.
		if gap := front.position - b.play; gap > 0 {
			b.play += min(gap, b.starved)
		}
		b.starved = 0
	}
	if b.silent && b.filled == 0 && front.position > b.play && b.delay.based {
		// Within a silence any delay is as good: take the target, but leave out
		// nothing that was received, nor play anything again.
		b.play = max(b.end, min(b.clock-b.delay.base-b.target(), front.position))
	}
	switch {
	case b.latency() <= b.bound:
	case b.slow >= lasting:
		// All packets are now slower than the base. Cutting would discard every one until the base expires.
		b.delay.rebase()
	default:
		b.cut(b.latency() - b.target())
	}
}

// cut skips n samples.
func (b *Buffer) cut(n int64) {
	if n < int64(b.filled) {
		b.use(int(n))
		b.conceal.seam()
	} else {
		b.play += n
		b.drop()
	}
}

// assemble fills a frame piece by piece, because packets need not align with frames.
func (b *Buffer) assemble(pcm []int16) Status {
	status := Silence
	for len(pcm) > 0 {
		n, s := b.piece(pcm)
		pcm = pcm[n:]
		status = max(status, s) // in the order of the constants
	}
	return status
}

// piece writes at least one sample.
func (b *Buffer) piece(pcm []int16) (int, Status) {
	if b.direct(pcm) {
		return len(pcm), Voice
	}
	b.decode(len(pcm))
	if n := b.playSynthesized(pcm); n > 0 {
		return n, Concealed
	}
	if b.filled > 0 {
		n := copy(pcm, b.ahead[:b.filled])
		b.use(n)
		b.heard(pcm[:n])
		return n, Voice
	}
	front := b.queue.front()
	if front == nil { // nothing yet: late, lost, or not sent
		b.starved += int64(len(pcm))
		if b.dtx.paused {
			b.conceal.forget()
		}
		if b.pausing {
			b.conceal.fadeOut(pcm)
			return len(pcm), Silence
		}
		return len(pcm), b.hide(pcm)
	}
	n := int(min(int64(len(pcm)), front.position-b.play))
	b.play += int64(n)
	if b.damaged || b.resuming || b.numbers.missing(b.played, front.sequence) {
		return n, b.hide(pcm[:n])
	}
	b.conceal.fadeOut(pcm[:n])
	return n, Silence
}

// direct decodes a packet straight into pcm if it is due exactly now, as nearly all are on a good path. That saves a copy.
func (b *Buffer) direct(pcm []int16) bool {
	front := b.queue.front()
	if b.filled > 0 || front == nil || front.position != b.play || b.sizer == nil || b.sizer.Samples(int(front.length)) != len(pcm) {
		return false
	}
	got := b.try(pcm)
	b.took(got)
	if got != len(pcm) {
		return false
	}
	b.play += int64(len(pcm))
	b.heard(pcm)
	return true
}

// heard records the samples that are played now, and fades them in after a gap.
func (b *Buffer) heard(pcm []int16) {
	b.end, b.resuming = b.play, false
	b.conceal.join(pcm)
	b.conceal.record(pcm)
	b.dtx.played(pcm)
}

// hide conceals a loss for up to 60 ms, or twice as long with the codec's own concealment.
func (b *Buffer) hide(pcm []int16) Status {
	if b.native != nil && !b.resuming && len(pcm) == b.frame && !b.conceal.exhausted() {
		if n := b.native.Conceal(pcm); n == len(pcm) {
			b.conceal.skip(pcm)
			return Concealed
		}
	}
	if b.conceal.fill(pcm) {
		return Concealed
	}
	return Silence
}

// decode decodes packets that follow without a gap, or with one that the codec can fill,
// until n samples are ready.
func (b *Buffer) decode(n int) {
	for b.filled < n {
		front := b.queue.front()
		next := b.play + int64(b.filled)
		if front == nil || front.position > next {
			if b.repair(front, next) {
				continue
			}
			return
		}
		position, room := front.position, b.room(int(front.length))
		got := b.try(room)
		if got == 0 && b.enlarge() {
			room = b.ahead[b.filled:]
			got = b.try(room)
		}
		b.took(got)
		past := int(min(next-position, int64(got)))
		if got > 0 && past == got {
			b.stats.Discarded++
		}
		b.filled += copy(room, room[past:got])
	}
}

// try decodes the first packet. It returns how many samples there are: 0 if it could not be
// decoded.
func (b *Buffer) try(into []int16) int {
	if b.decoder == nil {
		return 0
	}
	got, err := b.decoder.Decode(into, b.queue.payload(b.queue.front()))
	if err != nil || got < 0 || got > len(into) {
		return 0
	}
	return got
}

// took dequeues the first packet, which gave got samples.
func (b *Buffer) took(got int) {
	b.damaged = got == 0
	if b.damaged {
		b.stats.Malformed++
	} else {
		b.packet = int64(got)
	}
	b.played = b.queue.front().sequence
	b.queue.pop()
}

// enlarge makes room for the longest packets, for a codec that cannot report their length. It returns false if there already is room.
func (b *Buffer) enlarge() bool {
	need := int(samples(Frame+longestShift+longest, b.sampleRate))
	if b.sizer != nil || len(b.ahead) >= need {
		return false
	}
	more := make([]int16, need)
	copy(more, b.ahead[:b.filled])
	b.ahead = more
	return true
}

// room returns the buffer for decoding a payload of that size.
func (b *Buffer) room(octets int) []int16 {
	if b.sizer != nil {
		most := samples(longest, b.sampleRate)
		need := b.filled + min(b.sizer.Samples(octets), int(most))
		if need > len(b.ahead) {
			more := make([]int16, max(need, 2*b.frame))
			copy(more, b.ahead[:b.filled])
			b.ahead = more
		}
	}
	return b.ahead[b.filled:]
}
