package prompt

import (
	"iter"
	"math"

	"github.com/conclave-voice/conclave/media/resample"
	"github.com/conclave-voice/conclave/media/vector"
)

// edge selects how a clip is extended beyond its ends.
type edge int

const (
	once edge = iota // silence: the clip is played once
	loop             // the clip itself: it loops
)

// The low-pass filter between 8 and 16 kHz: a sinc cut by a Kaiser window. With
// these figures it is flat (0.1 dB) to 3,400 Hz and 70 dB down from 4,300 Hz on, so
// that nothing audible folds back.
const (
	cutoff   = 3850.0 // Hz, of the half level
	halfTaps = 48     // samples at 16 kHz on either side of the middle; even
	beta     = 7.0    // of the Kaiser window
)

// lowPass returns the 2*halfTaps+1 coefficients at 16 kHz, with a sum of one.
func lowPass() []float64 {
	taps := make([]float64, 2*halfTaps+1)
	sum := 0.0
	for i := range taps {
		x := float64(i - halfTaps)
		ideal := 2 * cutoff / Wideband
		if x != 0 {
			ideal = math.Sin(2*math.Pi*cutoff/Wideband*x) / (math.Pi * x)
		}
		taps[i] = ideal * resample.Kaiser(x/(halfTaps+1), beta)
		sum += taps[i]
	}
	for i := range taps {
		taps[i] /= sum
	}
	return taps
}

// tapBlock is the number of taps that vector.Product takes at once.
const tapBlock = 8

// inBlocks pads taps with zeros to whole blocks.
func inBlocks(taps []float64) []float32 {
	padded := make([]float32, (len(taps)+tapBlock-1)/tapBlock*tapBlock)
	for i, tap := range taps {
		padded[i] = float32(tap)
	}
	return padded
}

// downsample turns 16 kHz into 8 kHz, without delay.
func downsample(pcm []int16, e edge) []int16 {
	taps, out := inBlocks(lowPass()), make([]int16, (len(pcm)+1)/2)
	for from, padded := range widened(pcm, halfTaps, e) {
		for i := from; i < min(from+piece, len(pcm)); i += 2 {
			out[i/2] = saturate(float64(vector.Product(taps, padded[i-from:])))
		}
	}
	return out
}

// upsample turns 8 kHz into 16 kHz, without delay. It filters the clip with a
// zero put after each sample; only the taps that meet a sample are computed: the
// even ones for the samples that were there, the odd ones for those between.
func upsample(pcm []int16, e edge) []int16 {
	var even, odd []float64
	for i, tap := range lowPass() {
		if i%2 == 0 {
			even = append(even, 2*tap) // doubled, because the zeros halve the level
		} else {
			odd = append(odd, 2*tap)
		}
	}
	evenTaps, oddTaps, out := inBlocks(even), inBlocks(odd), make([]int16, 2*len(pcm))
	for from, padded := range widened(pcm, halfTaps/2, e) {
		for i := from; i < min(from+piece, len(pcm)); i++ {
			out[2*i] = saturate(float64(vector.Product(evenTaps, padded[i-from:])))
			out[2*i+1] = saturate(float64(vector.Product(oddTaps, padded[i-from+1:])))
		}
	}
	return out
}

// triple turns 16 kHz into 48 kHz, without delay.
func triple(pcm []int16, e edge) []int16 {
	const delay = 15 // samples of package resample, which is fast: a minute of music has to be made at once
	stream, err := resample.New(Wideband, Fullband)
	if err != nil || len(pcm) == 0 {
		return nil
	}
	before, after := make([]int16, 2*delay), make([]int16, delay)
	if e == loop {
		for i := range before {
			before[i] = pcm[(len(pcm)*len(before)-len(before)+i)%len(pcm)]
		}
		for i := range after {
			after[i] = pcm[i%len(pcm)]
		}
	}
	out := make([]int16, 3*(len(pcm)+delay))
	stream.Process(out, before)
	n := stream.Process(out, pcm)
	stream.Process(out[n:], after)
	return out[3*delay:]
}

// piece is how many samples are filtered at a time. It is even.
const piece = 8192

// widened yields each piece of the clip by its offset, as floats, with n samples of its surroundings on either side and
// a block more at the end. A whole clip as floats would take twice its memory.
func widened(pcm []int16, n int, e edge) iter.Seq2[int, []float32] {
	return func(yield func(int, []float32) bool) {
		padded := make([]float32, min(piece, len(pcm))+2*n+tapBlock)
		for from := 0; from < len(pcm); from += piece {
			for i := range padded {
				switch k := from + i - n; {
				case k >= 0 && k < len(pcm):
					padded[i] = float32(pcm[k])
				case e == loop:
					padded[i] = float32(pcm[(k%len(pcm)+len(pcm))%len(pcm)])
				default:
					padded[i] = 0
				}
			}
			if !yield(from, padded) {
				return
			}
		}
	}
}

func saturate(x float64) int16 {
	return int16(math.Round(max(math.MinInt16, min(math.MaxInt16, x))))
}
