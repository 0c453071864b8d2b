package stack

// Reserve grows the stack to 32 KiB in one step, which is enough for a SIP message. Call it first in a goroutine, while there are no
// frames to copy. It does not touch the memory.
func Reserve() { frame[[20 << 10]byte](-1) }

// ReserveDeep is Reserve with 64 KiB, for the dial plan and billing. They pass rooms, accounts and usage records by value.
func ReserveDeep() { frame[[40 << 10]byte](-1) }

// frame has a large frame. The compiler cannot remove it, because it does not know the index.
//
//go:noinline
func frame[Space [20 << 10]byte | [40 << 10]byte](index int) byte {
	if index < 0 {
		return 0
	}
	var space Space
	space[index/2] = 1
	return space[index]
}
