package schedule

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/teambition/rrule-go"
	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/testenv/bounded"
)

// The library's own walk, which has no bound, gives the same days.
func TestSeriesAgreesWithTheLibrary(t *testing.T) {
	weekdays := []rrule.Weekday{rrule.MO, rrule.TU, rrule.WE, rrule.TH, rrule.FR, rrule.SA, rrule.SU}
	compared := 0
	rapid.Check(t, func(t *rapid.T) {
		some := func(name string, values ...int) []int {
			if rapid.IntRange(0, 2).Draw(t, "has "+name) > 0 {
				return nil
			}
			return rapid.SliceOfN(rapid.SampledFrom(values), 1, 4).Draw(t, name)
		}
		o := rrule.ROption{
			Freq: rrule.Frequency(rapid.IntRange(0, 3).Draw(t, "freq")), Interval: rapid.IntRange(0, 3).Draw(t, "interval"),
			Wkst: rapid.SampledFrom(weekdays).Draw(t, "wkst"), Count: rapid.SampledFrom([]int{0, 0, 7, 200}).Draw(t, "count"),
			Bymonth: some("bymonth", 1, 2, 6, 12), Bysetpos: some("bysetpos", 1, 2, -1),
		}
		switch rapid.IntRange(0, 5).Draw(t, "days") {
		case 1:
			o.Bymonthday = some("bymonthday", 1, 15, 29, 31, -1)
		case 2:
			o.Byyearday = some("byyearday", 1, 60, 366, -1)
		case 3:
			o.Byweekno = some("byweekno", 1, 2, 20, 51, -1)
		case 4:
			o.Freq, o.Byeaster = rrule.YEARLY, some("byeaster", 0, -2, 49)
		}
		nth := rapid.SampledFrom([]int{0, 0, 1, 5, -1}).Draw(t, "nth")
		for _, i := range some("byday", 0, 1, 2, 3, 4, 5, 6) {
			o.Byweekday = append(o.Byweekday, weekdays[i].Nth(nth))
		}
		start := time.Date(2026, 1, 1+rapid.IntRange(0, 1500).Draw(t, "start"), 10, 0, 0, 0, time.UTC)
		from, until := start.AddDate(0, 0, rapid.IntRange(-5, 1500).Draw(t, "from")), start.AddDate(9, 0, 0)

		next, err := Schedule{Repeat: o.RRuleString(), Until: until.Format(time.DateOnly)}.clocks(start, from)
		if err != nil {
			t.Fatal(err)
		}
		var got []time.Time
		for at, more := next(); more; at, more = next() {
			if !at.Before(from) {
				got = append(got, at)
			}
		}
		// The calendar repeats after 400 years, and near 9999 the library's search for a day that never comes is short.
		ahead := 7600
		if len(o.Byeaster) > 0 { // Easter's cycle is longer
			ahead = 0
		}
		o.Dtstart, o.Until = start.AddDate(ahead, 0, 0), until.AddDate(ahead, 0, 0)
		library, err := rrule.NewRRule(o)
		if err != nil {
			t.Fatal(err)
		}
		want := library.Between(from.AddDate(ahead, 0, 0), o.Until, true)
		if !slices.EqualFunc(got, want, func(a, b time.Time) bool { return a.AddDate(ahead, 0, 0).Equal(b) }) {
			t.Fatalf("%s from %v: %v, want %v", o.RRuleString(), start, got, want)
		}
		compared += len(want)
	})
	if compared == 0 {
		t.Error("no rule gave a day")
	}
}

func TestLimitsOfRules(t *testing.T) {
	for rule, want := range map[string]string{
		"FREQ=DAILY;BYSETPOS=2,3,4":                              "within the 10 years",
		"FREQ=DAILY;BYSETPOS=" + strings.Repeat("1,", 300) + "1": "the limit is 500",
		"FREQ=DAILY;COUNT=10001":                                 "the limit is 10000",
		"FREQ=MONTHLY;BYDAY=1MO,53MO":                            "five times at most",
		"FREQ=YEARLY;BYEASTER=9999":                              "write -80 to 250",
	} {
		_, err := Schedule{Start: "2026-03-02 10:00", Length: time.Hour, Repeat: rule}.Read()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %q", rule, err, want)
		}
	}
}

// Whatever a customer types, reading it and all that a node does with it afterwards is little work.
func FuzzSchedule(f *testing.F) {
	f.Add("2027-03-15 10:00", "Europe/Berlin", "weekly", "2099-12-31", "2027-03-22")
	f.Add("2027-03-15 10:00", "Africa/Casablanca", "daily", "9999-12-31", "9999-12-30")
	f.Add("1970-01-01 00:00", "", "FREQ=YEARLY;BYDAY=MO,TU,WE,TH,FR,SA,SU;BYSETPOS=1;COUNT=10000", "", "")
	f.Add("2026-03-01 10:00", "", "FREQ=DAILY;BYSETPOS=2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20", "", "")
	f.Add("2026-03-02 10:00", "", "FREQ=WEEKLY;INTERVAL=9223372036854775807", "", "")
	f.Add("9999-12-31 23:00", "America/Santiago", "FREQ=YEARLY;BYWEEKNO=52,-1;BYDAY=FR", "", "")
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, start, zone, repeat, until, except string) {
		if len(start)+len(zone)+len(repeat)+len(until)+len(except) > 4000 {
			return
		}
		bounded.Check(t, bounded.Work{Bytes: 4 << 20, Time: 5 * time.Second}, func() {
			s, err := Schedule{Start: start, Zone: zone, Length: time.Hour, Repeat: repeat, Until: until, Except: strings.Fields(except)}.Read()
			if err != nil {
				return
			}
			s.Open(now)
			if next := s.After(now, 6); !slices.IsSortedFunc(next, func(a, b Occurrence) int { return a.Start.Compare(b.Start) }) {
				t.Errorf("the conferences are out of order: %v", next)
			}
			if changes, err := s.Changes(); !s.IsZero() && (err != nil || len(changes) > 400) {
				t.Errorf("%d changes of the clock, %v", len(changes), err)
			}
		})
	})
}
