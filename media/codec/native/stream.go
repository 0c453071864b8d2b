package native

import (
	"fmt"
	"runtime"
	"unsafe"
)

// maxArguments exceeds the argument count of every function called here.
const maxArguments = 8

// Stream holds the native resources of one encoder or decoder: a memory block shared with Go, and the library's objects. It is not safe
// for concurrent use.
type Stream struct {
	arguments [maxArguments]uintptr // of a call: on the heap, so that a call need not allocate them
	bytes     []byte                // the block; nil after Close
	held      *held
	cleanup   runtime.Cleanup
}

// held holds the resources to free. It must not refer to the Stream, or the cleanup would never run.
type held struct {
	block   uintptr
	free    Function
	objects []object // in order of creation
}

type object struct {
	address uintptr
	destroy Function
}

// NewStream returns a stream with a zeroed block of size octets, aligned for any C type.
func (l *Library) NewStream(size int) (*Stream, error) {
	block := invoke(l.calloc, []uintptr{1, uintptr(size)})
	if block == 0 {
		return nil, fmt.Errorf("%s: no memory for %d octets", l.name, size)
	}
	s := &Stream{bytes: unsafe.Slice((*byte)(pointer(block)), size), held: &held{block: block, free: l.free}}
	s.cleanup = runtime.AddCleanup(s, (*held).release, s.held)
	return s, nil
}

// pointer converts an address of non-Go memory. Going through the variable's own address avoids vet's warning. It is safe because the
// garbage collector does not move such memory.
func pointer(address uintptr) unsafe.Pointer {
	return *(*unsafe.Pointer)(unsafe.Pointer(&address))
}

// Call calls a function. Pointer arguments must refer to this stream's block or objects, or to the library's static data. The stream must
// not be closed.
func (s *Stream) Call(f Function, arguments ...uintptr) Result {
	n := copy(s.arguments[:], arguments)
	if n < len(arguments) {
		panic(fmt.Sprintf("native: %d arguments, there is room for %d", len(arguments), maxArguments))
	}
	r := invoke(f, s.arguments[:n])
	runtime.KeepAlive(s) // the cleanup must not come in the middle of the call
	return Result(r)
}

// Owns makes Close call destroy with the address. Objects are destroyed in reverse order, and before the block, which may contain the
// address.
func (s *Stream) Owns(address uintptr, destroy Function) {
	s.held.objects = append(s.held.objects, object{address, destroy})
}

// Address returns the address of an offset in the block, or of its end.
func (s *Stream) Address(offset int) uintptr {
	if offset < 0 || offset > len(s.bytes) {
		panic(fmt.Sprintf("native: octet %d of a block of %d", offset, len(s.bytes)))
	}
	return s.held.block + uintptr(offset)
}

// Bytes returns n octets of the block, valid until Close.
func (s *Stream) Bytes(offset, n int) []byte { return s.bytes[offset : offset+n : offset+n] }

// Samples returns n samples of the block from an even offset, valid until Close.
func (s *Stream) Samples(offset, n int) []int16 {
	if n == 0 {
		return nil
	}
	b := s.Bytes(offset, 2*n)
	if offset%2 != 0 {
		panic(fmt.Sprintf("native: samples at the odd offset %d", offset))
	}
	return unsafe.Slice((*int16)(unsafe.Pointer(&b[0])), n)
}

// Closed reports whether Close was called.
func (s *Stream) Closed() bool { return s.bytes == nil }

// Close destroys the objects and frees the block. Closing twice is harmless.
func (s *Stream) Close() {
	if s.Closed() {
		return
	}
	s.cleanup.Stop()
	s.bytes = nil
	s.held.release()
}

func (h *held) release() {
	for len(h.objects) > 0 {
		last := h.objects[len(h.objects)-1]
		h.objects = h.objects[:len(h.objects)-1]
		invoke(last.destroy, []uintptr{last.address})
	}
	invoke(h.free, []uintptr{h.block})
}

// Memory returns n writable octets of library memory at an address. It is for the few struct fields that have no accessor.
func (s *Stream) Memory(address uintptr, n int) []byte {
	return unsafe.Slice((*byte)(pointer(address)), n)
}
