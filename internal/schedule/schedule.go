package schedule

import (
	"slices"
	"time"
)

// Schedule defines when a room's conferences take place. The zero value means at any time.
type Schedule struct {
	Start  string        `json:"start,omitempty"` // of the first, local to Zone: "2026-03-01T10:00"
	Zone   string        `json:"zone,omitempty"`  // an IANA name such as "Europe/Berlin"; empty: UTC
	Length time.Duration `json:"length,omitempty"`
	// Repeat is an RRULE without its name and its end, such as "FREQ=WEEKLY;BYDAY=MO"; empty: there is one
	// conference.
	Repeat string   `json:"repeat,omitempty"`
	Until  string   `json:"until,omitempty"`  // the last possible date; empty: no end
	Except []string `json:"except,omitempty"` // dates on which there is none: "2026-12-24"
	// Early is how long before the start callers may join, and Warning how long before the end they are warned; 0: no warning.
	Early   time.Duration `json:"early,omitempty"`
	Warning time.Duration `json:"warning,omitempty"`
}

// Occurrence is one conference of a schedule.
type Occurrence struct{ Start, End time.Time }

// maxJoined is how many conferences without a pause count as one.
const maxJoined = 1000

// IsZero reports whether callers may join at any time.
func (s Schedule) IsZero() bool { return s.Start == "" }

// Open reports whether callers may join, and when their conference ends; zero: never. Back-to-back conferences count as one.
func (s Schedule) Open(now time.Time) (end time.Time, open bool) {
	if s.IsZero() {
		return time.Time{}, true
	}
	next, err := s.occurrences(now)
	if err != nil {
		return time.Time{}, true // fail open: a newer release may have written it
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

// Next returns the first conference that begins after now, if any.
func (s Schedule) Next(now time.Time) (Occurrence, bool) {
	for _, o := range s.After(now, 1) {
		return o, true
	}
	return Occurrence{}, false
}

// After returns up to most conferences that begin after now.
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

// occurrences returns an iterator, which skips most of the occurrences that are over by now.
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
