package vector

import "math"

// block is how many samples the assembly takes at once. The functions of this file take whole blocks only.
const block = 8

// Widen copies samples to floating point.
func Widen(out []float32, pcm []int16) {
	out = out[:len(pcm)]
	if n := inBlocks(len(pcm)); n > 0 {
		widenBlocks(&out[0], &pcm[0], n)
	} else {
		widen(out, pcm)
	}
}

// Halve puts the mean of each two samples into out.
func Halve(out, in []float32) {
	in = in[:2*len(out)]
	if n := inBlocks(len(out)); n > 0 {
		halveBlocks(&out[0], &in[0], n)
	} else {
		halve(out, in)
	}
}

// Product is the scalar product.
func Product(x, y []float32) float32 {
	y = y[:len(x)]
	if n := inBlocks(len(x)); n > 0 {
		return productBlocks(&x[0], &y[0], n)
	}
	return product(x, y)
}

// HighPass is a Butterworth filter of the second order. It has no state.
//
// In a recursive filter each sample depends on the previous one. This one precomputes the weights of earlier values for each sample of a
// block, so that only blocks depend on one another.
type HighPass struct {
	bend    [block][block]float32  // of the second difference of the input, at each place in the block
	earlier [Memory][block]float32 // of the samples that came out before the block
}

// Memory is how many earlier samples a HighPass needs of its input and output.
const Memory = 2

// NewHighPass returns a filter whose corner frequency is a fraction of the sample rate.
func NewHighPass(corner float64) *HighPass {
	k := math.Tan(math.Pi * corner)
	norm := 1 / (1 + math.Sqrt2*k + k*k)
	a1, a2 := 2*(k*k-1)*norm, (1-math.Sqrt2*k+k*k)*norm
	ring := func(out []float32, y2, y1, kick float64) {
		for i := range out {
			y2, y1, kick = y1, kick-a1*y1-a2*y2, 0
			out[i] = float32(y1)
		}
	}
	f := new(HighPass)
	for i := range block {
		ring(f.bend[i][i:], 0, 0, norm)
	}
	ring(f.earlier[0][:], 1, 0, 0)
	ring(f.earlier[1][:], 0, 1, 0)
	return f
}

// Run filters in to out. Both begin with the last Memory samples of the run before.
func (f *HighPass) Run(out, in []float32) {
	out = out[:len(in)]
	if n := inBlocks(len(in) - Memory); n > 0 {
		highPassBlocks(f, &out[0], &in[0], n)
	} else {
		highPass(f, out, in)
	}
}
