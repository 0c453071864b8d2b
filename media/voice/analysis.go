package voice

import "github.com/conclave-voice/conclave/media/vector"

const (
	frame     = 160 // samples of 20 ms at 8 kHz, the rate of the analysis
	slow      = frame / 2
	shortest  = 10 // samples at 4 kHz of the shortest pitch period, 400 Hz
	longest   = 64 // and of the longest, 62.5 Hz
	hasPitch  = 0.5
	corner    = 200.0 // Hz, of the high-pass that keeps mains hum out
	humFactor = 10    // by which hum is weaker without its low part, in power
)

var highPass = vector.NewHighPass(corner / 8000)

// analysis is the detector's signal state for one call. It keeps only the data for the next frame: with many calls, every octet comes from
// main memory.
type analysis struct {
	each    int                    // input samples per analysis sample
	in, out [vector.Memory]float32 // the last samples of the high-pass
	past    [longest]float32       // the end of the last view
	lag     int                    // the last pitch period that was found
}

// view is a frame above 200 Hz, at 4 kHz, preceded by the longest pitch period.
type view [longest + slow]float32

// take analyses a frame and fills v, which must be zero. level is measured above 200 Hz; hum reports whether nearly all the power is below
// that.
func (a *analysis) take(pcm []int16, v *view) (level float32, hum bool) {
	copy(v[:], a.past[:])
	if a.each == 1 && a.settled(float32(pcm[0])) && *(*[frame - 1]int16)(pcm) == *(*[frame - 1]int16)(pcm[1:]) {
		clear(a.past[:]) // digital silence, which in the A-law is not 0
		return Least, pcm[0] != 0
	}
	var in, out [vector.Memory + frame]float32
	line, filtered := in[vector.Memory:], out[vector.Memory:]
	var wide float32 // the input's power, including that above 4 kHz
	switch a.each {
	case 1:
		vector.Widen(line, pcm)
	case 2:
		wide = halve(line, pcm)
	default:
		wide = narrow(line, pcm, a.each)
	}
	copy(in[:], a.in[:])
	copy(out[:], a.out[:])
	highPass.Run(out[:], in[:])
	vector.Halve(v[longest:], filtered)
	copy(a.in[:], in[frame:])
	copy(a.out[:], out[frame:])
	copy(a.past[:], v[slow:])

	whole, high := vector.Product(line, line), vector.Product(filtered, filtered)
	// Frequencies above 4 kHz count for the level, but not for the analysis.
	return levelOf(max(wide-(whole-high), high) / frame), high*humFactor < whole
}

// settled reports whether the high-pass would output nothing if the input stayed at x.
func (a *analysis) settled(x float32) bool {
	const faded = 1e-30 // as a power
	return a.in[0] == x && a.in[1] == x && a.out[0]*a.out[0]+a.out[1]*a.out[1] < faded
}

// narrow downsamples pcm into line, averaging groups of each samples. It returns their sum of squares, scaled to the rate of line.
func narrow(line []float32, pcm []int16, each int) (power float32) {
	scale := 1 / float32(each)
	for i := range line {
		var x float32
		for _, v := range pcm[i*each:][:each] {
			x += float32(v)
			power += float32(v) * float32(v)
		}
		line[i] = x * scale
	}
	return power * scale
}

// halve is narrow for 16 kHz, by vector instructions.
func halve(line []float32, pcm []int16) (power float32) {
	var samples [2 * frame]float32
	vector.Widen(samples[:], pcm[:len(samples)])
	vector.Halve(line, samples[:])
	return vector.Product(samples[:], samples[:]) / 2
}

// pitched reports whether a frame is periodic, as voiced speech, tones and music are. It searches in steps of 0.25 ms; shorter periods
// match at a multiple.
func (a *analysis) pitched(v *view) bool {
	power := v.product(0, 0)
	if power == 0 {
		return false
	}
	if v.repeats(a.lag, power) { // a voice holds its pitch for some frames
		return true
	}
	for lag := shortest; lag <= longest; lag++ {
		if v.repeats(lag, power) {
			a.lag = lag
			return true
		}
	}
	return false
}

// repeats reports whether the frame, of the given power, matches the audio lag samples earlier.
func (v *view) repeats(lag int, power float32) bool {
	both := v.product(0, lag)
	return both > 0 && both*both > hasPitch*hasPitch*power*v.product(lag, lag)
}

// product returns the dot product of the frame at two lags.
func (v *view) product(lag, other int) float32 {
	return vector.Product(v[longest-lag:][:slow], v[longest-other:])
}
