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
func moves(first func()) bool {
	moved := make(chan bool)
	go func() {
		var local byte
		first()
		before := uintptr(unsafe.Pointer(&local))
		descend(24)
		moved <- uintptr(unsafe.Pointer(&local)) != before
	}()
	return <-moved
}

func TestAReservedStackIsNotCopiedAgain(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a collection shrinks stacks
	if with, without := moves(Reserve), moves(func() {}); with || !without {
		t.Errorf("the stack has moved with Reserve: %v; without it: %v", with, without)
	}
}
