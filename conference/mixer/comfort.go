package mixer

import (
	"sync"

	"github.com/conclave-voice/conclave/media/noise"
)

// backgrounds has a noise.Background for each rate and level. Those are few: a node has one level, and mixes at three rates.
var backgrounds sync.Map

// newComfort is the noise of a room, at a level in dBm0. All rooms share its samples, which so stay in the processor's cache.
func newComfort(rate int, level float64) *noise.Background {
	key := [2]float64{float64(rate), level}
	known, made := backgrounds.Load(key)
	if !made {
		known, _ = backgrounds.LoadOrStore(key, noise.NewBackground(rate, noise.FromDBm0(level)))
	}
	own := known.(noise.Background)
	return &own
}
