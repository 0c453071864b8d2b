package tone

import (
	"slices"
	"time"
)

// Pause is for how long a tone was not heard at the longest. Under words it is fainter than it mostly is, by 12 dB.
func Pause(s Sound, frequency float64) time.Duration {
	const window = 20 * time.Millisecond
	levels := Levels(s.Samples, s.Rate, window, frequency)
	usual := make([]float64, len(levels))
	for i, l := range levels {
		usual[i] = l.Tones[0]
	}
	slices.Sort(usual)
	longest, now := 0, 0
	for _, l := range levels {
		now++
		if l.Tones[0] > usual[len(usual)/2]-20 {
			now = 0
		}
		longest = max(longest, now)
	}
	return time.Duration(longest) * window
}
