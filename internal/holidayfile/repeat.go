package holidayfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"
	"github.com/teambition/rrule-go"

	"github.com/conclave-voice/conclave/internal/week"
)

const (
	yearlyLayout = "Jan 2"
	// maxExceptions bounds the work for the excluded dates of one event.
	maxExceptions = 100
)

// repeated returns the entries of an event with a recurrence rule.
func (r reader) repeated(e *ics.VEvent, p period) (entries []string, _ Reason) {
	rule, err := rrule.StrToROptionInLocation(strings.TrimSuffix(value(e, ics.ComponentPropertyRrule), ";"), r.office)
	if err != nil {
		return nil, Recurrence
	}
	text, moves := yearlyDay(rule, p.start)
	yearly, err := week.ParseHoliday(text)
	excluded, bounded := r.excluded(e)
	length, sinceMidnight := p.end.Sub(p.start), p.start.Sub(p.start.Truncate(day))
	if err != nil || !bounded || length > 300*day {
		return nil, Recurrence
	}
	next, _, _ := yearly.Next(r.today)
	if rule.Count == 0 && rule.Until.IsZero() && len(excluded)+len(r.replaced[e.Id()]) == 0 && p.start.Before(next.Add(day)) {
		switch {
		case !moves:
			return p.entries(yearlyLayout), ""
		case sinceMidnight+length <= day:
			return []string{text + p.times()}, ""
		}
	}
	for date, _, _ := yearly.Next(r.today.AddDate(-1, 0, 0)); date.Before(r.horizon); date, _, _ = yearly.Next(date.Add(day)) {
		one := period{date.Add(sinceMidnight), date.Add(sinceMidnight + length)}
		over := rule.Count > 0 && date.Year()-p.start.Year() >= rule.Count ||
			!rule.Until.IsZero() && date.After(wallClock(rule.Until.In(r.office))) && date.After(rule.Until)
		if !over && !one.start.Before(p.start) && one.end.After(r.today) && !excluded[date] && !r.replaced[e.Id()][date] {
			entries = append(entries, one.entries(time.DateOnly)...)
		}
	}
	if len(entries) == 0 {
		return nil, Past
	}
	return entries, ""
}

// yearlyDay returns the day of a rule in the syntax of week.ParseHoliday, or "" unless that is one day in each year.
func yearlyDay(rule *rrule.ROption, start time.Time) (text string, moves bool) {
	only := func(list []int, n int) bool { return len(list) == 0 || slices.Equal(list, []int{n}) }
	yearly := rule.Freq == rrule.YEARLY && rule.Interval <= 1 || rule.Freq == rrule.MONTHLY && rule.Interval == 12
	switch {
	case !yearly, !only(rule.Bymonth, int(start.Month())), len(rule.Byyearday)+len(rule.Byweekno)+len(rule.Byeaster) > 0:
		return "", false
	case len(rule.Byweekday) == 0 && only(rule.Bymonthday, start.Day()):
		return start.Format(yearlyLayout), false
	case len(rule.Byweekday) != 1, len(rule.Bymonthday) > 0, rule.Freq == rrule.YEARLY && len(rule.Bymonth) == 0:
		return "", false
	}
	n := rule.Byweekday[0].N()
	if n == 0 && len(rule.Bysetpos) == 1 { // as Outlook writes it
		n = rule.Bysetpos[0]
	}
	nth := strconv.Itoa(n)
	if n == -1 {
		nth = "last"
	}
	return fmt.Sprintf("%s %v of %v", nth, time.Weekday((rule.Byweekday[0].Day()+1)%7), start.Month()), true
}

func (r reader) excluded(e *ics.VEvent) (dates map[time.Time]bool, bounded bool) {
	dates = map[time.Time]bool{}
	count := 0
	for _, p := range e.GetProperties(ics.ComponentPropertyExdate) {
		if count += 1 + strings.Count(p.Value, ","); count > maxExceptions {
			return nil, false
		}
		r.addDates(dates, e, p)
	}
	return dates, true
}

// addDates adds those of a property that may still matter.
func (r reader) addDates(dates map[time.Time]bool, e *ics.VEvent, p *ics.IANAProperty) {
	for _, text := range strings.SplitN(p.Value, ",", maxExceptions) {
		if t, reason := r.time(e, p, text); reason != Unreadable && t.After(r.today.AddDate(0, -1, 0)) {
			dates[t.Truncate(day)] = true
		}
	}
}
