package stack

// reserved makes a stack of 32 KiB, which is enough for each step of a call's setup and release.
const reserved = 20 << 10

// Reserve grows the stack in one step. Call it first in a goroutine, while there are no frames to copy. It does not touch the memory.
func Reserve() { frame(-1) }

// frame has a large frame. The compiler cannot remove it, because it does not know the index.
//
//go:noinline
func frame(index int) byte {
	if index < 0 {
		return 0
	}
	var space [reserved]byte
	space[index/2] = 1
	return space[index]
}
