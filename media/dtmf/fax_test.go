package dtmf

import (
	"math"
	"slices"
	"testing"
	"time"
)

// sweep returns half a second of a tone whose frequency may change with each sample.
func sweep(frequency func(sample int) float64) []int16 {
	pcm, phase := make([]int16, sampleRate/2), 0.0
	for i := range pcm {
		phase += 2 * math.Pi * frequency(i) / sampleRate
		pcm[i] = int16(amplitude(-20) * math.Sin(phase))
	}
	return pcm
}

func hearsFax(pcm []int16) bool {
	var d FaxDetector
	for frame := range slices.Chunk(pcm, 160) {
		if d.Process(frame) {
			return true
		}
	}
	return false
}

func TestFaxSignals(t *testing.T) {
	for hz, want := range map[float64]bool{1062: true, 1100: true, 1138: true, 2085: true, 2115: true, 425: false, 1000: false, 1400: false} {
		if got := hearsFax(sweep(func(int) float64 { return hz })); got != want {
			t.Errorf("%v Hz is a fax signal: %v, want %v", hz, got, want)
		}
	}
	flags := sweep(func(sample int) float64 { // 0x7e at 300 bit/s
		if bit := sample * 300 / sampleRate % 8; bit == 0 || bit == 7 {
			return 1850
		}
		return 1650
	})
	if !hearsFax(flags) {
		t.Error("V.21 flags are not recognized")
	}
	for _, d := range digitsByCode {
		if tone, _ := Generate(Digit(d), sampleRate, time.Second, -10); hearsFax(tone) {
			t.Errorf("the digit %c is taken for a fax signal", d)
		}
	}
}
