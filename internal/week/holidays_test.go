package week

import (
	"testing"
	"time"
)

func TestHolidaysAndTheirNextDates(t *testing.T) {
	for _, c := range [][3]string{
		{"4th Thu in Nov", "fourth Thursday of November", "2027-11-25"},
		{"the day after the fourth Thursday of November", "fourth Thursday of November +1", "2027-11-26"},
		{"Last Monday of May (Memorial Day, US)", "last Monday of May (Memorial Day, US)", "2027-05-31"},
		{"last Thursday of December +5", "last Thursday of December +5", "2027-01-05"},
		{"Good Friday", "Easter Sunday -2", "2027-03-26"},
		{"Easter+39", "Easter Sunday +39", "2027-05-06"},
		{"Easter -48 from 1pm", "Easter Sunday -48 13:00-24:00", "2027-02-08"},
		{"Orthodox Easter Monday", "Orthodox Easter Sunday +1", "2027-05-03"},
		{"Dec 24 from noon", "Dec 24 12:00-24:00", "2027-12-24"},
		{"24.12. 12:00 – 24:00", "Dec 24 12:00-24:00", "2027-12-24"},
		{"2027-01-04 until 10:30", "2027-01-04 00:00-10:30", "2027-01-04"},
		{"Dec 31 1-5pm", "Dec 31 13:00-17:00", "2027-12-31"},
		{"Dec 24 to Jan 6", "Dec 24 to Jan 6", "2026-12-24"},
		{"Feb 29", "Feb 29", "2028-02-29"},
	} {
		list, err := ParseHolidays(c[0] + ", " + c[1])
		if err != nil || len(list) != 2 || list[0] != list[1] || list[0].String() != c[1] {
			t.Errorf("%q is %v, %v; want %s", c[0], list, err, c[1])
		} else if first, _, _ := list[0].Next(date(2027, time.January, 2)); first.Format(time.DateOnly) != c[2] {
			t.Errorf("%q is next on %v, want %s", c[0], first, c[2])
		}
	}
	for _, typed := range []string{
		"fifth Monday of May", "Dec 24 18:00-06:00", "Dec 24-26 from 12:00", "Dec 24 from 2", "Whit Monday +60", "Dec 25 (", "(Christmas)",
	} {
		if list, err := ParseHolidays(typed); err == nil {
			t.Errorf("%q is accepted as %v", typed, list)
		}
	}
}

func TestHalfDay(t *testing.T) {
	h, _ := ParseHoliday("Dec 24 from 12:00")
	for minute, want := range map[time.Duration]bool{-1: false, 719: false, 720: true, 1439: true, 1440: false} {
		if at := date(2030, time.December, 24).Add(minute * time.Minute); h.Has(at) != want {
			t.Errorf("%v: want %v", at, want)
		}
	}
}

func TestAmbiguousYears(t *testing.T) {
	for typed, want := range map[string]int{
		"26 March, 29 March 2027": 1, "March 26, March 29, May 6, 2027": 2, "Dec 25, 2027-03-26": 0, "Dec 25; 29 March 2027": 0,
	} {
		if got := AmbiguousYears(typed); len(got) != want {
			t.Errorf("%q: %v, want %d", typed, got, want)
		}
	}
}
