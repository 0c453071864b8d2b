package answerratio

import (
	"strings"
	"testing"
	"time"
	"unicode"
)

func TestDrop(t *testing.T) {
	// A letter is an attempt of that customer, and a capital was answered. A dot is an hour without calls.
	// An exclamation mark is an attempt of x that meets a fault.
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
		{"the only customer meets faults", calls("XXXxx", 20) + calls("!", 100), true},
		{"it gets through again", calls("XXXxx", 20) + calls("!", 100) + calls("XXXxx", 10), false},
		{"it dials wrong numbers", calls("XXXxx", 20) + calls("x", 1000), false},
		{"some of them meet faults", calls("XXXxx", 20) + calls("xxx!", 250), false},
		{"an outage follows them", calls("XXXxx", 20) + calls("x", 5000) + calls("!", 100), true},
		{"one customer meets faults while others get through", usual + calls("A"+calls("!", 200), 10), false},
		{"the others are asleep", usual + "." + calls("!", 100), true},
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
			a := Attempt{At: now, Customer: string(unicode.ToLower(letter)), Answered: unicode.IsUpper(letter)}
			if letter == '!' {
				a.Customer, a.Fault = "x", true
			}
			w.Add(now, a)
		}
		if drop := w.Drop(now); (drop != nil) != c.want {
			t.Errorf("%s: got %+v, want a drop: %t", c.name, drop, c.want)
		}
	}
}
