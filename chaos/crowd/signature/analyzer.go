package signature

import (
	"math"
	"math/cmplx"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// Analyzer finds the tones in listeners' audio. One serves all listeners in turn. It does not allocate.
type Analyzer struct {
	linear  [256]float32          // of µ-law, -1 to 1
	shape   [2 * window]float32   // twice the same
	work    [Period / 2]complex64 // of the transform
	turns   [][3]complex64        // of its steps, one after the other
	half    [Period / 2]complex64 // exp(-2πi n/512)
	reverse [Period / 2]uint8
}

// NewAnalyzer returns an Analyzer.
func NewAnalyzer() *Analyzer {
	a := &Analyzer{}
	for b := range a.linear {
		a.linear[b] = float32(pcap.PCMU.Decode(byte(b))) / 32768
	}
	for i := range a.shape { // Hann's, so that neighbours on the grid do not show
		a.shape[i] = float32(1-math.Cos(2*math.Pi*(float64(i)+0.5)/window)) / window
	}
	for i := range a.half {
		a.half[i] = turn(i, Period)
		a.reverse[i] = uint8(i&3<<6 | i>>2&3<<4 | i>>4&3<<2 | i>>6)
	}
	for size := len(a.work); size > 1; size /= 4 {
		for k := range size / 4 {
			a.turns = append(a.turns, [3]complex64{turn(k, size), turn(2*k, size), turn(3*k, size)})
		}
	}
	return a
}

func turn(part, of int) complex64 {
	return complex64(cmplx.Rect(1, -2*math.Pi*float64(part)/float64(of)))
}

// Spectrum is an Analyzer's result: the phasor of each grid tone. Its magnitude is the amplitude, and its phase is constant while the tone
// lasts.
type Spectrum [highest + 1]complex64

// Power is the square of a tone's amplitude.
func (c *Spectrum) Power(tone uint8) float32 {
	v := c[tone]
	return real(v)*real(v) + imag(v)*imag(v)
}

const (
	least = 1e-5     // of a tone's power: -50 dB under that of a sine at full scale
	under = 1.0 / 30 // of the loudest tone's power, 15 dB: where many speak, the limiter makes others of -20 dB
	// softFloor lowers both in a language channel, whose floor is 15 dB softer than the interpreter.
	softFloor = 1.0 / 30
)

// Tones returns the tones that are present.
func (c *Spectrum) Tones() Set { return c.tones(1) }

// TonesOfChannel is Tones for a listener of a language channel.
func (c *Spectrum) TonesOfChannel() Set { return c.tones(softFloor) }

func (c *Spectrum) tones(scale float32) (s Set) {
	var power [highest + 1]float32
	loudest := float32(0)
	for tone := lowest; tone <= highest; tone++ {
		power[tone] = c.Power(uint8(tone))
		loudest = max(loudest, power[tone])
	}
	enough := scale * max(least, loudest*under)
	for tone := lowest; tone <= highest; tone++ {
		if power[tone] >= enough {
			s.Add(uint8(tone))
		}
	}
	return s
}

// Hear finds the tones in the last 128 ms of an ear, which is [Ear.Full].
func (a *Analyzer) Hear(e *Ear, c *Spectrum) {
	a.fold(e)
	a.transform()
	for k := lowest; k <= highest; k++ {
		// Two real signals, those of even and of odd samples, were transformed as one.
		x, y := a.work[a.reverse[k]], a.work[a.reverse[Period/2-k]]
		y = complex(real(y), -imag(y))
		odd := (x - y) * a.half[k]
		c[k] = x + y + complex(imag(odd), -real(odd))
	}
}

// fold lays the two periods one on the other. They may be, since tones of the grid are the
// same in both, and all phases are relative to the timestamps. The weights of two samples
// that are a period apart make 2 together.
func (a *Analyzer) fold(e *Ear) {
	const both = 2.0 / window
	first, second := e.last[:Period], e.last[Period:][:Period]
	shape := a.shape[window-e.until%window:][:Period]
	for i := range a.work {
		x, y := a.linear[second[2*i]], a.linear[second[2*i+1]]
		a.work[i] = complex(both*x+shape[2*i]*(a.linear[first[2*i]]-x), both*y+shape[2*i+1]*(a.linear[first[2*i+1]]-y))
	}
}

// transform is a radix-4 FFT with decimation in frequency. Its output is in base-4 digit-reversed order.
func (a *Analyzer) transform() {
	z, turns := &a.work, a.turns
	for size := len(z); size > 1; size /= 4 {
		quarter := size / 4
		step := turns[:quarter]
		turns = turns[quarter:]
		for first := 0; first < len(z); first += size {
			p, q := z[first:][:len(step)], z[first+quarter:][:len(step)]
			r, s := z[first+2*quarter:][:len(step)], z[first+3*quarter:][:len(step)]
			for k := range step {
				turn := &step[k]
				sum, difference := p[k]+r[k], p[k]-r[k]
				other, t := q[k]+s[k], q[k]-s[k]
				cross := complex(imag(t), -real(t))
				p[k] = sum + other
				q[k] = (difference + cross) * turn[0]
				r[k] = (sum - other) * turn[1]
				s[k] = (difference - cross) * turn[2]
			}
		}
	}
}
