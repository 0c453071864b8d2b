package dtmf

import "math"

// The limits, within the ranges that ITU-T Q.24 lists for the administrations.
// Powers are ratios, not dB, to save logarithms.
const (
	minLevel       = -36.0 // dBm0 of the weaker frequency; Q.24 wants -25 or so, VoIP gateways are off by some dB
	maxForward     = 5.0   // 7 dB: the high frequency above the low one
	maxReverse     = 12.5  // 11 dB: the low one above the high one, as lines do
	minShare       = 0.68  // of the block's energy that the two frequencies have; a tone must fill some 7 of its 10 ms
	minLead        = 2.5   // 4 dB by which the best frequency leads the others of its group
	maxHarmonic    = 0.3   // -5 dB: the second harmonic of either against it; voices have strong ones
	maxDeviation   = 0.025 // of the frequency: between the 1.5 % that must be taken and the 3.5 % that must not
	maxChange      = 4.0   // 6 dB from one block to the next
	suspectBlocks  = 2     // blocks of one digit that make it a candidate
	acceptedBlocks = 3     // blocks that confirm a digit
	pauseBlocks    = 3     // blocks without it that end it: 40 ms pause has three; a break of 10 ms spoils two
)

var (
	lowGroup, highGroup         = resonators(1, lowTones[:]...), resonators(1, highTones[:]...)
	lowHarmonics, highHarmonics = resonators(2, lowTones[:]...), resonators(2, highTones[:]...)
	// minPower is the power of minLevel.
	minPower = amplitude(minLevel) * amplitude(minLevel) / 2
)

// Detector finds DTMF digits in 8 kHz audio. It reports each once, 30 to 40 ms after its tone began. The zero Detector is ready for use.
type Detector struct {
	blocks blocks

	last    finding // of the block before
	run     int     // consecutive blocks with last.digit
	digit   Digit   // being held down: reported, and not yet followed by a pause
	missing int     // blocks in a row without digit
	lost    int     // blocks that are missing before the next one
	tail    bool    // the block is the first without a tone that had been suspected
}

// finding is a block that holds the two frequencies of a digit.
type finding struct {
	digit     Digit // 0: none
	row, col  int
	low, high phasor
}

// NewDetector makes a detector for one stream.
func NewDetector() *Detector { return new(Detector) }

// Process analyses the next frame, 20 ms of 8 kHz audio. ok reports whether digit was recognized in it. Other lengths work too, but if a
// frame of 50 ms or more has several digits, only the last is returned.
func (d *Detector) Process(pcm []int16) (digit Digit, ok bool) {
	var b block
	for d.blocks.next(&b, &pcm) {
		if found := d.step(&b); found != 0 {
			digit, ok = found, true
		}
	}
	return digit, ok
}

// Pause stands for a silence that the sender has left out. It ends a digit.
func (d *Detector) Pause() { *d = Detector{} }

// Lost stands for samples that the network has lost. They belong to a digit if that sounds on both sides, and otherwise to its pause.
func (d *Detector) Lost(samples int) {
	d.lost += max(samples/blockSize, 1)
	d.blocks.filled = 0
}

// Suspect reports whether the last whole 10 ms belong to a tone, which may still be too short for a digit, or may have just ended.
// Blanking by this alone leaks up to 30 ms of the onset; [Filter] does not.
func (d *Detector) Suspect() bool {
	return d.run >= suspectBlocks || (d.run > 0 && d.last.digit == d.digit) || d.tail
}

// step judges a whole block and returns the digit that it completes, or 0.
func (d *Detector) step(b *block) Digit {
	before := d.Suspect() && !d.tail
	f := find(b)
	switch {
	case f.digit == 0:
		d.run = 0
	case d.run > 0 && d.continues(f):
		d.run++
	default:
		d.run = 1
	}
	if d.missing > 0 || f.digit != d.digit {
		d.missing += d.lost
	}
	if d.missing >= pauseBlocks {
		d.digit = 0
	}
	d.last, d.lost = f, 0
	d.tail = false
	d.tail = before && !d.Suspect()

	if f.digit != 0 && f.digit == d.digit {
		d.missing = 0
		return 0
	}
	d.missing++
	if d.missing >= pauseBlocks {
		d.digit = 0
	}
	if d.run < acceptedBlocks {
		return 0
	}
	d.digit, d.missing = f.digit, 0
	return f.digit
}

// find looks for a digit in a block. It measures the high group first, because most speech has too little power there.
func find(b *block) finding {
	total := b.power()
	if total < 2*minPower {
		return finding{}
	}
	col, high := strongest(highGroup, b)
	highPower := high.power()
	if col < 0 || (1+maxReverse)*highPower < minShare*total {
		return finding{}
	}
	row, low := strongest(lowGroup, b)
	lowPower := low.power()
	if row < 0 || min(lowPower, highPower) < minPower ||
		highPower > maxForward*lowPower || lowPower > maxReverse*highPower ||
		lowPower+highPower < minShare*total {
		return finding{}
	}
	if voiced(b, row, col, lowPower, highPower) {
		return finding{}
	}
	return finding{digit: keypad[row][col], row: row, col: col, low: low, high: high}
}

// voiced reports whether either frequency has a second harmonic, which indicates speech. The low tone's harmonic is ignored where it is
// too close to the high tone.
func voiced(b *block, row, col int, lowPower, highPower float64) bool {
	h := &lowHarmonics[row]
	if math.Abs(h.frequency-highGroup[col].frequency) > sampleRate/blockSize &&
		h.measure(b).power() > maxHarmonic*(lowPower+highPower) {
		return true
	}
	return highHarmonics[col].measure(b).power() > maxHarmonic*highPower
}

// strongest returns the index of the clearly dominant frequency of a group, or -1, and its output.
func strongest(group []resonator, b *block) (best int, output phasor) {
	power, second := 0.0, 0.0
	for i := range group {
		p := group[i].measure(b)
		switch v := p.power(); {
		case v > power:
			best, output, power, second = i, p, v, power
		case v > second:
			second = v
		}
	}
	if power < minLead*second || power == 0 {
		return -1, phasor{}
	}
	return best, output
}

// continues reports whether f is the previous block's tone: the same digit and level, and the right frequencies by their phase advance.
func (d *Detector) continues(f finding) bool {
	if f.digit != d.last.digit {
		return false
	}
	phaseIsUnknown := d.lost > 0
	return phaseIsUnknown || steady(&lowGroup[f.row], d.last.low, f.low) && steady(&highGroup[f.col], d.last.high, f.high)
}

func steady(r *resonator, before, after phasor) bool {
	a, b := before.power(), after.power()
	return a < maxChange*b && b < maxChange*a &&
		math.Abs(r.deviation(before, after)) <= maxDeviation*r.frequency
}
