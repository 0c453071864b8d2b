package playout

import (
	"slices"
	"testing"
)

func TestOnlyNoiseInDTXPausesIsNotConcealed(t *testing.T) {
	const noise, speech = 20, 5000
	for name, test := range map[string]struct {
		dtx       bool
		levels    []int16 // of the packets before the gap
		concealed bool
	}{
		"noise":             {true, []int16{noise}, false},
		"noise without DTX": {false, []int16{noise}, true},
		"a word begins":     {true, []int16{noise, speech}, true},
		"between two words": {true, []int16{speech, noise}, true},
	} {
		b := New(Config{Decoder: native{}, BitRate: 128000})
		if test.dtx {
			b.ExpectDTX()
		}
		var signal []int16
		for _, level := range test.levels {
			signal = append(signal, slices.Repeat([]int16{level}, 160)...)
		}
		play(b, stream(signal, 160, onTime), 1)
		if got := b.Stats(); (got.Concealed > 0) != test.concealed || int(got.Voice) != len(test.levels) {
			t.Errorf("%s: %d frames played and %d concealed, want %d and %t", name, got.Voice, got.Concealed, len(test.levels), test.concealed)
		}
	}
}
