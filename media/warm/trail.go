package warm

import "unsafe"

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

// step is a piece of memory. It has no pointer, so it keeps nothing alive.
type step struct{ address, size uintptr }

// Use notes that what p points to is used now.
func Use[T any](t *Trail, p *T) {
	if p != nil {
		t.pass(step{uintptr(unsafe.Pointer(p)), unsafe.Sizeof(*p)})
	}
}

// UseBefore is Use for the fields of p that come before one of them.
func UseBefore[T, F any](t *Trail, p *T, field *F) {
	t.pass(step{uintptr(unsafe.Pointer(p)), uintptr(unsafe.Pointer(field)) - uintptr(unsafe.Pointer(p))})
}

// UseSlice is Use for the elements of s.
func UseSlice[T any](t *Trail, s []T) {
	var element T
	t.pass(step{uintptr(unsafe.Pointer(unsafe.SliceData(s))), uintptr(len(s)) * unsafe.Sizeof(element)})
}

func (t *Trail) pass(s step) {
	if next := t.at + ahead; next < len(t.steps) {
		prefetch(t.steps[next].address, t.steps[next].size)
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
