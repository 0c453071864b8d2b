package schedule

import (
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/internal/week"
)

// clockLayout is the format of local times, which are represented as if in UTC.
const clockLayout = "2006-01-02T15:04"

// instant converts a local time to an instant. A time skipped by DST uses the offset before the change, and a repeated one means its first
// occurrence (RFC 5545, section 3.3.5).
func instant(shown time.Time, zone *time.Location) time.Time {
	const beyond = 24 * time.Hour // spans the relevant transition, and no other
	_, before := shown.Add(-beyond).In(zone).Zone()
	_, after := shown.Add(beyond).In(zone).Zone()
	for _, offset := range []int{before, after} {
		at := shown.Add(-time.Duration(offset) * time.Second)
		if _, then := at.In(zone).Zone(); then == offset {
			return at
		}
	}
	return shown.Add(-time.Duration(before) * time.Second)
}

// clock converts an instant to local time.
func clock(at time.Time, zone *time.Location) time.Time {
	at = at.In(zone)
	return time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), at.Second(), 0, time.UTC)
}

// ZoneNamed finds a time zone by its IANA name, in any letter case; "" is UTC. Its String is the
// name as it is written.
func ZoneNamed(name string) (*time.Location, error) {
	name = strings.TrimSpace(name)
	zone, err := week.Zone(name)
	for _, spelling := range []string{titled(name), strings.ToUpper(name)} {
		if err == nil {
			break
		}
		if other, failed := week.Zone(spelling); failed == nil {
			return other, nil
		}
	}
	return zone, err
}

// titled is "America/New_York" for "america/new york".
func titled(name string) string {
	before := '/'
	return strings.Map(func(r rune) rune {
		if r == ' ' {
			r = '_'
		}
		was := before
		before = r
		if unicode.IsLetter(was) {
			return unicode.ToLower(r)
		}
		return unicode.ToUpper(r)
	}, name)
}
