//go:build !amd64

package vector

// There is no assembly for this processor, so nothing is done in blocks.

func inBlocks(int) int { return 0 }

func mixBlocks(sum, out *int32, pcm *int16, n, gain int) int { panic("unreachable") }
func peakBlocks(pcm *int32, n int) int                       { panic("unreachable") }
func narrowBlocks(out *int16, pcm *int32, n int)             { panic("unreachable") }
func subtractBlocks(out, all *int16, own *int32, n int)      { panic("unreachable") }
func widenBlocks(out *float32, pcm *int16, n int)            { panic("unreachable") }
func halveBlocks(out, in *float32, n int)                    { panic("unreachable") }
func productBlocks(x, y *float32, n int) float32             { panic("unreachable") }
func highPassBlocks(f *HighPass, out, in *float32, n int)    { panic("unreachable") }

func convolveBlocks(*int16, int, *int16, int, *int16, int, int) { panic("unreachable") }
