package g711

import (
	"bytes"
	"slices"
	"testing"
)

// The table and the assembly have the code of every sample.
func TestEncodesAsTheLawSays(t *testing.T) {
	pcm := everySample()
	for i, toCode := range []func(int16) byte{linearToMu, linearToA} {
		codes, tabulated := encode(t, laws[i].law, pcm), make([]byte, len(pcm))
		laws[i].law.encode(tabulated, pcm)
		for j, v := range pcm {
			if want := toCode(v); codes[j] != want || tabulated[j] != want {
				t.Fatalf("%s: sample %d has code %#x, and %#x in the table; want %#x", laws[i].name, v, codes[j], tabulated[j], want)
			}
		}
	}
}

// The assembly leaves the end of a packet to the tables. Nothing is written beyond it.
func TestPacketsOfAnyLength(t *testing.T) {
	codes := make([]byte, 256)
	for i := range codes {
		codes[i] = byte(i)
	}
	for _, l := range laws {
		for n := range len(codes) + 1 {
			pcm, want := make([]int16, 300), make([]int16, 300)
			l.law.decode(want, codes[:n])
			if _, err := l.law.Decode(pcm, codes[:n]); err != nil || !slices.Equal(pcm, want) {
				t.Fatalf("%s: %d codes are decoded as %v (%v), want %v", l.name, n, pcm, err, want)
			}
			again, wantAgain := make([]byte, 300), make([]byte, 300)
			l.law.encode(wantAgain, pcm[:n])
			if _, err := l.law.Encode(again, pcm[:n]); err != nil || !bytes.Equal(again, wantAgain) {
				t.Fatalf("%s: %d samples are encoded as %x (%v), want %x", l.name, n, again, err, wantAgain)
			}
		}
	}
}
