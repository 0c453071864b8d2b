package dtmf

// minOnsetRise is the factor by which the power of a block exceeds that of the block before, if a sound begins in it.
const minOnsetRise = 100

// onset recognizes the concealment of a sound that began just before a gap. So short a piece cannot be told from a tone, and its repetition
// is of no use for speech.
type onset struct {
	power float64 // of the last block that was received
	began bool    // a sound began in that block
}

// isRepeatedIn reports whether a block is such concealment. It must be called for each block.
func (o *onset) isRepeatedIn(b *block, concealed bool) bool {
	if concealed {
		return o.began
	}
	power := b.power()
	o.power, o.began = power, power > minPower && power > minOnsetRise*o.power
	return false
}
