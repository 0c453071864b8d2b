package warm

import (
	"runtime"
	"testing"
	"weak"
)

// A trail is as long as the last tick's, up to its bound. Repeating it allocates nothing.
func TestLengthOfATrail(t *testing.T) {
	var trail Trail
	var thing [100]byte
	tick := func(steps int) {
		for range steps {
			Use(&trail, &thing)
		}
		trail.End()
	}
	for _, steps := range []int{0, 3, 1000, maxSteps + 5, 40} {
		tick(steps)
		if len(trail.steps) != min(steps, maxSteps) {
			t.Errorf("after a tick of %d steps it has %d", steps, len(trail.steps))
		}
	}
	if n := testing.AllocsPerRun(10, func() { tick(1000) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// A departed caller's memory is freed, and the next tick safely passes its address.
func TestTrailKeepsNothingAlive(t *testing.T) {
	var trail Trail
	gone := new([4096]byte)
	left := weak.Make(gone)
	for range 2 * ahead {
		UseSlice(&trail, gone[:])
	}
	trail.End()
	runtime.GC()
	if left.Value() != nil {
		t.Error("it is still there")
	}
	for range 2 * ahead {
		UseSlice(&trail, []byte(nil))
	}
}
