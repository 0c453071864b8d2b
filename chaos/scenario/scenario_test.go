package scenario

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/wan"
)

const sample = `shows: 'A room''s home is cut off: callers elsewhere talk on.'
proves: [home, local-1]
sites: {a: 3, b: 2}
wan: delay 20ms, loss 0.1%
rooms:
  red:
    home: a
    callers: 2 moderators at a, 1 listener at b
    stay: 10s to 30s
  blue:
    home: b
    callers: 1 moderator at a, 3 speakers at b
    from: 5s
    mute: 10.5s
    private: 12s
    bridge: true
    grace: 8s
    times: 4
pace: 2.5
lasts: 1m30s
faults:
  - at 0s for 20s: cut a b
  - at 5s for 5s: cut a to db, only database
  - at 10s for 1m: flap a, every 4s, only rtp
  - at 12s for 10s: impair a to b, delay 80ms, loss 5%
  - at 20s: kill focus of red neighbour of blue-2, new disk
  - at 30s for 3s: freeze a b-1
  - at 40s: rotate-keys
expect:
  calm: 300ms
  cut: 9s
  lost: [b]
  rest: 3m
`

// Scenarios round-trip through text, so that a random run can be saved.
func TestTextIsReadAndWritten(t *testing.T) {
	s, err := Parse("dir/sample.yaml", []byte(sample))
	if err != nil {
		t.Fatal(err)
	}
	if text := s.String(); text != sample {
		t.Errorf("written:\n%s", text)
	}
	if s.Name != "sample" || len(s.AllRooms()) != 5 || s.AllRooms()[2].Name != "blue-2" {
		t.Errorf("%s: %+v", s.Name, s.AllRooms())
	}
	want := Step{At: 12 * time.Second, For: 10 * time.Second,
		Fault: Fault{Kind: Impair, On: []string{"a", "b"}, OneWay: true, Does: wan.Impairment{Delay: 80 * time.Millisecond, Loss: 0.05}}}
	if got := s.Faults[3]; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
	if got := s.Rooms[0].Callers[1]; got != (Party{Count: 1, Role: history.Listener, Site: "b"}) {
		t.Errorf("%+v", got)
	}
	if s.Expect.After[Cut] != 9*time.Second || len(s.Expect.After) != 1 {
		t.Errorf("%+v", s.Expect)
	}
}

// An error names its line and the fix.
func TestParseErrors(t *testing.T) {
	for _, c := range []struct{ old, new, says string }{
		{"lasts: 1m30s", "lasts: long", `line 20: "long": write a time`},
		{"lasts: 1m30s", "length: 90s", `line 20: there is no key "length" here: there are database, expect, faults, lasts`},
		{"lasts: 1m30s", "pace: 3\nlasts: 1m30s", "line 20: pace is there twice"},
		{"cut a b", "cat a b", `line 22: "cat" is not in the fault menu`},
		{"cut a b", "cut a c", `line 22: at 0s for 20s: cut a c: there is no "c": there are a, b, db`},
		{"cut a b", "cut a b c", "line 22: cut is done to a link"},
		{"cut a b", "cut a b, only video", `line 22: there is no class "video"`},
		{"cut a b", "cut a b, every 3s", `cut has no "every 3s"; write it like this`},
		{"every 4s", "every 1ms", "say how often"},
		{"loss 5%", "loss 5", "write a percentage"},
		{"at 30s for 3s", "30s", "line 27: write when it begins"},
		{"at 30s for 3s", "at 30s for 3m", "it ends after the callers have hung up"},
		{"at 40s", "at 40s for 2s", "rotate-keys ends by itself"},
		{"focus of red", "focus of green", `there is no room "green"`},
		{"{a: 3, b: 2}", "{a: 3, b: 1}", "the home of room blue-2, site b, has one node"},
		{"mute: 10.5s", "mute: 5s", "line 10: room blue: callers mute themselves once"},
		{"private: 12s", "private: 5s", "line 10: room blue: two callers talk in private"},
		{"private: 12s", "places: main, room one", `line 15: " room one": write a place for each caller`},
		{"private: 12s", "places: main, room 1", "line 10: room blue: it has 4 callers and 2 places"},
		{"private: 12s", "places: main, room 1, hears es, interprets es", "line 10: room blue: callers take their places while"},
		{"from: 5s", "from: 5m", "line 10: room blue: its callers come, or mute themselves, after all have hung up"},
		{"grace: 8s", "grace: 1500ms", "line 10: room blue: callers who are let go without a moderator"},
		{"home: a", "home: c", `line 6: room red: its home "c" is no site`},
		{"2 moderators at a", "2 speakers at a", "guests of a room are either"},
		{"2 moderators at a", "two speakers at a", `line 8: "two speakers at a": write how many`},
		{"{a: 3, b: 2}", "{a: 3, db: 2}", "which is the database's place"},
		{"{a: 3, b: 2}", "3", "here belong names with values"},
		{"lost: [b]", "lost: [z]", `lost: there is no site "z"`},
		{"rest: 3m", "sleep: 3m", `there is no key "sleep"`},
	} {
		_, err := Parse("x.yaml", []byte(strings.Replace(sample, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.says) || !strings.HasPrefix(err.Error(), "x.yaml, line ") {
			t.Errorf("%s: %v\nwant %s", c.new, err, c.says)
		}
	}
	for _, text := range []string{"", "- 3", "a: [", "sites: {a: 1}"} {
		if _, err := Parse("x.yaml", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), "x.yaml") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// Each example of the menu can be read.
func TestMenuIsWrittenAsItSays(t *testing.T) {
	for _, e := range Menu() {
		for example := range strings.SplitSeq(e.Write, " | ") {
			f, err := ParseFault(example)
			if err != nil || f.String() != example || f.Kind != e.Kind {
				t.Errorf("%s: %v, %v", example, f, err)
			}
		}
	}
}
