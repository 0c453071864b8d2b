package soundfile

import (
	"math"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/media/resample"
)

// The low-pass filter between two rates: a sinc under a Kaiser window, over lobes of it on either side.
// It is flat to 0.85 of half the lower rate, and lets less than 1/1000 fold back into that band.
const (
	lobes  = 24
	beta   = 7.0
	cutoff = 0.94 // of half the lower rate
)

// maxPhases bounds the positions between two samples of the lower rate that get a filter of their own. Rates without a large common
// divisor would need one for each hertz; the next position is less than 60 dB off.
const maxPhases = 2048

// UsualRates are the sampling rates that programs and devices use, in Hz.
func UsualRates() []int {
	return []int{8000, 11025, 12000, 16000, 22050, 24000, 32000, 44100, 48000, 64000, 88200, 96000}
}

// UsualRate reports whether rate is one of [UsualRates].
func UsualRate(rate int) bool { return slices.Contains(UsualRates(), rate) }

// At is the sound at another rate, without delay. A loop continues in its beginning; anything else has
// silence around it.
func (s Sound) At(rate int, loop bool) Sound {
	if s.Rate == rate || len(s.Samples) == 0 {
		return s
	}
	r := newResampler(s.Rate, rate, len(s.Samples), loop)
	for piece := range slices.Chunk(s.Samples, pieceFrames) {
		r.write(piece)
	}
	return Sound{Rate: rate, Samples: r.finish(), Wanted: s.Wanted}
}

// resampler converts a sound that comes in pieces.
type resampler struct {
	*filter // nil: the rates are the same
	loop    bool

	written int       // samples that came in
	window  []float32 // those that are still needed
	offset  int       // of window[0] in the input; negative in the silence before it
	head    []float32 // the first samples, which a loop needs again
	out     []float32
}

// newResampler expects so many samples.
func newResampler(from, to, samples int, loop bool) *resampler {
	r := &resampler{loop: loop, out: make([]float32, 0, samples*to/from+1)}
	if from != to {
		r.filter = filterFor(from, to)
		r.window, r.offset = make([]float32, r.reach), -r.reach
	}
	return r
}

func (r *resampler) write(piece []float32) {
	if r.filter == nil {
		r.out = append(r.out, piece...)
		return
	}
	r.head = append(r.head, piece[:min(len(piece), 2*r.reach-len(r.head))]...)
	r.window, r.written = append(r.window, piece...), r.written+len(piece)
	for r.position(len(r.out))+r.reach < r.written {
		r.out = append(r.out, r.sample(len(r.out), r.window, r.offset))
	}
	if done := r.position(len(r.out)) - r.reach - r.offset; done > 0 {
		r.window, r.offset = slices.Delete(r.window, 0, done), r.offset+done
	}
}

// finish computes the samples that depend on what follows the sound.
func (r *resampler) finish() []float32 {
	if r.filter == nil || r.written == 0 {
		return r.out
	}
	before, after := make([]float32, r.reach), make([]float32, 2*r.reach)
	if r.loop {
		for i := range before {
			before[r.reach-1-i] = r.window[len(r.window)-1-i%r.written]
		}
		for i := range after {
			after[i] = r.head[i%len(r.head)]
		}
	}
	if r.offset < 0 {
		copy(r.window, before[r.reach+r.offset:])
	}
	beginning, end := slices.Concat(before, r.head), append(r.window, after...)
	for i := 0; i < len(r.out) && r.position(i) < r.reach; i++ {
		r.out[i] = r.sample(i, beginning, -r.reach)
	}
	for r.position(len(r.out)) < r.written {
		r.out = append(r.out, r.sample(len(r.out), end, r.offset))
	}
	return r.out
}

// filter is the low-pass filter from one rate to another, whose ratio is up to down.
type filter struct {
	up, down int
	reach    int         // how many input samples count on either side
	phases   [][]float32 // the taps for each position between two input samples
}

// usualFilters has the filters between usual rates, by both rates. Building one costs as much as converting some seconds of sound.
var usualFilters sync.Map

func filterFor(from, to int) *filter {
	if f, has := usualFilters.Load([2]int{from, to}); has {
		return f.(*filter)
	}
	common := divisor(from, to)
	f := newFilter(to/common, from/common)
	if UsualRate(from) && UsualRate(to) {
		usualFilters.Store([2]int{from, to}, f)
	}
	return f
}

func newFilter(up, down int) *filter {
	width := max(1, float64(down)/float64(up)) / cutoff // of a lobe, in samples that come in
	f := &filter{up: up, down: down, reach: int(math.Ceil(lobes * width)), phases: make([][]float32, min(up, int(maxPhases/width)))}
	taps := make([]float64, 2*f.reach)
	for phase := range f.phases {
		sum := 0.0
		for k := range taps {
			x := (float64(k-f.reach+1) - float64(phase)/float64(len(f.phases))) / width
			taps[k] = resample.Sinc(x) * resample.Kaiser(x/lobes, beta)
			sum += taps[k]
		}
		f.phases[phase] = make([]float32, len(taps))
		for k, tap := range taps {
			f.phases[phase][k] = float32(tap / sum)
		}
	}
	return f
}

// position is the input sample at or before output sample i.
func (f *filter) position(i int) int { return i * f.down / f.up }

// sample computes output sample i. in begins at this offset of the input.
func (f *filter) sample(i int, in []float32, offset int) float32 {
	taps := f.phases[i*f.down%f.up*len(f.phases)/f.up]
	in = in[f.position(i)-f.reach+1-offset:][:len(taps)]
	var a, b, c, d float32 // four sums, so that no addition waits for the one before
	for ; len(taps) >= 4 && len(in) >= 4; taps, in = taps[4:], in[4:] {
		a, b, c, d = a+taps[0]*in[0], b+taps[1]*in[1], c+taps[2]*in[2], d+taps[3]*in[3]
	}
	for k, tap := range taps {
		a += tap * in[k]
	}
	return a + b + c + d
}

func divisor(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
