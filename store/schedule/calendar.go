package schedule

import (
	"time"

	"github.com/teambition/rrule-go"
)

// What calendars want of a schedule (RFC 5545). Times of a clock are local to the time zone.

const localTime = "20060102T150405"

// Event are the values of an event's properties.
type Event struct {
	Start, End string   // as a clock shows it
	Rule       string   // RRULE; empty: it does not repeat
	Except     []string // EXDATE, as a clock shows it
}

// Event is that of all conferences.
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
