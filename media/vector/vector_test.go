package vector

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// noise has samples of so many bits, many of them the least and the greatest.
func noise[T int16 | int32](r *rand.Rand, n, bits int) []T {
	pcm, limit := make([]T, n), 1<<(bits-1)
	for i := range pcm {
		pcm[i] = T(min(max(r.IntN(3*limit)-3*limit/2, -limit), limit-1))
	}
	return pcm
}

// Each list is longer than what is asked for, so that a write beyond the end shows.
func TestSameBitsAsPlain(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 1000 {
		pcm, wide := noise[int16](r, n+8, 1+r.IntN(16)), noise[int32](r, n+8, 1+r.IntN(28))
		gain := r.IntN(1 << r.IntN(31))

		sum, own, wantSum, wantOwn := slices.Clone(wide), slices.Clone(wide), slices.Clone(wide), slices.Clone(wide)
		if Mix(sum, own, pcm[:n], gain) != mix(wantSum, wantOwn, pcm[:n], gain) || !slices.Equal(sum, wantSum) || !slices.Equal(own, wantOwn) {
			t.Errorf("Mix of %d samples at a gain of %d", n, gain)
		}
		out, want := slices.Clone(pcm), slices.Clone(pcm)
		Narrow(out[:n], wide)
		narrow(want, wide[:n])
		if !slices.Equal(out, want) {
			t.Errorf("Narrow of %d samples", n)
		}
		Subtract(out[:n], pcm, wide)
		subtract(want[:n], pcm, wide)
		if !slices.Equal(out, want) {
			t.Errorf("Subtract of %d samples", n)
		}
	}
}

func TestPeakAtEachPlace(t *testing.T) {
	for at := range 21 {
		for _, v := range []int16{-9, 9} {
			pcm, wide := make([]int16, 21), make([]int32, 21)
			pcm[at] = v
			if mixed, found := Mix(make([]int32, 21), wide, pcm, 2<<16), Peak(wide); mixed != 18 || found != 18 {
				t.Errorf("twice %d at %d: Mix finds %d, Peak %d", v, at, mixed, found)
			}
		}
	}
}

// BenchmarkSpeaker measures the mixer's work for one speaker.
func BenchmarkSpeaker(b *testing.B) {
	pcm, out := noise[int16](rand.New(rand.NewPCG(1, 2)), 160, 14), make([]int16, 160)
	sum, own := make([]int32, 160), make([]int32, 160)
	for b.Loop() {
		Mix(sum, own, pcm, 70_000)
		Subtract(out, pcm, own)
	}
}
