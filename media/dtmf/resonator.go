package dtmf

import (
	"math"

	"github.com/conclave-voice/conclave/media/vector"
)

// sampleRate is the detector's rate: the tones end at 1.7 kHz.
const sampleRate = 8000

// blockSize is the time resolution of the detector: 10 ms. Of a tone of 40 ms,
// the shortest that counts, three blocks lie wholly inside wherever it begins.
const blockSize = sampleRate / 100

// block is 10 ms of audio.
type block [blockSize]float32

// power is the mean square of the samples.
func (b *block) power() float64 { return float64(vector.Product(b[:], b[:])) / blockSize }

// blocks cuts a stream into blocks.
type blocks struct {
	filled int
	rest   [blockSize]int16 // the beginning of the next block
}

// next takes the samples for a block from the start of pcm. If there are too few, it keeps them and returns false.
func (c *blocks) next(b *block, pcm *[]int16) bool {
	if c.filled == 0 && len(*pcm) >= blockSize {
		vector.Widen(b[:], (*pcm)[:blockSize])
		*pcm = (*pcm)[blockSize:]
		return true
	}
	n := copy(c.rest[c.filled:], *pcm)
	*pcm, c.filled = (*pcm)[n:], c.filled+n
	if c.filled < blockSize {
		return false
	}
	c.filled = 0
	vector.Widen(b[:], c.rest[:])
	return true
}

// resonator is one frequency of a block's Fourier transform. Two scalar products give the result of the Goertzel algorithm, and unlike
// its recursion they use vector instructions.
type resonator struct {
	frequency float64 // Hz
	turn      float64 // radians by which a tone of this frequency advances in a block
	cos, sin  block
}

// resonators returns those for multiples of some frequencies. All streams share them.
func resonators(multiple float64, frequencies ...float64) []resonator {
	all := make([]resonator, len(frequencies))
	for i, frequency := range frequencies {
		r, w := &all[i], 2*math.Pi*multiple*frequency/sampleRate
		r.frequency, r.turn = multiple*frequency, w*blockSize
		for n := range blockSize {
			r.cos[n], r.sin[n] = float32(math.Cos(w*float64(n))), float32(math.Sin(w*float64(n)))
		}
	}
	return all
}

// phasor is a resonator's output for one block.
type phasor struct{ re, im float64 }

// power is the mean square, in PCM units, of a sine that would leave p.
func (p phasor) power() float64 { return 2 * (p.re*p.re + p.im*p.im) / (blockSize * blockSize) }

// measure runs one resonator over a block.
func (r *resonator) measure(b *block) phasor {
	return phasor{re: float64(vector.Product(b[:], r.cos[:])), im: -float64(vector.Product(b[:], r.sin[:]))}
}

// deviation returns a tone's distance in Hz from the resonator's frequency, from its phase advance between two blocks. It is unambiguous
// within 50 Hz, half a block's resolution.
func (r *resonator) deviation(before, after phasor) float64 {
	advance := math.Atan2(after.im, after.re) - math.Atan2(before.im, before.re) - r.turn
	return math.Remainder(advance, 2*math.Pi) / (2 * math.Pi) * sampleRate / blockSize
}
