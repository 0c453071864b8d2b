package holidayfile

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

// calendar takes events whose lines are separated by |.
func calendar(events ...string) []byte {
	text := "\ufeffBEGIN:VCALENDAR|VERSION:2.0|BEGIN:VTIMEZONE|TZID:W. Europe Standard Time|BEGIN:STANDARD|TZOFFSETTO:+0100|END:STANDARD|" +
		"END:VTIMEZONE|"
	for _, e := range events {
		text += "BEGIN:VEVENT|UID:1|" + e + "|END:VEVENT|"
	}
	return []byte(strings.ReplaceAll(text+"END:VCALENDAR|", "|", "\r\n"))
}

func now() time.Time {
	berlin, _ := week.Zone("Europe/Berlin")
	return time.Date(2027, time.March, 1, 10, 0, 0, 0, berlin)
}

func TestEvents(t *testing.T) {
	const on, outlook = "DTSTART;VALUE=DATE:", `DTSTART;TZID="W. Europe Standard Time":`
	const abroad = "DTSTART;TZID=Tokyo Standard Time:20270501T000000|DTEND;TZID=Tokyo Standard Time:20270502T000000"
	for _, c := range [][2]string{
		{on + `20270501|DTEND;VALUE=DATE:20270502|SUMMARY;LANGUAGE=de:Mai\, fr| ei (BY)`, "2027-05-01 (Mai, frei [BY])"},
		{on + "20270802|DURATION:P2W", "2027-08-02 to 2027-08-15"},
		{on + "20001003|DTEND;VALUE=DATE:20001004|RRULE:FREQ=YEARLY;INTERVAL=1", "Oct 3"},
		{on + "20250301|RRULE:FREQ=YEARLY;COUNT=3", "2027-03-01"},
		{on + "20241224|DTEND;VALUE=DATE:20250102|RRULE:FREQ=YEARLY", "Dec 24 to Jan 1"},
		{on + "20241128|RRULE:FREQ=YEARLY;BYDAY=TH;BYMONTH=11;BYSETPOS=4", "fourth Thursday of November"},
		{on + "20240527|RRULE:FREQ=MONTHLY;INTERVAL=12;BYDAY=-1MO", "last Monday of May"},
		{on + "20241128|RRULE:FREQ=YEARLY;COUNT=6;BYDAY=4TH;BYMONTH=11", "2027-11-25; 2028-11-23"},
		{on + "20240704|RRULE:FREQ=YEARLY;UNTIL=20270703T220000Z", "2027-07-04"},
		{on + "20240704|RRULE:FREQ=YEARLY|EXDATE;VALUE=DATE:20270704", "2028-07-04"},
		{on + "20280704|RRULE:FREQ=YEARLY", "2028-07-04"},
		{"DTSTART:20271224T110000Z|DTEND:20271227T080000Z", "2027-12-24 12:00-24:00; 2027-12-25 to 2027-12-26; 2027-12-27 00:00-09:00"},
		{outlook + "20261231T120000|DURATION:PT6H|RRULE:FREQ=YEARLY;BYMONTHDAY=31;BYMONTH=12", "Dec 31 12:00-18:00"},
		{"DTSTART;TZID=Europe/London:20270701T120000|DURATION:PT1H", "2027-07-01 13:00-14:00"},
		{abroad + "|X-MICROSOFT-CDO-ALLDAYEVENT:TRUE", "2027-05-01"},
		{abroad, "2027-04-30 17:00-24:00; 2027-05-01 00:00-17:00"},
		{"DTSTART;TZID=Nowhere:20270701T120000|DURATION:PT1H", "time-zone"},
		{on + `20270501|X-APPLE-STRUCTURED-LOCATION;X-TITLE=Cafe "X":geo:1,2`, "2027-05-01"},
		{"DTSTART" + strings.Repeat(";A=b", 200_000) + ":20270501", "unreadable"},
		{on + "20270501|RRULE:FREQ=YEARLY;BYDAY=", "recurrence"},
		{on + "20270228", "past"},
		{on + "20300101", "distant"},
		{on + "20270501|STATUS:CANCELLED", "cancelled"},
		{on + `20271031|DESCRIPTION:Observance\nTo hide them`, "observance"},
		{on + "20270501|RRULE:FREQ=SECONDLY", "recurrence"},
		{on + "20270230", "unreadable"},
	} {
		result, err := Read(calendar(c[0]), now(), nil, 100)
		var got []string
		for _, h := range result.Holidays {
			got = append(got, h.String())
		}
		for reason := range result.Skipped {
			got = append(got, string(reason))
		}
		if err != nil || strings.Join(got, "; ") != c[1] {
			t.Errorf("%.200s gives %q, %v; want %s", c[0], got, err, c[1])
		}
	}
}

func TestMovedOccurrenceAndLimit(t *testing.T) {
	file := calendar("DTSTART:20240704|RRULE:FREQ=YEARLY|SUMMARY:a", "DTSTART:20270705|RECURRENCE-ID:20270704|SUMMARY:b")
	if got, err := Read(file, now(), nil, 1); err != nil || fmt.Sprint(got) != "{[2027-07-05 (b)] map[limit:[a]]}" {
		t.Error(got, err)
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	for _, file := range []string{"", "PK\x03\x04", "name,date\n", string(calendar()), string(calendar(strings.Repeat("BEGIN:A|", 1e5)))} {
		if got, err := Read([]byte(file), now(), nil, 100); err == nil {
			t.Errorf("%.40q gives %v", file, got)
		}
	}
}
