package session

// Scratch is temporary audio memory for one room's tick. A worker's rooms use it in turn, so it stays in the CPU cache, as buffers of many
// rooms would not.
type Scratch struct {
	narrow slab[int16]
	wide   slab[int32]
}

// Scratch begins a tick, and invalidates the buffers of the previous one.
func (t *Traffic) Scratch() *Scratch {
	t.scratch.narrow.used, t.scratch.wide.used = 0, 0
	return &t.scratch
}

// Narrow returns n uninitialized samples.
func (s *Scratch) Narrow(n int) []int16 { return s.narrow.take(n) }

// Wide is Narrow for sums.
func (s *Scratch) Wide(n int) []int32 { return s.wide.take(n) }

// slab grows to what the largest room has needed.
type slab[T any] struct {
	all  []T
	used int
}

func (s *slab[T]) take(n int) []T {
	if s.used+n > len(s.all) {
		s.all, s.used = make([]T, 2*len(s.all)+n), 0 // slices of the old buffer stay valid
	}
	s.used += n
	return s.all[s.used-n : s.used : s.used]
}
