package codectest

import (
	"slices"
	"testing"
)

// Sentence is a default text for Speech.
const Sentence = "The birch canoe slid on the smooth planks. Glue the sheet to the dark blue background. It is easy to tell the depth of a well."

// Open opens a system library that the test requires.
func Open[L any](t testing.TB, open func() (L, error)) L {
	t.Helper()
	l, err := open()
	if err != nil {
		NeedLibrary(t, err)
	}
	return l
}

// Encoder and Decoder are implemented by the library bindings.
type (
	Encoder interface {
		Encode(dst []byte, pcm []int16) (int, error)
		Close()
	}
	Decoder interface {
		Decode(dst []int16, payload []byte) (int, error)
		Close()
	}
)

// Encode splits pcm into packets of the given samples, and returns their payloads, each of at most the given octets. It closes e; err is
// the error of e's constructor.
func Encode(t testing.TB, e Encoder, err error, pcm []int16, samples, octets int) (payloads [][]byte) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for packet := range slices.Chunk(pcm[:len(pcm)-len(pcm)%samples], samples) {
		dst := make([]byte, octets)
		n, err := e.Encode(dst, packet)
		if err != nil {
			t.Fatal(err)
		}
		payloads = append(payloads, dst[:n])
	}
	return payloads
}

// Decode returns the audio of payloads, each of at most the given samples. It closes d; err is the error of d's constructor.
func Decode(t testing.TB, d Decoder, err error, payloads [][]byte, samples int) (pcm []int16) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	out := make([]int16, samples)
	for _, p := range payloads {
		n, err := d.Decode(out, p)
		if err != nil {
			t.Fatal(err)
		}
		pcm = append(pcm, out[:n]...)
	}
	return pcm
}
