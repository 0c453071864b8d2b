package schedule

import (
	"strings"
	"testing"
	"time"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	v, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func read(t *testing.T, s Schedule) Schedule {
	t.Helper()
	s, err := s.Read()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Callers may come in from a little before the start until the end, and are told when the next one is.
func TestOnce(t *testing.T) {
	s := read(t, Schedule{Start: "2026-03-02 10:00", Zone: "europe/berlin", Length: time.Hour, Early: 10 * time.Minute})
	for _, c := range []struct {
		now  string
		open bool
		next string
	}{
		{"2026-03-02T08:49:59Z", false, "2026-03-02T09:00:00Z"},
		{"2026-03-02T08:50:00Z", true, "2026-03-02T09:00:00Z"},
		{"2026-03-02T09:59:59Z", true, ""},
		{"2026-03-02T10:00:00Z", false, ""},
	} {
		end, open := s.Open(at(t, c.now))
		if open != c.open || open && !end.Equal(at(t, "2026-03-02T10:00:00Z")) {
			t.Errorf("at %s: open %t until %s", c.now, open, end)
		}
		next, has := s.Next(at(t, c.now))
		if has != (c.next != "") || has && !next.Start.Equal(at(t, c.next)) {
			t.Errorf("at %s the next is %v, %t", c.now, next, has)
		}
	}
	if end, open := (Schedule{}).Open(time.Now()); !open || !end.IsZero() {
		t.Error("a room without a schedule is closed")
	}
}

// The clock counts on both sides of a change to and from summer time; a time that is skipped or comes twice
// is taken as RFC 5545 says.
func TestSummerTime(t *testing.T) {
	for name, c := range map[string]struct {
		s     Schedule
		after string
		want  []string
	}{
		"to summer":     {Schedule{Start: "2026-03-22T10:00", Zone: "Europe/Berlin", Repeat: "weekly"}, "2026-03-20T00:00:00Z", []string{"2026-03-22T09:00:00Z", "2026-03-29T08:00:00Z"}},
		"to winter":     {Schedule{Start: "2026-10-18T10:00", Zone: "Europe/Berlin", Repeat: "weekly"}, "2026-10-17T00:00:00Z", []string{"2026-10-18T08:00:00Z", "2026-10-25T09:00:00Z"}},
		"skipped":       {Schedule{Start: "2026-03-28T02:30", Zone: "Europe/Berlin", Repeat: "daily"}, "2026-03-28T00:00:00Z", []string{"2026-03-28T01:30:00Z", "2026-03-29T01:30:00Z", "2026-03-30T00:30:00Z"}},
		"twice":         {Schedule{Start: "2026-10-25T02:30", Zone: "Europe/Berlin"}, "2026-10-24T00:00:00Z", []string{"2026-10-25T00:30:00Z"}},
		"in the south":  {Schedule{Start: "2026-04-04T23:30", Zone: "Australia/Sydney", Repeat: "daily"}, "2026-04-04T00:00:00Z", []string{"2026-04-04T12:30:00Z", "2026-04-05T13:30:00Z"}},
		"in New York":   {Schedule{Start: "2026-03-07T09:00", Zone: "America/New_York", Repeat: "daily"}, "2026-03-07T00:00:00Z", []string{"2026-03-07T14:00:00Z", "2026-03-08T13:00:00Z"}},
		"half an hour":  {Schedule{Start: "2026-10-03T10:00", Zone: "Australia/Lord_Howe", Repeat: "daily"}, "2026-10-02T00:00:00Z", []string{"2026-10-02T23:30:00Z", "2026-10-03T23:00:00Z"}},
		"in no country": {Schedule{Start: "2026-03-28T02:30", Repeat: "daily"}, "2026-03-28T00:00:00Z", []string{"2026-03-28T02:30:00Z", "2026-03-29T02:30:00Z"}},
	} {
		c.s.Length = time.Hour
		got := read(t, c.s).After(at(t, c.after), len(c.want))
		for i, want := range c.want {
			if i >= len(got) || !got[i].Start.Equal(at(t, want)) || got[i].End.Sub(got[i].Start) != time.Hour {
				t.Errorf("%s: %v, want %v", name, got, c.want)
				break
			}
		}
	}
}

func TestRecurrence(t *testing.T) {
	s := read(t, Schedule{Start: "Monday, 2 March 2026 14:00", Zone: "America/New_York", Length: time.Hour, Repeat: "freq=weekly; byday=mo,we", Until: "18 March 2026", Except: []string{"March 9, 2026"}})
	if s.Repeat != "FREQ=WEEKLY;BYDAY=MO,WE" || s.Until != "2026-03-18" || s.Except[0] != "2026-03-09" {
		t.Errorf("%+v", s)
	}
	var days []string
	for _, o := range s.After(at(t, "2026-01-01T00:00:00Z"), 10) {
		days = append(days, o.Start.Format(time.DateOnly))
	}
	if got := strings.Join(days, " "); got != "2026-03-02 2026-03-04 2026-03-11 2026-03-16 2026-03-18" {
		t.Error(got)
	}
	again := read(t, s)
	if again.Repeat != s.Repeat || again.Until != s.Until || again.Start != s.Start {
		t.Errorf("read again it is %+v", again)
	}
}

// The end of a rule is kept as its last day, however a calendar has written it.
func TestEndOfRule(t *testing.T) {
	for rule, want := range map[string]string{
		"FREQ=DAILY;UNTIL=20260310":         "2026-03-10",
		"FREQ=DAILY;UNTIL=20260310T090000Z": "2026-03-10", // as Outlook has it: when the last one begins
		"FREQ=DAILY;UNTIL=20260310T225959Z": "2026-03-10", // as Google has it: the end of the day
		"FREQ=DAILY;UNTIL=20260310T085959Z": "2026-03-09",
		"FREQ=DAILY;UNTIL=20260310T100000":  "2026-03-10",
	} {
		s := read(t, Schedule{Start: "2026-03-02 10:00", Zone: "Europe/Berlin", Length: time.Hour, Repeat: rule})
		all := s.After(at(t, "2026-01-01T00:00:00Z"), 100)
		if last := all[len(all)-1].Start.Format(time.DateOnly); s.Until != want || last != want {
			t.Errorf("%s: until %s, and the last one is on %s; want %s", rule, s.Until, last, want)
		}
	}
}

// Where one conference follows another without a pause, nobody is thrown out.
func TestWithoutPause(t *testing.T) {
	s := read(t, Schedule{Start: "2026-03-02 00:00", Length: 24 * time.Hour, Repeat: "FREQ=DAILY;COUNT=3", Early: time.Minute})
	if end, open := s.Open(at(t, "2026-03-02T23:59:00Z")); !open || !end.Equal(at(t, "2026-03-05T00:00:00Z")) {
		t.Errorf("%t until %s", open, end)
	}
	if end, open := s.Open(at(t, "2026-03-04T23:59:00Z")); !open || !end.Equal(at(t, "2026-03-05T00:00:00Z")) {
		t.Errorf("%t until %s", open, end)
	}
}

func TestTypedTimes(t *testing.T) {
	for text, want := range map[string]string{
		"2026-03-01 14:30": "2026-03-01T14:30", "2026-03-01T14:30": "2026-03-01T14:30", "2026/3/1 14:30:00": "2026-03-01T14:30",
		"2026-03-01T14:30:00+01:00": "2026-03-01T14:30", "2026-03-01t13:30z": "2026-03-01T14:30",
		"1.3.2026 14:30": "2026-03-01T14:30", "01.03.26, 14.30 Uhr": "2026-03-01T14:30", "So, 1. März 2026 um 14:30 Uhr": "",
		"Sonntag, 1. März 2026 um 14:30 Uhr": "2026-03-01T14:30", "domingo 1 de marzo de 2026 a las 14:30": "2026-03-01T14:30",
		"31/12/2026 9:00": "2026-12-31T09:00", "12/31/2026 9am": "2026-12-31T09:00", "3/3/2026 9:00": "2026-03-03T09:00",
		"March 1st, 2026 at 2:30 PM": "2026-03-01T14:30", "1 Mar 2026 12 am": "2026-03-01T00:00", "12:00 p.m. 1 Mar 2026": "2026-03-01T12:00",
		" 1\u00a0march  2026\t8h30 ": "2026-03-01T08:30", "14 Uhr am 1.3.2026": "",
		"3/4/2026 9:00": "", "03-04-2026 9:00": "", "2026-02-30 9:00": "", "2026-03-01": "", "2026-03-01 25:00": "", "2026-03-01 13:00 pm": "",
		"Monday, 1 March 2026 9:00": "", "1 March 9:00": "", "tomorrow": "", "": "", "1 Foo 2026 9:00": "", "99999999999999999999": "",
	} {
		zone, err := ZoneNamed("Europe/Berlin")
		if err != nil {
			t.Fatal(err)
		}
		got, err := readTime(text, zone)
		if want == "" {
			if err == nil {
				t.Errorf("%q is taken for %s", text, got)
			}
		} else if err != nil || got.Format(clockLayout) != want {
			t.Errorf("%q: %s %v, want %s", text, got.Format(clockLayout), err, want)
		}
	}
	_, err := readTime("3/4/2026 9:00", time.UTC)
	if err == nil || !strings.Contains(err.Error(), "3 April or 4 March: write 2026-04-03 or 2026-03-04") {
		t.Error(err)
	}
	if _, err := readTime("2026-03-01T14:30:11", time.UTC); err == nil || !strings.Contains(err.Error(), "has seconds") {
		t.Error(err)
	}
}

func TestWrongSchedules(t *testing.T) {
	for want, s := range map[string]Schedule{
		"time zone":                      {Start: "2026-03-02 10:00", Zone: "Berlin time", Length: time.Hour},
		"lasts a minute to 7 days":       {Start: "2026-03-02 10:00"},
		"the next conference begins":     {Start: "2026-03-02 10:00", Length: 25 * time.Hour, Repeat: "daily"},
		"the start is a Monday":          {Start: "2026-03-02 10:00", Length: time.Hour, Repeat: "FREQ=WEEKLY;BYDAY=TU"},
		"there is no conference on that": {Start: "2026-03-02 10:00", Length: time.Hour, Repeat: "weekly", Except: []string{"2026-03-10"}},
		"yields no conference from":      {Start: "2026-03-02 10:00", Length: time.Hour, Repeat: "weekly", Until: "2026-03-01"},
		"for conferences that repeat":    {Start: "2026-03-02 10:00", Length: time.Hour, Except: []string{"2026-03-02"}},
		"at most once a day":             {Start: "2026-03-02 10:00", Length: time.Minute, Repeat: "FREQ=HOURLY"},
		"leave out BYHOUR":               {Start: "2026-03-02 10:00", Length: time.Minute, Repeat: "FREQ=DAILY;BYHOUR=9,10"},
		"write daily, weekdays":          {Start: "2026-03-02 10:00", Length: time.Minute, Repeat: "every second Tuesday"},
		"write a date alone":             {Start: "2026-03-02 10:00", Length: time.Minute, Repeat: "daily", Until: "2026-03-04 10:00"},
	} {
		if _, err := s.Read(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", s, err, want)
		}
	}
}

func BenchmarkOpenAfterTenYears(b *testing.B) {
	s := Schedule{Start: "2016-03-01T10:00", Zone: "Europe/Berlin", Length: time.Hour, Repeat: "FREQ=DAILY"}
	now := time.Date(2026, 3, 1, 9, 30, 0, 0, time.UTC)
	for b.Loop() {
		if _, open := s.Open(now); !open {
			b.Fatal("it is closed")
		}
	}
}

func BenchmarkRuleThatNeverComes(b *testing.B) {
	for b.Loop() {
		if _, err := (Schedule{Start: "2026-03-01T10:00", Length: time.Hour, Repeat: "FREQ=DAILY;BYMONTH=2;BYMONTHDAY=31"}).Read(); err == nil {
			b.Fatal("it comes")
		}
	}
}
