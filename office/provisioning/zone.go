package provisioning

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

// Zone is a time zone's rule in one year. Phones know no IANA names, and their own tables of zones are as old as their firmware.
type Zone struct {
	Offset Offset // of standard time, east of UTC
	// Saving is what daylight saving time adds from Start to End, or 0.
	Saving     Offset
	Start, End Transition
}

// Offset is a difference of clocks in seconds.
type Offset int

// Minutes returns the offset in minutes.
func (o Offset) Minutes() int { return int(o) / 60 }

// Hours returns a text such as +1, -3:30 or 0.
func (o Offset) Hours() string {
	if o == 0 {
		return "0"
	}
	return strings.TrimSuffix(fmt.Sprintf("%+d:%02d", o/3600, max(o, -o).Minutes()%60), ":00")
}

// Transition is a change of the clocks, by the time that they show before it.
type Transition struct {
	Month        int
	Week         int // 1 to 4, or 5 for the last
	Weekday      int // 1 for Monday to 7 for Sunday
	Hour, Minute int
}

// POSIX returns the rule as the variable TZ has it, whose offsets are west of UTC.
func (z Zone) POSIX() string {
	rule := "STD" + (-z.Offset).Hours()
	if z.Saving != 0 {
		rule += "DST" + (-z.Offset - z.Saving).Hours()
		for _, t := range []Transition{z.Start, z.End} {
			rule += strings.TrimSuffix(fmt.Sprintf(",M%d.%d.%d/%d:%02d", t.Month, t.Week, t.Weekday%7, t.Hour, t.Minute), ":00")
		}
	}
	return rule
}

// zoneAt returns the rule of a time's zone and year. Unless the clocks change there and back in that year, it has the present offset.
func zoneAt(now time.Time) Zone {
	var changes []time.Time
	for t := time.Date(now.Year(), 1, 1, 0, 0, 0, 0, now.Location()); ; {
		_, end := week.Bounds(t)
		if end.Year() != now.Year() {
			break
		}
		if offsetAt(end) != offsetAt(t) {
			changes = append(changes, end)
		}
		t = end
	}
	if len(changes) != 2 || offsetAt(changes[0].Add(-time.Second)) != offsetAt(changes[1]) {
		return Zone{Offset: offsetAt(now)}
	}
	start, end := changes[0], changes[1]
	if offsetAt(start) < offsetAt(end) { // the southern hemisphere
		start, end = end, start
	}
	standard, summer := offsetAt(end), offsetAt(start)
	return Zone{Offset: standard, Saving: summer - standard, Start: transitionAt(start, standard), End: transitionAt(end, summer)}
}

func offsetAt(t time.Time) Offset {
	_, seconds := t.Zone()
	return Offset(seconds)
}

func transitionAt(t time.Time, before Offset) Transition {
	t = t.In(time.FixedZone("", int(before)))
	nth := (t.Day() + 6) / 7
	if t.AddDate(0, 0, 7).Month() != t.Month() {
		nth = 5
	}
	return Transition{Month: int(t.Month()), Week: nth, Weekday: cmp.Or(int(t.Weekday()), 7), Hour: t.Hour(), Minute: t.Minute()}
}
