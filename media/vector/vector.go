package vector

// Mix puts pcm into out at a gain, adds that to sum, and returns its highest magnitude. The gain is in 1/65536, and below 1<<30.
func Mix(sum, out []int32, pcm []int16, gain int) (peak int) {
	sum, out = sum[:len(pcm)], out[:len(pcm)]
	n := inBlocks(len(pcm))
	if n > 0 {
		peak = mixBlocks(&sum[0], &out[0], &pcm[0], n, gain)
	}
	return max(peak, mix(sum[n:], out[n:], pcm[n:], gain))
}

// Peak is the highest magnitude.
func Peak(pcm []int32) (highest int) {
	n := inBlocks(len(pcm))
	if n > 0 {
		highest = peakBlocks(&pcm[0], n)
	}
	return max(highest, peak(pcm[n:]))
}

// Narrow copies samples that fit into 16 bits.
func Narrow(out []int16, pcm []int32) {
	pcm = pcm[:len(out)]
	n := inBlocks(len(out))
	if n > 0 {
		narrowBlocks(&out[0], &pcm[0], n)
	}
	narrow(out[n:], pcm[n:])
}

// Subtract puts all less own into out. The difference must fit into 16 bits.
func Subtract(out, all []int16, own []int32) {
	all, own = all[:len(out)], own[:len(out)]
	n := inBlocks(len(out))
	if n > 0 {
		subtractBlocks(&out[0], &all[0], &own[0], n)
	}
	subtract(out[n:], all[n:], own[n:])
}
