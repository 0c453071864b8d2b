package week

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestTypedHours(t *testing.T) {
	for typed, want := range map[string]string{
		"":                                       "",
		"M-F 9-5":                                "mon-fri 09:00-17:00",
		"Monday to Friday: 8:30 a.m. – 5 p.m.":   "mon-fri 08:30-17:00",
		"Mo-Fr 8.30-12, 13-17h\nSat.\n10 - noon": "mon-fri 08:30-12:00; mon-fri 13:00-17:00; sat 10:00-12:00",
		"Tues & Thursdays 1-5pm":                 "tue,thu 13:00-17:00",
		"weekdays 0900-1730, weekends all day":   "mon-fri 09:00-17:30; sat,sun 00:00-24:00",
		"fri, sat 10pm-2; sun 6pm-12":            "fri,sat 22:00-02:00; sun 18:00-24:00",
		"daily 22-11; Sun closed":                "mon-sat 22:00-11:00",
		"sat-mon 12-5, tue 11:00-10:00":          "mon,sat,sun 12:00-17:00; tue 11:00-10:00",
		"24/7":                                   "mon-sun 00:00-24:00",
	} {
		spans, err := ParseHours(typed)
		var lines []string
		for _, s := range spans {
			lines = append(lines, s.Hours())
		}
		again, _ := ParseHours(want)
		if got := strings.Join(lines, "; "); err != nil || got != want || !slices.Equal(again, spans) {
			t.Errorf("%q is %q, %v; want %q, which is %v", typed, got, err, want, again)
		}
	}
	for _, typed := range []string{
		"9-17", "mon-fri", "9-17 mon", "mon 9", "mon 9-25", "mon 9:60-17", "mon 13pm-2pm", "mon 24-2", "t 9-17", "montag 9-17", "sun closed",
		"mon 9-12, 1-5", "mon 8-10pm", "fri 10-2am", "mon 9-17 except holidays", "mon 9-17, closed 12-13",
	} {
		if spans, err := ParseHours(typed); err == nil {
			t.Errorf("%q is accepted as %v", typed, spans)
		}
	}
}

func TestTypedHolidays(t *testing.T) {
	for typed, want := range map[string]string{
		"Dec 24-26, 1st May;\n3.10.\n":    "[Dec 24 to Dec 26 May 1 Oct 3]",
		"March 26, 2027, 2027-03-29":      "[2027-03-26 2027-03-29]",
		"24 december – 1 january, Feb 29": "[Dec 24 to Jan 1 Feb 29]",
		"2027-08-02 to 2027-08-13":        "[2027-08-02 to 2027-08-13]",
		"2-13 Aug 2027":                   "[2027-08-02 to 2027-08-13]",
	} {
		if list, err := ParseHolidays(typed); err != nil || fmt.Sprint(list) != want {
			t.Errorf("%q is %v, %v; want %s", typed, list, err, want)
		}
	}
	for _, typed := range []string{"1/5", "12-25", "Feb 30", "Easter", "Dec 26-24", "2027-08-13 to 2027-08-02", "Dec 24 to Jan 1 2028"} {
		if list, err := ParseHolidays(typed); err == nil {
			t.Errorf("%q is accepted as %v", typed, list)
		}
	}
}
