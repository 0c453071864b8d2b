package radius

import (
	"slices"
	"testing"
	"time"
)

func TestWaitsGrow(t *testing.T) {
	for _, test := range []struct {
		jitter float64
		want   []time.Duration // seconds without jitter, and else milliseconds
	}{
		{0, []time.Duration{2, 4, 8, 16, 16}},
		{0.1, []time.Duration{2200, 4620, 9702, 17600, 17600}},
		{-0.1, []time.Duration{1800, 3420, 6498, 12346, 14400}},
	} {
		var got []time.Duration
		var wait time.Duration
		for range test.want {
			wait = nextWait(wait, 2*time.Second, test.jitter)
			got = append(got, wait.Truncate(time.Millisecond))
		}
		unit := time.Millisecond
		if test.jitter == 0 {
			unit = time.Second
		}
		for i := range test.want {
			test.want[i] *= unit
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("jitter %v: waits %v, want %v", test.jitter, got, test.want)
		}
	}
}

func TestHealth(t *testing.T) {
	const rest = 30 * time.Second
	at := func(s int) time.Time { return noon.Add(time.Duration(s) * time.Second) }
	var h health
	asked := func(s, times int) {
		t.Helper()
		got := 0
		for range 3 {
			if h.take(at(s)) {
				got++
			}
		}
		if got != times {
			t.Errorf("after %d s %d of 3 requests may go to the server, want %d", s, got, times)
		}
	}
	asked(0, 3)
	h.answer(at(3))
	h.silence(at(2), at(9), rest) // it has ignored one, and answered another meanwhile
	asked(9, 3)
	h.silence(at(4), at(11), rest)
	asked(11, 0)
	asked(40, 0)
	asked(41, 1) // the probe
	h.unknown()  // the probe is cancelled
	asked(42, 1)
	h.silence(at(42), at(49), rest)
	asked(50, 0)
	h.revive()
	asked(50, 3)
}
