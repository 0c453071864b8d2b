package answerratio

import (
	"strings"
	"testing"
	"time"
	"unicode"
)

func TestDrop(t *testing.T) {
	// A letter is an attempt of that customer, and a capital was answered. A dot is an hour without calls.
	calls := strings.Repeat
	usual, outage := calls("ABCabABCca", 100), calls("abc", 50)
	for _, c := range []struct {
		name, attempts string
		want           bool
	}{
		{"as usual", usual, false},
		{"nothing is answered", usual + outage, true},
		{"a tenth is answered", usual + calls("Abcabcabca", 15), true},
		{"somewhat fewer are answered", usual + calls("ABcabCAbca", 30), false},
		{"a handful of calls", usual + calls("abc", 5), false},
		{"one bad sample", usual + calls("ab", 25), false},
		{"one customer dials wrong numbers", usual + calls("x", 1000), false},
		{"it does so among the others", usual + calls(calls("x", 100)+"ABCab", 30), false},
		{"it does so during an outage", usual + calls(calls("x", 100)+"abcab", 30), true},
		{"the usual level is unknown", "ABC" + outage + outage, false},
		{"chance explains it at a low usual level", calls("Abcabcabca", 100) + outage, false},
		{"a long outage", usual + calls(outage, 100), true},
		{"recovered", usual + outage + usual[:50], false},
		{"taken out of the routes", usual + outage + "..", false},
	} {
		var w Watch
		now := time.Unix(0, 0)
		for _, letter := range c.attempts {
			if letter == '.' {
				now = now.Add(time.Hour)
				continue
			}
			now = now.Add(time.Second)
			w.Add(now, string(unicode.ToLower(letter)), unicode.IsUpper(letter))
		}
		if drop := w.Drop(now); (drop != nil) != c.want {
			t.Errorf("%s: got %+v, want a drop: %t", c.name, drop, c.want)
		}
	}
}
