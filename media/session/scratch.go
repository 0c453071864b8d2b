package session

// Scratch is room for audio that a room's tick needs and its next does not. The rooms of a
// worker use it one after the other, so that it stays in the processor's cache: with many
// rooms, what each had for itself would have left it by the next tick.
type Scratch struct {
	narrow slab[int16]
	wide   slab[int32]
}

// Scratch begins a tick, and invalidates the buffers of the previous one.
func (t *Traffic) Scratch() *Scratch {
	t.scratch.narrow.used, t.scratch.wide.used = 0, 0
	return &t.scratch
}

// Narrow takes n samples, which hold anything.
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
		s.all, s.used = make([]T, 2*len(s.all)+n), 0 // what was taken of the old one stays as it is
	}
	s.used += n
	return s.all[s.used-n : s.used : s.used]
}
