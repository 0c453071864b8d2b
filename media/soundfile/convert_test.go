package soundfile

import (
	"bytes"
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/testenv/bounded"
)

func TestCompressedFileIsConvertedByAChild(t *testing.T) {
	file, workers := made(t, kind{"a.mp3", "-ar 44100 -ac 2", 0})[0], isolate.NewWorkers(hclog.NewNullLogger())
	var out Converted
	var err error
	// The decoder alone would allocate megabytes here.
	bounded.Check(t, bounded.Work{Bytes: 512 << 10, Time: time.Minute}, func() {
		out, err = Convert(t.Context(), workers, "acme", Conversion{Longest: time.Minute, Rate: 16000, Level: Speech}, file)
	})
	if err != nil {
		t.Fatal(err)
	}
	s, _ := Decode("", WAV(out.PCM, 16000, true), 0)
	if level, rest := purity(s); math.Abs(level-Speech) > 0.6 || rest > -45 {
		t.Errorf("sine at %.1f dBFS, rest at %.1f", level, rest)
	}
}

func TestLengthIsTakenFromTheHeaders(t *testing.T) {
	second := withoutTag(made(t, kind{"a.mp3", "-ar 16000 -ac 1 -b:a 8k", 0})[0])
	for name, file := range map[string][]byte{"a.mp3": bytes.Repeat(second, 700), "a.ul": make([]byte, 5_000_000), "a.wav": WAV(make([]int16, 5_000_000), 8000, false)} {
		var err error
		bounded.Check(t, bounded.Work{Bytes: 64 << 10, Time: 5 * time.Second}, func() {
			_, err = Convert(t.Context(), nil, "acme", Conversion{Name: name, Longest: 10 * time.Minute, Rate: 16000}, file)
		})
		if refusal := (*isolate.Refusal)(nil); !errors.As(err, &refusal) || !strings.Contains(refusal.Reason, "the file is longer than 10m") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestVoiceWithOppositeSignsInTwoChannelsIsHeard(t *testing.T) {
	for _, file := range made(t, kind{"a.wav", "-af pan=stereo|c0=c0|c1=-1*c1", 0}, kind{"a.mp3", "-af pan=stereo|c0=c0|c1=-1*c1", 0}) {
		s, err := Decode("", file, 0)
		if err != nil {
			t.Fatal(err)
		}
		if level, _ := purity(s); math.Abs(level+15) > 0.6 {
			t.Errorf("the sine is at %.1f dBFS", level)
		}
	}
}

func TestUnusualRatesAreConvertedCleanly(t *testing.T) {
	for _, rate := range []int{5513, 22254, 383_999} {
		s := Sound{Rate: rate, Samples: make([]float32, rate/2)}
		for i := range s.Samples {
			s.Samples[i] = float32(full / 2 * math.Sin(2*math.Pi*440*float64(i)/float64(rate)))
		}
		bounded.Check(t, bounded.Work{Bytes: 2 << 20, Time: 10 * time.Second}, func() { s = s.At(16000, false) })
		if level, rest := purity(s); math.Abs(level+9) > 0.1 || rest > -65 {
			t.Errorf("%d Hz: sine at %.1f dBFS, rest at %.1f", rate, level, rest)
		}
	}
}

// However a sound is split, the output equals that of the whole sound padded with silence or copies of itself.
func TestResamplingInPieces(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rates := rapid.SampledFrom([]int{8000, 16000, 44100, 48000})
		from, to, loop := rates.Draw(t, "from"), rates.Draw(t, "to"), rapid.Bool().Draw(t, "loop")
		in := rapid.SliceOfN(rapid.Float32Range(-1000, 1000), 1, 700).Draw(t, "sound")
		r := newResampler(from, to, len(in), loop)
		for rest := in; len(rest) > 0; {
			n := rapid.IntRange(0, len(rest)).Draw(t, "piece")
			r.write(rest[:n])
			rest = rest[n:]
		}
		got := r.finish()
		if want := (len(in)*to + from - 1) / from; len(got) != want {
			t.Fatalf("%d samples, want %d", len(got), want)
		}
		if from == to {
			return
		}
		around := make([]float32, len(in)+2*r.reach)
		for i := range around {
			if at := i - r.reach; loop || at >= 0 && at < len(in) {
				around[i] = in[(at%len(in)+len(in))%len(in)]
			}
		}
		for i := range got {
			if want := r.sample(i, around, -r.reach); got[i] != want {
				t.Fatalf("sample %d is %v, want %v", i, got[i], want)
			}
		}
	})
}
