package noise

import (
	"math"
	"testing"
)

func level(pcm []int16) float64 {
	sum := 0.0
	for _, v := range pcm {
		sum += float64(v) * float64(v)
	}
	return 10*math.Log10(sum/float64(len(pcm))) - 20*math.Log10(32768)
}

// sources make so many seconds of noise.
var sources = map[string]func(rate int, level float64, seconds int) []int16{
	"Generator": func(rate int, level float64, seconds int) []int16 {
		pcm := make([]int16, seconds*rate)
		New(rate, level).AddTo(pcm)
		return pcm
	},
	"Background": func(rate int, level float64, seconds int) (pcm []int16) {
		for b := NewBackground(rate, level); len(pcm) < seconds*rate; {
			pcm = append(pcm, b.Next(rate/50)...)
		}
		return pcm
	},
}

// Comfort noise has the level that was asked for, at every rate.
func TestLevel(t *testing.T) {
	for _, rate := range []int{8000, 16000, 48000} {
		for _, want := range []float64{-70, -60, -40} {
			for name, makeNoise := range sources {
				if got := level(makeNoise(rate, want, 2)); math.Abs(got-want) > 1 {
					t.Errorf("%s at %d Hz: %.1f dBFS, want %v", name, rate, got, want)
				}
			}
		}
	}
	if got := FromDBm0(-60); math.Abs(got+66.2) > 0.1 {
		t.Errorf("-60 dBm0 are %.1f dBFS", got)
	}
}

// It does not repeat itself, and is softer above the corner than below.
func TestShape(t *testing.T) {
	for name, makeNoise := range sources {
		t.Run(name, func(t *testing.T) { checkShape(t, makeNoise(8000, -40, 4)) })
	}
}

func checkShape(t *testing.T, pcm []int16) {
	const rate = 8000
	power := func(from, to float64) float64 {
		sum := 0.0
		for f := from; f < to; f += 25 {
			var re, im float64
			for i, v := range pcm {
				at := 2 * math.Pi * f * float64(i) / rate
				re += float64(v) * math.Cos(at)
				im += float64(v) * math.Sin(at)
			}
			sum += re*re + im*im
		}
		return 10 * math.Log10(sum)
	}
	if d := power(250, 750) - power(3000, 3500); d < 6 || d > 16 {
		t.Errorf("%.1f dB between 500 Hz and 3.25 kHz", d)
	}
	for lag := 40; lag < 3*rate; lag += 40 {
		var same, all float64
		for i := range rate {
			same += float64(pcm[i]) * float64(pcm[i+lag])
			all += float64(pcm[i]) * float64(pcm[i])
		}
		if same > all/8 {
			t.Fatalf("it repeats itself after %d samples", lag)
		}
	}
}

func TestNoAllocation(t *testing.T) {
	g, pcm := New(48000, -60), make([]int16, 960)
	if n := testing.AllocsPerRun(100, func() { g.AddTo(pcm) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
