package schedule

import (
	"time"

	"github.com/teambition/rrule-go"
)

// iCalendar export (RFC 5545). Times are local to the schedule's zone.

const localTime = "20060102T150405"

// Event has the property values of a calendar event.
type Event struct {
	Start, End string   // local time
	Rule       string   // RRULE; empty: it does not repeat
	Except     []string // EXDATE, in local time
}

// Event returns the calendar event for the whole series.
func (s Schedule) Event() (Event, error) {
	zone, err := ZoneNamed(s.Zone)
	if err != nil {
		return Event{}, err
	}
	start, err := time.Parse(clockLayout, s.Start)
	if err != nil {
		return Event{}, err
	}
	e := Event{Start: start.Format(localTime), End: clock(instant(start, zone).Add(s.Length), zone).Format(localTime), Rule: s.Repeat}
	if s.Until != "" {
		last, err := time.Parse(time.DateOnly, s.Until)
		if err != nil {
			return e, err
		}
		e.Rule += ";UNTIL=" + instant(last.Add(sinceMidnight(start)), zone).UTC().Format(rrule.DateTimeFormat)
	}
	for _, day := range s.Except {
		date, err := time.Parse(time.DateOnly, day)
		if err != nil {
			return e, err
		}
		e.Except = append(e.Except, date.Add(sinceMidnight(start)).Format(localTime))
	}
	return e, nil
}
