package noise

import (
	"math/rand/v2"
	"sync"
)

// Background is the noise under a mix. To make it would cost a room of four as much as to mix it. So all rooms share one second
// of it, of which each frame is a piece at random: that has no period to be heard.
type Background struct {
	second []int16
	random rand.PCG
}

type kind struct {
	rate  int
	level float64
}

// seconds has a []int16 for each kind. Those are few: a node has one level, and mixes at three rates.
var seconds sync.Map

// NewBackground makes one at a rate in Hz and a level in dBFS.
func NewBackground(rate int, level float64) *Background {
	second, made := seconds.Load(kind{rate, level})
	if !made {
		pcm := make([]int16, rate)
		New(rate, level).AddTo(pcm)
		second, _ = seconds.LoadOrStore(kind{rate, level}, pcm)
	}
	return &Background{second: second.([]int16)}
}

// Next is the next frame of n samples. It must not be changed.
func (b *Background) Next(n int) []int16 {
	return b.second[b.random.Uint64()%uint64(len(b.second)-n):][:n]
}
