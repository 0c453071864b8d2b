package noise

import "math/rand/v2"

// Background is the noise under a mix. Generating it would cost as much as mixing a room of four, so each frame is a random piece of one
// precomputed second, which avoids an audible period. Copies of a Background share that second.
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
