package voice

import "math"

const (
	frame     = 160 // samples of 20 ms at 8 kHz, the rate of the analysis
	slow      = frame / 2
	shortest  = 10 // samples at 4 kHz of the shortest pitch period, 400 Hz
	longest   = 64 // and of the longest, 62.5 Hz
	hasPitch  = 0.5
	corner    = 200.0 // Hz, of the high-pass that keeps mains hum out
	humFactor = 10    // by which hum is weaker without its low part, in power
)

// analysis is one line's audio, as the detector looks at it.
type analysis struct {
	each int // samples of the line for one of the analysis
	pass highPass
	past [slow + slow]float32 // 40 ms at 4 kHz; the second half is the present frame
	lag  int                  // the last pitch period that was found
}

// take looks at a frame. level is that above 200 Hz; hum says that nearly all of the
// frame's power is below.
func (a *analysis) take(pcm []int16) (level float32, hum bool) {
	copy(a.past[:slow], a.past[slow:])
	now := (*[slow]float32)(a.past[slow:])
	if a.each == 1 {
		if a.pass.rests(float32(pcm[0])) && *(*[frame - 1]int16)(pcm) == *(*[frame - 1]int16)(pcm[1:]) {
			clear(now[:]) // digital silence, which in the A-law is not 0
			return Least, pcm[0] != 0
		}
		whole, high := filter(&a.pass, (*[frame]int16)(pcm), now)
		return levelOf(high / frame), high*humFactor < whole
	}
	var line [frame]float32
	var all float32
	scale := 1 / float32(a.each)
	for i := range line {
		var x float32
		for _, v := range pcm[i*a.each:][:a.each] {
			x += float32(v)
			all += float32(v) * float32(v)
		}
		line[i] = x * scale
	}
	whole, high := filter(&a.pass, &line, now)
	// What is above 4 kHz is not in the analysis, but it is in the level.
	low := whole - high
	return levelOf(max(all*scale-low, high) / frame), high*humFactor < whole
}

// pitched says whether the present frame repeats itself, as voiced speech, tones and
// music do. A period is sought in steps of 0.25 ms; of shorter waves, several make one.
func (a *analysis) pitched() bool {
	power := a.product(0, 0)
	if power == 0 {
		return false
	}
	if a.repeats(a.lag, power) { // a voice holds its pitch for some frames
		return true
	}
	for lag := shortest; lag <= longest; lag++ {
		if a.repeats(lag, power) {
			a.lag = lag
			return true
		}
	}
	return false
}

// repeats says whether the present frame, which has a power, is what was a lag before.
func (a *analysis) repeats(lag int, power float32) bool {
	both := a.product(0, lag)
	return both > 0 && both*both > hasPitch*hasPitch*power*a.product(lag, lag)
}

// product is the scalar product of what was two lags before. Its four sums need not wait for
// one another.
func (a *analysis) product(lag, other int) float32 {
	x, y := (*[slow]float32)(a.past[slow-lag:]), (*[slow]float32)(a.past[slow-other:])
	var s0, s1, s2, s3 float32
	for i := 0; i < slow; i += 4 {
		s0 += x[i] * y[i]
		s1 += x[i+1] * y[i+1]
		s2 += x[i+2] * y[i+2]
		s3 += x[i+3] * y[i+3]
	}
	return s0 + s1 + s2 + s3
}

// highPass is a Butterworth filter of the second order at 8 kHz.
type highPass struct {
	b, a1, a2 float32
	x1, x2    float32
	y1, y2    float32
}

func newHighPass() highPass {
	k := math.Tan(math.Pi * corner / 8000)
	norm := 1 / (1 + math.Sqrt2*k + k*k)
	return highPass{b: float32(norm), a1: float32(2 * (k*k - 1) * norm), a2: float32((1 - math.Sqrt2*k + k*k) * norm)}
}

// rests says whether nothing would come out, if the input stayed at x.
func (f *highPass) rests(x float32) bool {
	const faded = 1e-30 // as a power
	return f.x1 == x && f.x2 == x && f.y1*f.y1+f.y2*f.y2 < faded
}

// filter runs a frame through f and gives the sum of squares before and after. out is what
// comes out, at half the rate. A sample waits for the one before it in one multiplication and
// one subtraction alone, those of y1: they come last.
func filter[sample int16 | float32](f *highPass, line *[frame]sample, out *[slow]float32) (whole, high float32) {
	b, a1, a2 := f.b, f.a1, f.a2
	x1, x2, y1, y2 := f.x1, f.x2, f.y1, f.y2
	for i := range out {
		x := float32(line[2*i])
		y := b*(x+x2-2*x1) - a2*y2 - a1*y1
		x2, y2 = x, y
		x = float32(line[2*i+1])
		y = b*(x+x1-2*x2) - a2*y1 - a1*y2
		x1, y1 = x, y
		whole += x1*x1 + x2*x2
		high += y1*y1 + y2*y2
		out[i] = (y1 + y2) / 2
	}
	f.x1, f.x2, f.y1, f.y2 = x1, x2, y1, y2
	return whole, high
}
