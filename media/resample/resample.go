package resample

import (
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/media/vector"
)

var rates = []int{8000, 12000, 16000, 24000, 32000, 48000}

// Known reports whether a rate in Hz is supported.
func Known(rate int) bool { return slices.Contains(rates, rate) }

// filters are shared by all resamplers, which a mixer makes during its tick.
var filters = designAll()

func designAll() map[ratio]*filter {
	all := map[ratio]*filter{}
	for _, from := range rates {
		for _, to := range rates {
			if r := ratioOf(from, to); from != to && all[r] == nil {
				all[r] = design(r)
			}
		}
	}
	return all
}

// Resampler converts one stream. It keeps the end of the last frame, so that
// frames join without a seam. Process does not allocate.
type Resampler struct {
	filter *filter // nil: the rates are equal
	chunk  int     // samples that are worked on at a time, a multiple of filter.down
	work   []int16 // the last samples of the past, as many as a phase has taps, then the present, then room for padded taps
}

// New makes a resampler between two rates in Hz, which must be Known, or equal, which
// copies.
func New(from, to int) (*Resampler, error) {
	if from == to && from > 0 {
		return &Resampler{}, nil
	}
	if !Known(from) || !Known(to) {
		return nil, fmt.Errorf("resample: %d to %d Hz, only 8, 12, 16, 24, 32 and 48 kHz are supported", from, to)
	}
	f := filters[ratioOf(from, to)]
	chunk := from / 50 / f.down * f.down
	return &Resampler{filter: f, chunk: chunk, work: make([]int16, f.taps+chunk+vector.TapBlock)}, nil
}

func ratioOf(from, to int) ratio {
	common := divisor(from, to)
	return ratio{up: to / common, down: from / common}
}

func divisor(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// Process converts src into dst and returns how many samples were written: len(src)
// times to/from. src must have a whole number of pieces of from/to in lowest terms, such
// as two samples going from 16 to 8 kHz; what is over at its end is left out. If dst is
// shorter than the result, only as much of src as fits is converted.
func (r *Resampler) Process(dst, src []int16) int {
	f := r.filter
	if f == nil {
		return copy(dst, src)
	}
	pieces := min(len(src)/f.down, len(dst)/f.up)
	src = src[:pieces*f.down]
	written := 0
	for len(src) > 0 {
		n := copy(r.work[f.taps:], src[:min(len(src), r.chunk)])
		src = src[n:]
		written += f.run(dst[written:], r.work, n)
		copy(r.work, r.work[n:n+f.taps])
	}
	return written
}

// Reset clears the history, for another stream.
func (r *Resampler) Reset() { clear(r.work) }

// run filters the n samples of work that follow the history.
func (f *filter) run(dst, work []int16, n int) int {
	count := n / f.down * f.up
	for first := range f.up { // output samples that are f.up apart have the same phase
		at, taps := first*f.down/f.up, f.phases[first*f.down%f.up]
		if taps != nil {
			vector.Convolve(dst[first:count], f.up, work[at+1:], f.down, taps)
			continue
		}
		for i := range n / f.down {
			dst[i*f.up] = work[i*f.down+f.taps/2]
		}
	}
	return count
}
