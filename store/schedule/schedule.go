package schedule

import (
	"slices"
	"time"
)

// Schedule is when the conferences of a room take place. The zero value: whenever somebody calls.
type Schedule struct {
	Start  string        `json:"start,omitempty"` // of the first, as the clock of Zone shows it: "2026-03-01T10:00"
	Zone   string        `json:"zone,omitempty"`  // an IANA name such as "Europe/Berlin"; empty: UTC
	Length time.Duration `json:"length,omitempty"`
	// Repeat is an RRULE without its name and its end, such as "FREQ=WEEKLY;BYDAY=MO"; empty: there is one
	// conference.
	Repeat string   `json:"repeat,omitempty"`
	Until  string   `json:"until,omitempty"`  // the last date on which there may be one; empty: it goes on
	Except []string `json:"except,omitempty"` // dates on which there is none: "2026-12-24"
	// Early is how long before the start callers may come in, and Warning how long before the end they are
	// told of it; 0: they are not.
	Early   time.Duration `json:"early,omitempty"`
	Warning time.Duration `json:"warning,omitempty"`
}

// Occurrence is one conference of a schedule.
type Occurrence struct{ Start, End time.Time }

// maxJoined is how many conferences without a pause count as one.
const maxJoined = 1000

// IsZero says whether callers may come in at any time.
func (s Schedule) IsZero() bool { return s.Start == "" }

// Open says whether callers may come in, and when their conference ends; zero: never. Conferences between
// which nobody has to leave are one.
func (s Schedule) Open(now time.Time) (end time.Time, open bool) {
	if s.IsZero() {
		return time.Time{}, true
	}
	next, err := s.occurrences(now)
	if err != nil {
		return time.Time{}, true // a newer program may know it: rather too many callers than none
	}
	reach := now
	for range maxJoined {
		o, more := next()
		if !more || o.Start.Add(-s.Early).After(reach) {
			break
		}
		if o.End.After(now) {
			end, reach = o.End, o.End
		}
	}
	return end, !end.IsZero()
}

// Next is the first conference that begins after now; false: there is none.
func (s Schedule) Next(now time.Time) (Occurrence, bool) {
	for _, o := range s.After(now, 1) {
		return o, true
	}
	return Occurrence{}, false
}

// After lists the conferences that begin after now, most at most.
func (s Schedule) After(now time.Time, most int) []Occurrence {
	next, err := s.occurrences(now)
	if err != nil {
		return nil
	}
	var list []Occurrence
	for len(list) < most {
		o, more := next()
		if !more {
			break
		}
		if o.Start.After(now) {
			list = append(list, o)
		}
	}
	return list
}

// occurrences returns one after the other, until more is false. Most of those that are over by now are left out.
func (s Schedule) occurrences(now time.Time) (next func() (o Occurrence, more bool), err error) {
	zone, err := ZoneNamed(s.Zone)
	if err != nil {
		return nil, err
	}
	start, err := time.Parse(clockLayout, s.Start)
	if err != nil {
		return nil, err
	}
	const offset = 24 * time.Hour // no zone is that far from UTC
	recent := now.Add(-s.Length - offset)
	shown, err := s.clocks(start, recent)
	if err != nil {
		return nil, err
	}
	return func() (Occurrence, bool) {
		for {
			at, more := shown()
			if !more {
				return Occurrence{}, false
			}
			if at.Before(recent) || slices.Contains(s.Except, at.Format(time.DateOnly)) {
				continue
			}
			begins := instant(at, zone)
			return Occurrence{Start: begins, End: begins.Add(s.Length)}, true
		}
	}, nil
}
