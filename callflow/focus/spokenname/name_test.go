package spokenname

import (
	"math"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/tone"
)

// A name is played without the silence around it; silence, a line's noise and a
// click are no name.
func TestRecordedName(t *testing.T) {
	for _, rate := range []int{8000, 16000, 24000, 48000} {
		quiet := make([]int16, 2*rate)
		for i := range quiet {
			quiet[i] = int16(i%7 - 3)
		}
		word := make([]int16, rate)
		for i := range word {
			word[i] = int16(3000 * math.Sin(2*math.Pi*300*float64(i)/float64(rate)))
		}
		join := func(parts ...[]int16) (all []int16) {
			for _, p := range parts {
				all = append(all, p...)
			}
			return all
		}
		name := Trim(join(quiet, word, quiet[:rate/2], word, quiet), rate)
		if name == nil {
			t.Fatalf("%d Hz: no name", rate)
		}
		// Two words, the pause between them, and an edge on each side.
		heard := name.PCM(16000)
		if got, want := len(heard), 5*16000/2+2*marginFrames*16000/50; got != want {
			t.Errorf("%d Hz: %d samples are left, want %d", rate, got, want)
		}
		if !tone.Heard(heard, 16000, 200*time.Millisecond, 900*time.Millisecond, 300) {
			t.Errorf("%d Hz: the name is not heard", rate)
		}
		for what, pcm := range map[string][]int16{
			"nothing": nil, "silence": make([]int16, rate), "noise": quiet, "a click": join(quiet, word[:rate/50], quiet),
		} {
			if Trim(pcm, rate) != nil {
				t.Errorf("%d Hz: %s is taken for a name", rate, what)
			}
		}
	}
}
