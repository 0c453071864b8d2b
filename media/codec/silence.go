package codec

import "slices"

// silenceLevel is -48 dBFS. Comfort noise stays below it, and the softest speech does not.
const silenceLevel = 128

// IsSilent reports whether pcm is quiet enough to be omitted.
func IsSilent(pcm []int16) bool {
	return !slices.ContainsFunc(pcm, func(v int16) bool { return v > silenceLevel || v < -silenceLevel })
}

// UsesDTX reports whether discontinuous transmission was negotiated (RFC 7587 section 6.1). Only Opus is expensive enough for this to
// matter.
func (f Format) UsesDTX() bool { return Parameters(f.Peer).Int("usedtx", 0) == 1 }
