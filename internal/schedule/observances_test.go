package schedule

import (
	"slices"
	"testing"
	"time"

	"github.com/teambition/rrule-go"

	"github.com/conclave-voice/conclave/testenv"
)

// A calendar that reads the changes gets each conference's offset right, also in series that go on for decades.
func TestChangesGiveTheOffsetOfEachConference(t *testing.T) {
	testenv.AlsoWithGoZoneData(t)
	for zone, rules := range map[string][]string{
		"Europe/Berlin":     {"FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU", "FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU"},
		"America/New_York":  {"FREQ=YEARLY;BYMONTH=3;BYDAY=2SU", "FREQ=YEARLY;BYMONTH=11;BYDAY=1SU"},
		"Australia/Sydney":  {"FREQ=YEARLY;BYMONTH=10;BYDAY=1SU", "FREQ=YEARLY;BYMONTH=4;BYDAY=1SU"},
		"Asia/Jerusalem":    {"FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU", "FREQ=YEARLY;BYMONTH=3;BYDAY=FR;BYMONTHDAY=23,24,25,26,27,28,29"},
		"Asia/Tokyo":        {""},
		"UTC":               {""},
		"Africa/Casablanca": nil, // by the moon
		"Africa/Cairo":      nil, // at midnight, in October or November
	} {
		s := read(t, Schedule{Start: "2027-03-15 10:00", Zone: zone, Length: time.Hour, Repeat: "weekly", Until: "2099-12-31"})
		changes, err := s.Changes()
		if err != nil {
			t.Fatal(err)
		}
		if rules != nil && !slices.EqualFunc(changes, rules, func(c Change, rule string) bool { return c.Rule == rule }) {
			t.Errorf("%s: %+v, want the rules %q", zone, changes, rules)
		}
		onsets := expand(t, changes)
		location, _ := ZoneNamed(zone)
		for _, o := range s.After(time.Time{}, 5000) {
			n, _ := slices.BinarySearchFunc(onsets, o.Start, func(a onset, at time.Time) int { return a.at.Compare(at) })
			if _, want := o.Start.In(location).Zone(); n == 0 || onsets[n-1].offset != want {
				t.Errorf("%s: the offset at %v is not %d", zone, o.Start, want)
				break
			}
		}
	}
}

type onset struct {
	at     time.Time
	offset int
}

func expand(t *testing.T, changes []Change) (onsets []onset) {
	for _, c := range changes {
		first, err := time.Parse(localTime, c.At)
		if err != nil {
			t.Fatal(err)
		}
		times := []time.Time{first}
		if c.Rule != "" {
			rule, err := rrule.StrToRRule(c.Rule + ";COUNT=100")
			if err != nil {
				t.Fatal(err)
			}
			rule.DTStart(first)
			times = rule.All()
		}
		for _, local := range times {
			onsets = append(onsets, onset{local.Add(-time.Duration(c.From) * time.Second), c.To})
		}
	}
	slices.SortFunc(onsets, func(a, b onset) int { return a.at.Compare(b.at) })
	return onsets
}
