package schedule

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/teambition/rrule-go"
)

const (
	// searchYears is how far ahead the next conference is looked for. A rule for 29 February pauses for 8 years at most.
	searchYears = 10
	lastYear    = 9999
	// maxInterval is beyond lastYear at any frequency, and keeps the arithmetic from overflowing.
	maxInterval = 4_000_000
)

// clocks returns the local start times of the conferences, one after the other. Most of those before from are left out.
func (s Schedule) clocks(start, from time.Time) (func() (time.Time, bool), error) {
	if s.Repeat == "" {
		more := true
		return func() (time.Time, bool) { defer func() { more = false }(); return start, more }, nil
	}
	rule, err := rrule.StrToROption(s.Repeat)
	if err == nil {
		err = checkRanges(rule)
	}
	if err != nil {
		return nil, fmt.Errorf("parse the recurrence rule: %w", err)
	}
	last := firstOf(lastYear+1, 1) - 1
	if s.Until != "" {
		until, err := time.Parse(time.DateOnly, s.Until)
		if err != nil {
			return nil, fmt.Errorf("parse the end of the recurrence: %w", err)
		}
		last = dayOf(until)
	}
	days := newSeries(*rule, dayOf(start), dayOf(from), last)
	return func() (time.Time, bool) {
		d, more := days.next()
		return d.midnight().Add(sinceMidnight(start)), more
	}, nil
}

// checkRanges refuses numbers that name no day.
func checkRanges(rule *rrule.ROption) error {
	inMonth := rule.Freq == rrule.MONTHLY || rule.Freq == rrule.YEARLY && len(rule.Bymonth) > 0
	if inMonth && slices.ContainsFunc(rule.Byweekday, func(w rrule.Weekday) bool { return w.N() > 5 || w.N() < -5 }) {
		return errors.New("BYDAY: a month has each weekday five times at most")
	}
	if slices.ContainsFunc(rule.Byeaster, func(days int) bool { return days < -80 || days > 250 }) {
		return errors.New("BYEASTER: write -80 to 250, which are in the year of that Easter")
	}
	_, err := rrule.NewRRule(*rule)
	return err
}

// series walks over the periods of a rule: its days, weeks, months or years. The library's own walk cannot be bounded:
// it always begins at the start, and searches until the year 9999.
type series struct {
	rule        rrule.ROption
	start, last day
	searchFrom  day   // the search ends searchYears after it
	period      int   // the next one to look at, counted from that of the start
	found       []day // of the last period
	returned    int
	filter      dayFilter
	buffer      []day
}

func newSeries(rule rrule.ROption, start, from, last day) *series {
	rule.Interval = min(max(rule.Interval, 1), maxInterval)
	s := &series{rule: rule, start: start, last: last, searchFrom: max(start, from), filter: newDayFilter(rule, start)}
	if rule.Count <= 0 && from > start { // with a count, earlier conferences have to be counted
		longest := map[rrule.Frequency]int{rrule.YEARLY: 366, rrule.MONTHLY: 31, rrule.WEEKLY: 7, rrule.DAILY: 1}[rule.Freq]
		s.period = int(from-start) / max(longest, 1) / rule.Interval
	}
	return s
}

func (s *series) next() (day, bool) {
	for len(s.found) == 0 {
		first, end := s.bounds(s.period)
		if first > min(s.last, s.searchFrom+searchYears*366) {
			return 0, false
		}
		s.period++
		s.found = s.daysIn(first, end)
	}
	d := s.found[0]
	if d > s.last || s.rule.Count > 0 && s.returned == s.rule.Count {
		return 0, false
	}
	s.found, s.returned, s.searchFrom = s.found[1:], s.returned+1, max(s.searchFrom, d)
	return d, true
}

// bounds returns the first day of a period, and the day after its last.
func (s *series) bounds(period int) (first, end day) {
	n := period * s.rule.Interval
	start := s.start.midnight()
	switch s.rule.Freq {
	case rrule.YEARLY:
		return firstOf(start.Year()+n, 1), firstOf(start.Year()+n+1, 1)
	case rrule.MONTHLY:
		return firstOf(start.Year(), int(start.Month())+n), firstOf(start.Year(), int(start.Month())+n+1)
	case rrule.WEEKLY:
		first = s.start.weekStart(s.rule.Wkst) + day(7*n)
		return max(first, s.start), first + 7
	}
	return s.start + day(n), s.start + day(n) + 1
}

// daysIn returns the conferences of one period.
func (s *series) daysIn(first, end day) []day {
	matching := s.buffer[:0]
	for d := first; d < end; d++ {
		if s.filter.matches(d) {
			matching = append(matching, d)
		}
	}
	s.buffer = matching
	chosen, positions := matching[:0], s.rule.Bysetpos
	for i, d := range matching {
		if d >= s.start && (len(positions) == 0 || place{i, len(matching) - 1 - i}.among(positions)) {
			chosen = append(chosen, d)
		}
	}
	return chosen
}
