package scenario

import (
	"strings"
	"testing"
)

const usersDay = `shows: A call.
sites: {a: 2}
users:
  endpoints:
    ann: acme at a-1 via nat, mailbox, late offer, events 96
    out: outside at a-2 via trunk
  episodes:
    - at 5s patiently: out dials ann, ann answers, 10s, out hangs up
lasts: 1m
faults:
  - at 5s for 5s, 20ms after somebody answers: kill a-1
`

func TestUsersAreWrittenAsTheyAreRead(t *testing.T) {
	if s, err := Parse("day.yaml", []byte(usersDay)); err != nil || s.String() != usersDay {
		t.Errorf("%v:\n%s", err, s)
	}
}

func TestBadUsersAreRefusedWithTheirLine(t *testing.T) {
	for _, c := range []struct{ old, new, line, want string }{
		{"acme at a-1", "acme at b-1", "5", `there is no node "b-1"`},
		{"via nat", "via trunk", "5", "a user is reached via"},
		{"late offer", "video", "5", `no "video"`},
		{"via trunk", "via trunk, mailbox", "6", "an outside party has no mailbox"},
		{"ann answers", "ann dances", "8", "one of the verbs"},
		{"ann answers", "out answers", "8", "a phone that rings"},
		{"out dials ann", "out dials eve", "8", "eve"},
		{", 10s, out hangs up", "", "8", "let the parties hang up"},
		{"at 5s patiently", "at 2m", "8", "after the end"},
		{"  endpoints:", "  random: 20\n  endpoints:", "4", "either random or written out"},
		{"somebody answers", "somebody dances", "11", "answers"},
	} {
		_, err := Parse("day.yaml", []byte(strings.Replace(usersDay, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), "day.yaml, line "+c.line) {
			t.Errorf("%s: got %v, want line %s and %q", c.new, err, c.line, c.want)
		}
	}
}
