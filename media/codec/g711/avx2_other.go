//go:build !amd64

package g711

// There is no assembly for this processor, so nothing is done in blocks.

func inBlocks(int) int { return 0 }

func encodeBlocks(s *segments, dst *byte, pcm *int16, n int)     { panic("unreachable") }
func decodeBlocks(s *segments, pcm *int16, payload *byte, n int) { panic("unreachable") }
