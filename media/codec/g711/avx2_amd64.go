package g711

import "golang.org/x/sys/cpu"

// inBlocks is how many of n samples the assembly takes.
func inBlocks(n int) int {
	if !cpu.X86.HasAVX2 {
		return 0
	}
	return n &^ 15
}

//go:noescape
func encodeBlocks(s *segments, dst *byte, pcm *int16, n int)

//go:noescape
func decodeBlocks(s *segments, pcm *int16, payload *byte, n int)
