package store

import "testing"

func TestRenamed(t *testing.T) {
	for _, c := range [][4]string{
		{"bob", "bob", "rob", "rob"}, {"*99bob", "bob", "rob", "*99rob"}, {"*99bob", "bob", "", ""}, {"101", "101", "ann", "ann"},
		{"jimbob", "bob", "rob", "jimbob"}, {"7bob", "bob", "rob", "7bob"}, {"*99101", "01", "rob", "*99101"}, {"", "bob", "rob", ""},
	} {
		if got, found := Renamed(c[0], c[1], c[2]); got != c[3] || found != (c[0] != c[3]) {
			t.Errorf("%q after %q became %q: %q, %v; want %q", c[0], c[1], c[2], got, found, c[3])
		}
	}
}
