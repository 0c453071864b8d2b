package warm

import "testing"

// It leaves what it reads as it is, and takes what there is nothing of.
func TestUp(t *testing.T) {
	things := [3]struct {
		name string
		data [100]byte
	}{{name: "a"}, {name: "b"}, {name: "c"}}
	before := things
	Up(&things)
	Slice(things[1:])
	if things != before {
		t.Error("it has changed what it read")
	}
	Up[int](nil)
	Slice([]int(nil))
	if n := testing.AllocsPerRun(10, func() { Up(&things); Slice(things[:]) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
