package vector

// TapBlock is the number of taps that Convolve takes at once.
const TapBlock = 16

// Convolve runs a FIR filter: out[i*outStep] is the scalar product of the taps and the samples from in[i*inStep] on, rounded
// and saturated. The taps have 15 fractional bits, and are padded with zeros to whole TapBlocks.
//
// The assembly keeps eight sums of 32 bits, each for one pair of taps in every block. So the magnitudes of the taps in each sum
// must add up to less than 2.
func Convolve(out []int16, outStep int, in []int16, inStep int, taps []int16) {
	n := (len(out) + outStep - 1) / outStep
	if n == 0 {
		return
	}
	in = in[:(n-1)*inStep+len(taps)]
	if inBlocks(len(taps)) > 0 && len(taps)%TapBlock == 0 {
		convolveBlocks(&out[0], outStep, &in[0], inStep, &taps[0], len(taps), n)
	} else {
		convolve(out, outStep, in, inStep, taps)
	}
}
