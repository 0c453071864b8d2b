package codec

import "slices"

// hushLevel is -48 dBFS. Comfort noise stays below it, and the softest speech does not.
const hushLevel = 128

// Hushed says whether nobody would miss some audio.
func Hushed(pcm []int16) bool {
	return !slices.ContainsFunc(pcm, func(v int16) bool { return v > hushLevel || v < -hushLevel })
}

// Pauses says whether both ends have agreed to send nothing in silence (RFC 7587 section 6.1). Only Opus is dear enough to look for that.
func (f Format) Pauses() bool { return Parameters(f.Peer).Int("usedtx", 0) == 1 }
