package soundfile

import (
	"math"
	"slices"
)

// The levels of the built-in sounds in dBFS, chosen so that they match in loudness.
const (
	Speech = -18.0 // RMS without its pauses
	Music  = -24.0
)

const (
	full = 1 << 15
	// highestPeak leaves room for what mu-law adds: no sample is over -3 dBFS.
	highestPeak = full * 0.68
	// maxGain is in dB. A sound that needs more is noise.
	maxGain = 40.0
)

// Level normalizes a sound to a level, with peaks below -3 dBFS. Silence stays silent.
func Level(s Sound, level float64) Sound {
	if loudness(s) == 0 {
		return s
	}
	gain, at := 0.0, s
	out, allowed := make([]float32, len(s.Samples)), make([]float32, len(s.Samples)+2*limiterWindow(s))
	for range 3 { // taking the peaks down costs some level
		gain += level - 20*math.Log10(loudness(at)/full)
		gain = min(gain, maxGain)
		limit(out, allowed, s, math.Pow(10, gain/20))
		at.Samples = out
	}
	return at
}

// loudness is the RMS of those pieces of 20 ms that are less than 35 dB below the loudest.
func loudness(s Sound) float64 {
	pieces := energies(s)
	if len(pieces) == 0 {
		return 0
	}
	least, sum, n := slices.Max(pieces)/3000, 0.0, 0
	for _, e := range pieces {
		if e > least {
			sum, n = sum+e, n+1
		}
	}
	return math.Sqrt(sum / float64(max(n, 1)))
}

// energies are the mean squares of pieces of 20 ms.
func energies(s Sound) []float64 {
	var pieces []float64
	for piece := range slices.Chunk(s.Samples, max(s.Rate/50, 1)) {
		sum := 0.0
		for _, v := range piece {
			sum += float64(v) * float64(v)
		}
		pieces = append(pieces, sum/float64(len(piece)))
	}
	return pieces
}

// limiterWindow is 2 ms, in samples.
func limiterWindow(s Sound) int { return max(s.Rate/500, 1) }

// limit writes the sound times gain to out. The gain falls for a few milliseconds around each peak that would be too
// high. allowed is room for the gain at each sample, and for a window before and after them all.
func limit(out, allowed []float32, s Sound, gain float64) {
	window := limiterWindow(s)
	for i := range allowed {
		allowed[i] = float32(gain)
	}
	for i, v := range s.Samples {
		if peak := math.Abs(float64(v)) * gain; peak > highestPeak {
			most := float32(gain * highestPeak / peak)
			for k := i; k <= i+2*window; k++ { // the lowest within the window
				allowed[k] = min(allowed[k], most)
			}
		}
	}
	// The mean over the window is smooth, and nowhere above what its middle allows.
	sum := 0.0
	for _, v := range allowed[:2*window] {
		sum += float64(v)
	}
	for i, v := range s.Samples {
		sum += float64(allowed[i+2*window])
		out[i] = float32(float64(v) * sum / float64(2*window+1))
		sum -= float64(allowed[i])
	}
}

// Trimmed is speech without the silence at its ends, less a short run so that no word is cut.
func Trimmed(s Sound) Sound {
	pieces := energies(s)
	if len(pieces) == 0 {
		return s
	}
	least := max(slices.Max(pieces)/10_000, 1) // 40 dB below the loudest
	loud := func(e float64) bool { return e > least }
	first := slices.IndexFunc(pieces, loud)
	if first < 0 {
		return s
	}
	last := len(pieces) - 1
	for !loud(pieces[last]) {
		last--
	}
	size := max(s.Rate/50, 1)
	from, to := max(first-1, 0)*size, min((last+4)*size, len(s.Samples))
	return Sound{Rate: s.Rate, Samples: s.Samples[from:to], Wanted: s.Wanted}
}
