package schedule

import (
	"slices"
	"time"

	"github.com/teambition/rrule-go"

	"github.com/conclave-voice/conclave/internal/week"
)

// dayFilter selects the days that match the BY parts of a rule, other than BYSETPOS (RFC 5545, section 3.3.10).
type dayFilter struct{ rrule.ROption }

// newDayFilter lets the start name the day, if the rule names none.
func newDayFilter(rule rrule.ROption, start day) dayFilter {
	if len(rule.Byweekno)+len(rule.Byyearday)+len(rule.Bymonthday)+len(rule.Byweekday)+len(rule.Byeaster) > 0 {
		return dayFilter{rule}
	}
	_, month, dayOfMonth := start.midnight().Date()
	switch rule.Freq {
	case rrule.YEARLY, rrule.MONTHLY:
		rule.Bymonthday = []int{dayOfMonth}
		if rule.Freq == rrule.YEARLY && len(rule.Bymonth) == 0 {
			rule.Bymonth = []int{int(month)}
		}
	case rrule.WEEKLY:
		week := []rrule.Weekday{rrule.MO, rrule.TU, rrule.WE, rrule.TH, rrule.FR, rrule.SA, rrule.SU}
		rule.Byweekday = []rrule.Weekday{week[start.weekday()]}
	}
	return dayFilter{rule}
}

func (f *dayFilter) matches(d day) bool {
	if len(f.Byweekday) > 0 && !slices.ContainsFunc(f.Byweekday, func(w rrule.Weekday) bool { return f.isWeekday(d, w) }) {
		return false
	}
	if len(f.Bymonth) > 0 && !slices.Contains(f.Bymonth, int(d.midnight().Month())) {
		return false
	}
	if len(f.Bymonthday) > 0 && !d.inMonth().among(f.Bymonthday) || len(f.Byyearday) > 0 && !d.inYear().among(f.Byyearday) {
		return false
	}
	// A week belongs to the year of its fourth day.
	if len(f.Byweekno) > 0 && !(d.weekStart(f.Wkst) + 3).inYear().inWeeks().among(f.Byweekno) {
		return false
	}
	return len(f.Byeaster) == 0 || slices.Contains(f.Byeaster, int(d-easter(d.midnight().Year())))
}

// isWeekday reports whether the day matches a weekday such as MO or, in monthly and yearly rules, 2MO or -1MO.
func (f *dayFilter) isWeekday(d day, w rrule.Weekday) bool {
	switch {
	case w.Day() != d.weekday():
		return false
	case w.N() == 0 || f.Freq >= rrule.WEEKLY:
		return true
	case f.Freq == rrule.MONTHLY || len(f.Bymonth) > 0:
		return d.inMonth().inWeeks().is(w.N())
	}
	return d.inYear().inWeeks().is(w.N())
}

// place is a position, as the number of items before and after it.
type place struct{ before, after int }

// is reports whether the place is the nth; negative numbers count from the end.
func (p place) is(n int) bool { return n == p.before+1 || n == -p.after-1 }

func (p place) among(numbers []int) bool { return slices.ContainsFunc(numbers, p.is) }

// inWeeks is the place of a day among those of its weekday.
func (p place) inWeeks() place { return place{p.before / 7, p.after / 7} }

// day is a date, in days since 1970.
type day int

const secondsOfDay = 24 * 60 * 60

func dayOf(t time.Time) day { return day(t.Truncate(24*time.Hour).Unix() / secondsOfDay) }

func firstOf(year, month int) day {
	return day(time.Date(year, time.Month(month), 1, 0, 0, 0, 0, time.UTC).Unix() / secondsOfDay)
}

func (d day) midnight() time.Time { return time.Unix(int64(d)*secondsOfDay, 0).UTC() }

// weekday counts from Monday, as the library does. 1970 began on a Thursday.
func (d day) weekday() int { return (int(d)%7 + 7 + 3) % 7 }

func (d day) weekStart(first rrule.Weekday) day { return d - day((d.weekday()+7-first.Day())%7) }

func (d day) inMonth() place {
	year, month, dayOfMonth := d.midnight().Date()
	return place{dayOfMonth - 1, int(firstOf(year, int(month)+1)-d) - 1}
}

func (d day) inYear() place {
	year := d.midnight().Year()
	return place{int(d - firstOf(year, 1)), int(firstOf(year+1, 1)-d) - 1}
}

// easter is Easter Sunday by the Gregorian calendar. BYEASTER is the library's extension, which stored rules may have.
func easter(year int) day { return dayOf(week.Easter(year)) }
