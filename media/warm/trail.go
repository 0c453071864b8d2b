package warm

import "unsafe"

const line = 64 // octets that the cache takes at once, on all that Conclave runs on

// Up brings in what p points to; nil is nothing.
func Up[T any](p *T) {
	if p != nil {
		read(unsafe.Pointer(p), unsafe.Sizeof(*p))
	}
}

// Slice brings in the elements of s.
func Slice[T any](s []T) {
	if len(s) > 0 {
		read(unsafe.Pointer(&s[0]), uintptr(len(s))*unsafe.Sizeof(s[0]))
	}
}

// read is not inlined: else the compiler would see that nobody wants its result.
//
//go:noinline
func read(p unsafe.Pointer, size uintptr) (all byte) {
	for at := uintptr(0); at < size; at += line {
		all |= *(*byte)(unsafe.Add(p, at))
	}
	return all
}
