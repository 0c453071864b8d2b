package vector

import "golang.org/x/sys/cpu"

// inBlocks is how many of n samples the assembly takes.
func inBlocks(n int) int {
	if !cpu.X86.HasAVX2 {
		return 0
	}
	return n &^ 7
}

//go:noescape
func mixBlocks(sum, out *int32, pcm *int16, n, gain int) int

//go:noescape
func peakBlocks(pcm *int32, n int) int

//go:noescape
func narrowBlocks(out *int16, pcm *int32, n int)

//go:noescape
func subtractBlocks(out, all *int16, own *int32, n int)

//go:noescape
func widenBlocks(out *float32, pcm *int16, n int)

//go:noescape
func halveBlocks(out, in *float32, n int)

//go:noescape
func productBlocks(x, y *float32, n int) float32

//go:noescape
func highPassBlocks(f *HighPass, out, in *float32, n int)

//go:noescape
func convolveBlocks(out *int16, outStep int, in *int16, inStep int, taps *int16, length, n int)
