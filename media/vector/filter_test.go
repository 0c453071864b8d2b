package vector

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// Each list is longer than what is asked for, so that a write beyond the end shows.
func TestFiltersHaveTheSameBitsAsPlain(t *testing.T) {
	r, f := rand.New(rand.NewPCG(1, 2)), NewHighPass(0.025)
	for i := range 1000 {
		n := i % 30 * block
		pcm := noise[int16](r, 2*n+block, 1+r.IntN(16))
		in, out := make([]float32, len(pcm)), make([]float32, len(pcm))
		for i := range in {
			in[i], out[i] = float32(pcm[i])*r.Float32(), 1000*r.Float32()
		}
		want := slices.Clone(out)
		same := func(what string) {
			if !slices.Equal(out, want) {
				t.Fatalf("%s of %d samples", what, n)
			}
		}
		f.Run(out, in[:Memory+n])
		highPass(f, want, in[:Memory+n])
		same("HighPass")
		if Product(in[:n], out) != product(in[:n], out) {
			t.Fatalf("Product of %d samples", n)
		}
		Halve(out[:n], in)
		halve(want[:n], in)
		same("Halve")
		Widen(out, pcm[:n])
		widen(want, pcm[:n])
		same("Widen")
	}
}

// A Butterworth filter lets half of the power through at its corner, and falls by 12 dB an octave below.
func TestHighPass(t *testing.T) {
	const rate, corner = 8000.0, 200.0
	f := NewHighPass(corner / rate)
	for _, hz := range []float64{50, 100, 200, 400, 1000, 3000} {
		in, out := make([]float32, Memory+1600), make([]float32, Memory+1600)
		for i := range in {
			in[i] = float32(10000 * math.Sin(2*math.Pi*hz*float64(i)/rate))
		}
		f.Run(out, in)
		in, out = in[Memory+800:], out[Memory+800:]
		want := 1 / (1 + math.Pow(math.Tan(math.Pi*corner/rate)/math.Tan(math.Pi*hz/rate), 4))
		if got := float64(Product(out, out) / Product(in, in)); math.Abs(got/want-1) > 0.001 {
			t.Errorf("%v Hz: %.5f of the power comes through, want %.5f", hz, got, want)
		}
	}
}
