package invitation

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func board(t *testing.T) Invitation {
	t.Helper()
	s, err := schedule.Schedule{Start: "2026-03-02 10:00", Zone: "Europe/Berlin", Length: 45 * time.Minute, Repeat: "weekly",
		Until: "2026-07-31", Except: []string{"2026-04-06"}}.Read()
	if err != nil {
		t.Fatal(err)
	}
	return Invitation{Room: "Vorstand; Käse, und\nBrot", ID: "0195", Version: 3, Schedule: s, Code: "123456",
		Link: "https://conf.example/join/0195#123456", Numbers: []Number{
			{Dial: "+18665552637", Written: "+1 866-555-2637", Country: "United States"},
			{Dial: "+4989123456", Written: "+49 89 123456", Country: "Germany", NoCode: true}}}
}

// The golden text and calendar files in testdata were reviewed, and parsed by another program.
func TestInvitation(t *testing.T) {
	i := board(t)
	calendar, err := i.Calendar(now)
	if err != nil {
		t.Fatal(err)
	}
	i.Room = "Vorstand"
	for name, got := range map[string]string{"text.txt": i.Text(now), "calendar.ics": calendar} {
		want, err := os.ReadFile("testdata/" + name)
		if err != nil || string(want) != got {
			t.Errorf("%s: %v\n%s", name, err, got)
		}
	}
	for line := range strings.SplitSeq(strings.TrimSuffix(calendar, "\r\n"), "\r\n") {
		if len(line) > 75 || strings.ContainsAny(line, "\r\n") {
			t.Errorf("the line %q is too long, or two", line)
		}
	}
}

func TestWithoutSchedule(t *testing.T) {
	i := board(t)
	i.Schedule, i.Host, i.Numbers = schedule.Schedule{}, true, i.Numbers[:1]
	if calendar, err := i.Calendar(now); calendar != "" || err != nil {
		t.Errorf("%q, %v", calendar, err)
	}
	if text := i.Text(now); strings.Contains(text, "When") || !strings.Contains(text, "Moderator access code: 123456#") ||
		!strings.Contains(text, "as a moderator:\n"+i.Link+"\n") {
		t.Error(text)
	}
}
