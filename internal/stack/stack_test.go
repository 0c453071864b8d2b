package stack

import (
	"runtime/debug"
	"testing"
	"unsafe"
)

//go:noinline
func descend(kibibytes int) byte {
	var space [1 << 10]byte
	if kibibytes > 1 {
		space[kibibytes] = descend(kibibytes - 1)
	}
	return space[kibibytes/2]
}

// moves reports whether deep calls move the stack of a new goroutine.
func moves(first func(), kibibytes int) bool {
	moved := make(chan bool)
	go func() {
		var local byte
		first()
		before := uintptr(unsafe.Pointer(&local))
		descend(kibibytes)
		moved <- uintptr(unsafe.Pointer(&local)) != before
	}()
	return <-moved
}

func TestAReservedStackIsNotCopiedAgain(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a collection shrinks stacks
	for depth, reserve := range map[int]func(){24: Reserve, 48: ReserveDeep} {
		if with, without := moves(reserve, depth), moves(func() {}, depth); with || !without {
			t.Errorf("%d KiB have moved a reserved stack: %v; another one: %v", depth, with, without)
		}
	}
}
