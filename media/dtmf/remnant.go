package dtmf

const (
	// remnantBlocks is how long after a tone its remnants are expected. A jitter buffer conceals for 60 ms, and may then be silent until
	// the rest of the tone arrives.
	remnantBlocks = 20
	// minRemnantShare is the part of a block's energy that the two frequencies must have together, and minRemnantPart that of each.
	minRemnantShare = 0.5
	minRemnantPart  = 0.01
)

// remnants recognizes what a jitter buffer makes of a tone whose packets are late or lost. Concealment and time scaling break its phase
// and its level, so that the [Detector] rejects it, but a listener still hears which key it is.
type remnants struct {
	row, col int
	left     int  // blocks in which a remnant is still expected
	digit    bool // the tone was long enough to be a digit, and so is no speech
	broken   bool // a gap has followed that digit
}

// expect notes a block of a tone.
func (r *remnants) expect(f finding) { r.row, r.col, r.left = f.row, f.col, remnantBlocks }

// has reports whether a block may hold a part of the last tone. A piece next to a gap can be too short to be measured. So all concealment
// counts, and after a digit all that follows it. It must be called for each block.
func (r *remnants) has(b *block, concealed bool) bool {
	if r.left == 0 {
		r.digit, r.broken = false, false
		return false
	}
	r.left--
	r.broken = r.broken || r.digit && concealed
	if concealed || r.broken {
		return true
	}
	total, low, high := b.power(), lowGroup[r.row].measure(b).power(), highGroup[r.col].measure(b).power()
	return low+high > minRemnantShare*total && min(low, high) > minRemnantPart*total
}
