package conference

import (
	"testing"
	"time"
)

// Which digits a conference has not heard, if it heard nothing any more from second 10 on.
func TestUnheardKeys(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	at := func(seconds float64) time.Time { return start.Add(time.Duration(seconds * float64(time.Second))) }
	type digits = []Press
	for name, c := range map[string]struct {
		pressed digits
		want    string
	}{
		"before the loss":                {digits{{'*', at(8)}, {'6', at(8.5)}}, ""},
		"after it":                       {digits{{'*', at(10.2)}, {'6', at(10.5)}}, "*6"},
		"before and after it":            {digits{{'*', at(8)}, {'6', at(8.5)}, {'*', at(11)}, {'6', at(11.5)}}, "*6"},
		"half before it":                 {digits{{'*', at(9.8)}, {'6', at(10.1)}}, "*6"},
		"half a key long ago":            {digits{{'*', at(3)}, {'6', at(10.1)}}, "6"},
		"half a key, which may go on":    {digits{{'*', at(10.5)}}, "*"},
		"half a key, which was given up": {digits{{'*', at(8)}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Unheard(Spec{}, c.pressed, at(10), at(12)); got != c.want {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}
