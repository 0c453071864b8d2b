package schedule

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Limits of a schedule.
const (
	maxLength  = 7 * 24 * time.Hour
	maxEarly   = 24 * time.Hour
	maxExcepts = 366
	firstYear  = 1970
	// checkedYears is how far after the start an exception may be.
	checkedYears = 100
)

// Read converts a schedule's typed fields to their stored form.
func (s Schedule) Read() (Schedule, error) {
	if s.Start == "" {
		return Schedule{}, nil
	}
	zone, err := ZoneNamed(s.Zone)
	if err != nil {
		return s, refusal.Mark(fmt.Errorf("time zone %q: write its name, such as Europe/Berlin or America/New_York", s.Zone),
			"schedule.zone", "time-zone")
	}
	s.Zone = zone.String()
	start, err := readTime(s.Start, zone)
	if err != nil {
		return s, refusal.Mark(fmt.Errorf("start: %w", err), "schedule.start", "date-time")
	}
	if start.Year() < firstYear {
		return s, refusal.Mark(fmt.Errorf("start: the year is %d; write a date from %d on", start.Year(), firstYear),
			"schedule.start", "past")
	}
	s.Start = start.Format(clockLayout)
	rule, last, err := readRule(s.Repeat, start, zone)
	if err != nil {
		return s, refusal.At(fmt.Errorf("repeat: %w", err), "schedule.repeat")
	}
	s.Repeat = rule
	if s.Until != "" {
		if last, err = readDay(s.Until); err != nil {
			return s, refusal.Mark(fmt.Errorf("until: %w", err), "schedule.until", "date")
		}
	}
	s.Until = ""
	if !last.IsZero() {
		s.Until = last.Format(time.DateOnly)
	}
	var excepted []string
	for _, text := range s.Except {
		day, err := readDay(text)
		if err != nil {
			return s, refusal.Mark(fmt.Errorf("except: %w", err), "schedule.except", "date")
		}
		excepted = append(excepted, day.Format(time.DateOnly))
	}
	slices.Sort(excepted)
	s.Except = slices.Compact(excepted)
	return s, s.Validate()
}

func readDay(text string) (time.Time, error) {
	day, rest, err := readDate(text)
	if err == nil && rest != "" {
		err = fmt.Errorf("%q: write a date alone, like %s", text, day.Format(time.DateOnly))
	}
	return day, err
}

// Validate checks a schedule in its stored form.
func (s Schedule) Validate() error {
	if s.IsZero() {
		return nil
	}
	switch {
	case s.Length < time.Minute || s.Length > maxLength:
		return refusal.Mark(fmt.Errorf("length %v: a conference lasts a minute to 7 days", s.Length),
			"schedule.lengthSeconds", "schedule-length")
	case s.Early < 0 || s.Early > maxEarly:
		return fmt.Errorf("early %v: callers may join at most 24 hours before the start", s.Early)
	case s.Warning < 0 || s.Warning >= s.Length:
		return refusal.Mark(fmt.Errorf("warning %v: it must fall within the conference, which lasts %v", s.Warning, s.Length),
			"schedule.warningSeconds", "schedule-warning")
	case len(s.Except) > maxExcepts:
		return fmt.Errorf("except: %d dates; write %d at most", len(s.Except), maxExcepts)
	case s.Repeat == "" && (s.Until != "" || len(s.Except) > 0):
		return refusal.Mark(errors.New("until and except are for conferences that repeat"), "schedule.repeat", "schedule-once")
	}
	return s.validateDays()
}

// validateDays checks the days of the conferences.
func (s Schedule) validateDays() error {
	start, err := time.Parse(clockLayout, s.Start)
	if err != nil {
		return fmt.Errorf("start: %w", err)
	}
	next, err := s.clocks(start, start)
	if err != nil {
		return err
	}
	missing := slices.Compact(slices.Sorted(slices.Values(s.Except)))
	var before time.Time
	for i := 0; ; i++ {
		at, more := next()
		switch {
		case i == 0 && !more:
			return refusal.Mark(
				fmt.Errorf("the rule yields no conference from %s on, within the %d years that are searched", s.Start, searchYears),
				"schedule.until", "schedule-empty")
		case i == 0 && !at.Equal(start):
			return refusal.Mark(
				fmt.Errorf("the start is a %s, %s, but by its rule the first conference is on %s, %s: change one of them", start.Weekday(), start.Format(time.DateOnly), at.Weekday(), at.Format(time.DateOnly)),
				"schedule.start", "schedule-start")
		case more && i > 0 && at.Sub(before) < s.Length:
			return refusal.Mark(fmt.Errorf("length %v: the next conference begins after %v", s.Length, at.Sub(before)),
				"schedule.lengthSeconds", "schedule-overlap")
		}
		if more && len(missing) > 0 && at.Format(time.DateOnly) == missing[0] {
			missing = missing[1:]
		}
		switch before = at; {
		case len(missing) == 0:
			if !more || at.Sub(start) > 366*24*time.Hour {
				return nil
			}
		case !more || at.Format(time.DateOnly) > missing[0]:
			return refusal.Mark(fmt.Errorf("except %s: there is no conference on that day", missing[0]),
				"schedule.except", "schedule-except", "date", missing[0])
		case at.Year() > start.Year()+checkedYears:
			return fmt.Errorf("except %s: the limit is %d years after the start", missing[0], checkedYears)
		}
	}
}
