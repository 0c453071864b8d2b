package queue

import (
	"strings"
	"testing"
	"time"
)

// Each letter is a second: staffed, unreachable, nobody logged in, or a stall.
func TestWhenCallersLeave(t *testing.T) {
	outage := strings.Repeat("u", 40)
	for seconds, want := range map[string]int{
		"snnnnnnn": 6, "nnnnsnnnn": -1, "n......nn": -1, outage + "s" + outage: -1, outage + "nn": -1, outage + outage: 45,
	} {
		all, got := absences{}, -1
		for i, letter := range seconds {
			s, seen := map[rune]staffing{'s': staffed, 'u': unreachable, 'n': unstaffed}[letter]
			if seen && got < 0 && all.observe("queue", s, time.Unix(int64(i), 0)) {
				got = i
			}
		}
		if got != want {
			t.Errorf("%s: they leave in second %d, want %d", seconds, got, want)
		}
	}
}
