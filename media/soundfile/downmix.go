package soundfile

// downmix makes one channel of several.
type downmix struct {
	channels   int
	firstAlone bool
	frames     int
	opposite   int // frames in pieces whose first two channels mostly cancel
}

// mono returns the mean of the channels, or the first alone. It overwrites the piece.
func (d *downmix) mono(piece []float32) []float32 {
	if d.channels == 1 {
		return piece
	}
	out := piece[:len(piece)/d.channels]
	var sum, difference float64 // energies
	for i := range out {
		frame := piece[i*d.channels:][:d.channels]
		left, right := float64(frame[0]), float64(frame[1])
		sum, difference = sum+(left+right)*(left+right), difference+(left-right)*(left-right)
		if d.firstAlone {
			out[i] = frame[0]
			continue
		}
		total := float32(0)
		for _, v := range frame {
			total += v
		}
		out[i] = total / float32(d.channels)
	}
	// Channels that have nothing in common give equal energies, and ordinary stereo a larger sum.
	const audible = 100 * 100
	d.frames += len(out)
	if difference > 2*sum && difference > audible*float64(len(out)) {
		d.opposite += len(out)
	}
	return out
}

// opposed reports whether the two channels have opposite polarity in a good part of the sound, as from a miswired microphone. Their mean
// would cancel it.
func (d *downmix) opposed() bool { return d.opposite > d.frames/20 }
