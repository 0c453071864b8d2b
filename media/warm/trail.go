package warm

import (
	"math"
	"unsafe"
)

const (
	// ahead is how many steps before their use pieces are fetched: those of some three callers.
	ahead = 32
	// maxSteps is more than the tick of any worker has.
	maxSteps = 1 << 18
)

// Trail is the memory that one goroutine uses in a tick, in order. The zero value is ready.
type Trail struct {
	steps []step // of this tick before at, and of the last one from there on
	at    int
}

// step is a piece of memory: its size above its address. It has no pointer, so it keeps nothing alive.
type step uint64

// addressBits suffice for Go's heap. A wrong address would only waste a prefetch.
const addressBits = 48

func stepOf(address unsafe.Pointer, size uintptr) step {
	return step(min(size, math.MaxUint16))<<addressBits | step(uintptr(address))&(1<<addressBits-1)
}

func (s step) prefetch() { prefetch(uintptr(s&(1<<addressBits-1)), uintptr(s>>addressBits)) }

// Use notes that what p points to is used now.
func Use[T any](t *Trail, p *T) {
	if p != nil {
		t.pass(stepOf(unsafe.Pointer(p), unsafe.Sizeof(*p)))
	}
}

// UseBefore is Use for the fields of p that come before one of them.
func UseBefore[T, F any](t *Trail, p *T, field *F) {
	t.pass(stepOf(unsafe.Pointer(p), uintptr(unsafe.Pointer(field))-uintptr(unsafe.Pointer(p))))
}

// UseSlice is Use for the elements of s.
func UseSlice[T any](t *Trail, s []T) {
	var element T
	t.pass(stepOf(unsafe.Pointer(unsafe.SliceData(s)), uintptr(len(s))*unsafe.Sizeof(element)))
}

func (t *Trail) pass(s step) {
	if next := t.at + ahead; next < len(t.steps) {
		t.steps[next].prefetch()
	}
	switch {
	case t.at < len(t.steps):
		t.steps[t.at] = s
	case t.at < maxSteps:
		t.steps = append(t.steps, s)
	default:
		return
	}
	t.at++
}

// End ends a tick.
func (t *Trail) End() { t.steps, t.at = t.steps[:t.at], 0 }

// Fetch starts to load what p points to, for work whose order is known but does not repeat.
func Fetch[T any](p *T) { prefetch(uintptr(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }

// FetchBefore is Fetch for the fields of p that come before one of them.
func FetchBefore[T, F any](p *T, field *F) {
	prefetch(uintptr(unsafe.Pointer(p)), uintptr(unsafe.Pointer(field))-uintptr(unsafe.Pointer(p)))
}

// FetchBytes is Fetch for the elements of b.
func FetchBytes(b []byte) { prefetch(uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b))) }
