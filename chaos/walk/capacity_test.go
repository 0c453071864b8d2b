package walk

import "testing"

func TestCapacity(t *testing.T) {
	for _, c := range []struct {
		name        string
		idle, each  float64 // the load without endpoints, and that of one
		least, most int
		carries     bool
	}{
		{"saturated by others", 1, 0.01, 8, 8, false},
		{"slow", 0.5, 0.02, 8, 12, true},
		{"just enough", 0.46, 0.01, 24, 29, true},
		{"fast", 0.1, 0.002, 250, 325, true},
		{"without limit", 0, 0, 1000, 1000, true},
	} {
		n, carries, err := Capacity(func(n int) (float64, error) { return min(1, c.idle+float64(n)*c.each), nil })
		if err != nil || n < c.least || n > c.most || carries != c.carries {
			t.Errorf("%s: %d endpoints, carried: %v, %v", c.name, n, carries, err)
		}
	}
}
