package mixer

import (
	"math/rand/v2"
	"testing"
)

// mix equals applying the gain sample by sample, and no sample exceeds the peak that it returns.
func TestMixFollowsTheRamp(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pcm := make([]int16, 160)
	for i := range pcm {
		pcm[i] = int16(random.Uint32())
	}
	out, sum := make([]int32, len(pcm)), make([]int32, len(pcm))
	for _, r := range []ramp{fade(0, unity, 8000), fade(unity, unity, 8000), fade(unity, 0, 8000), fade(3*unity, unity/3, 8000), fade(unity/2, unity/2, 16000), {unity, 2 * unity, 400}} {
		for i := range sum {
			sum[i] = int32(i)
		}
		peak, highest := r.mix(sum, out, pcm), 0
		for i, v := range pcm {
			if want := int32(int(v) * r.at(i, r.slope()) >> 16); out[i] != want || sum[i] != want+int32(i) {
				t.Fatalf("%+v: sample %d is %d and makes %d of the sum %d, want %d", r, i, out[i], sum[i], i, want)
			}
			highest = max(highest, int(out[i]), -int(out[i]))
		}
		if peak != highest {
			t.Errorf("%+v: peak %d, want %d", r, peak, highest)
		}
	}
}
