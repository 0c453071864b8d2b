package dtmf

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestPressesCountOnce(t *testing.T) {
	// An arrival is a method (event, INFO or tone), a digit, and its time in ms.
	for name, c := range map[string]struct{ arrivals, want string }{
		"one method":                     {"e5@0 e5@100 e5@200", "555"},
		"INFO at the end of long keys":   {"e5@0 i5@1000 e5@2000 i5@3000", "55"},
		"a tone, and INFO at its end":    {"t5@0 i5@2000 t5@2500 i5@2600", "55"},
		"all three":                      {"t1@0 e1@20 i1@100 t1@200 e1@220 i1@300", "11"},
		"INFO lags by several keys":      {"e4@0 e7@100 e1@200 e1@300 i4@500 i7@510 i1@520 i1@530", "4711"},
		"an event is lost":               {"e1@0 i1@100 i1@300 e2@400 i2@500", "112"},
		"only the end of a long event":   {"i5@0 e5@1500", "5"},
		"a tone is cut in two":           {"e5@0 t5@40 t5@400 e5@1000 t5@1040 t5@1300", "55"},
		"each key by another method":     {"e1@0 t2@300 i3@600 t4@900 e5@1200", "12345"},
		"the same digit some time later": {"i5@0 e5@3500 t5@7000", "555"},
	} {
		var presses Presses
		got := ""
		for arrival := range strings.FieldsSeq(c.arrivals) {
			var method, digit rune
			var at int64
			if _, err := fmt.Sscanf(arrival, "%c%c@%d", &method, &digit, &at); err != nil {
				t.Fatal(err)
			}
			if presses.Take(Digit(digit), Method(strings.IndexRune("eit", method)), time.UnixMilli(at)) {
				got += string(digit)
			}
		}
		if got != c.want {
			t.Errorf("%s: %q count, want %q", name, got, c.want)
		}
	}
}
