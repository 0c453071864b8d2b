package resample

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/media/vector"
)

func TestTapsCannotOverflowConvolve(t *testing.T) {
	for r, f := range filters {
		for phase, taps := range f.phases {
			var magnitudes [vector.TapBlock / 2]int
			gain := 0
			for i, tap := range taps {
				magnitudes[i%vector.TapBlock/2] += max(int(tap), -int(tap))
				gain += int(tap)
			}
			if taps != nil && (gain != 1<<tapBits || slices.Max(magnitudes[:]) >= 2<<tapBits) {
				t.Errorf("%v, phase %d: gain %d, sums of magnitudes %v", r, phase, gain, magnitudes)
			}
		}
	}
}
