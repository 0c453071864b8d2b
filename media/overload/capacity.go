package overload

import (
	"math"
	"slices"
)

const (
	// costSamples is the window of the estimate. On a shared host, the same calls can cost a third less for a few seconds.
	costSamples = 9
	// estimateFrom is the share of the limit below which a sample says little about a full node: the fixed costs dominate it.
	// An estimate lasts down to forgetBelow, so that a few cheap seconds do not end it.
	estimateFrom, forgetBelow = 0.5, 0.35
)

// capacity estimates how many calls would take audio to its limit. The load of a new call shows only seconds after its admission.
type capacity struct {
	calls int       // at the last sample
	fits  []float64 // the estimate of each sample, the oldest first
}

// observe takes the load as a share of the limit. It returns the median estimate, or 0 if there is none.
func (c *capacity) observe(load float64, calls int) int {
	mean := float64(c.calls+calls) / 2
	c.calls = calls
	if calls == 0 || load < forgetBelow || load < estimateFrom && len(c.fits) < refuseAfter {
		c.fits = nil
		return 0
	}
	c.fits = append(c.fits[max(len(c.fits)+1-costSamples, 0):], mean/load)
	if len(c.fits) < refuseAfter { // one sample may be a stall
		return 0
	}
	return int(math.Ceil(slices.Sorted(slices.Values(c.fits))[len(c.fits)/2]))
}
