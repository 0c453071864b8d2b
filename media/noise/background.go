package noise

import "math/rand/v2"

// Background is the noise under a mix. To make it would cost a room of four as much as to mix it. So one second is made once, and
// each frame is a piece of that at random, which has no period to be heard. Copies of a Background share that second.
type Background struct {
	second []int16
	random rand.PCG
}

// NewBackground returns background noise at a rate in Hz and a level in dBFS.
func NewBackground(rate int, level float64) Background {
	b := Background{second: make([]int16, rate)}
	New(rate, level).AddTo(b.second)
	return b
}

// Next is the next frame of n samples. It must not be changed.
func (b *Background) Next(n int) []int16 {
	return b.second[b.random.Uint64()%uint64(len(b.second)-n):][:n]
}
