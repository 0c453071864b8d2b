package scenario

import (
	"strings"
	"testing"
)

func TestPauses(t *testing.T) {
	const text = `shows: Pauses.
sites: {a: 1}
rooms:
  red:
    home: a
    callers: 1 moderator at a, 2 speakers at a
    pauses:
      - at 1s for 2.5s: caller 3 mutes
      - at 5s for 4s: caller 3 holds
lasts: 10s
`
	if s, err := Parse("pauses.yaml", []byte(text)); err != nil || s.String() != text {
		t.Errorf("%v\n%s", err, s)
	}
	for _, c := range []struct{ right, wrong, says string }{
		{"3 mutes", "3 sings", "line 8: write when and for how long"},
		{"at 1s for 2.5s", "at 1s", "line 8: write when and for how long"},
		{"3 mutes", "4 mutes", "the room's callers are 1 to 3"},
		{"for 4s", "for 5s", "there only from 0s to 10s"},
		{"at 5s", "at 3s", "pauses in order"},
		{"home: a", "home: a\n    stay: 5s", "leave out stay"},
	} {
		if _, err := Parse("pauses.yaml", []byte(strings.Replace(text, c.right, c.wrong, 1))); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", c.wrong, err)
		}
	}
}
