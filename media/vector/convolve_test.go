package vector

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestConvolveHasSameBitsAsPlain(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 500 {
		blocks, outStep, inStep := 1+r.IntN(7), 1+r.IntN(6), 1+r.IntN(6)
		taps := noise[int16](r, blocks*TapBlock, 13)
		in, out := noise[int16](r, n*inStep+len(taps), 12+r.IntN(5)), noise[int16](r, n+8, 16)
		want := slices.Clone(out)
		Convolve(out[:n], outStep, in, inStep, taps)
		convolve(want[:n], outStep, in, inStep, taps)
		if !slices.Equal(out, want) {
			t.Errorf("%d samples, %d taps, steps of %d and %d", n, len(taps), outStep, inStep)
		}
	}
}
