package dtmf

import "math/bits"

const (
	// faxShare is the part of a block's power that a signal's frequency must have.
	faxShare = 0.6
	// faxBlocks of the last 32 must have a signal. The shortest one, CNG, lasts for 50. V.21 is at one frequency in over half of its blocks.
	faxBlocks = 16
)

// faxSignals has the frequencies with which a fax begins (ITU-T T.30): the calling tone CNG, the answer tone CED, and the ones in the
// V.21 flags that precede each message. CNG may be 38 Hz off, so it has two.
var faxSignals = resonators(1, 1080, 1120, 2100, 1650)

// FaxDetector recognizes the signals of a fax machine in 8 kHz audio. The zero FaxDetector is ready for use.
type FaxDetector struct {
	blocks blocks
	recent uint32 // a bit for each block, the latest lowest
}

// Process analyses the next audio, and reports whether a signal sounds.
func (d *FaxDetector) Process(pcm []int16) bool {
	var b block
	for d.blocks.next(&b, &pcm) {
		d.recent <<= 1
		if hasFaxSignal(&b) {
			d.recent |= 1
		}
	}
	return bits.OnesCount32(d.recent) >= faxBlocks
}

func hasFaxSignal(b *block) bool {
	total := b.power()
	if total < minPower {
		return false
	}
	for i := range faxSignals {
		if faxSignals[i].measure(b).power() > faxShare*total {
			return true
		}
	}
	return false
}
