package holidayfile

import (
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/conclave-voice/conclave/internal/week"
)

const horizonYears = 2

// Reason says why an event is not used. Its values appear in the API.
type Reason string

const (
	Past       Reason = "past"
	Distant    Reason = "distant"
	Cancelled  Reason = "cancelled"
	Observance Reason = "observance"
	Recurrence Reason = "recurrence"
	TimeZone   Reason = "time-zone"
	Unreadable Reason = "unreadable"
	Duplicate  Reason = "duplicate"
	OverLimit  Reason = "limit"
)

// Result is what a file gives.
type Result struct {
	Holidays []week.Holiday      // the next one first
	Skipped  map[Reason][]string // the names of events
}

// observances begin the descriptions of the days in Google's holiday calendars that are not days off, such as Valentine's Day.
var observances = []string{"Observance", "Gedenktag", "Celebración"}

// Read returns the holidays that a list lacks, as far as they fit within its limit. now is in the office's time zone.
func Read(file []byte, now time.Time, list []week.Holiday, limit int) (Result, error) {
	calendar, err := parse(file)
	if err != nil {
		return Result{}, err
	}
	r := newReader(calendar, now)
	result, seen := Result{Skipped: map[Reason][]string{}}, map[week.Holiday]bool{}
	for _, h := range list {
		seen[h.Unnamed()] = true
	}
	for _, e := range calendar.Events() {
		holidays, reason := r.holidays(e)
		if reason != "" {
			result.Skipped[reason] = append(result.Skipped[reason], nameOf(e))
		}
		for _, h := range holidays {
			if seen[h.Unnamed()] {
				result.Skipped[Duplicate] = append(result.Skipped[Duplicate], h.Name())
			} else {
				seen[h.Unnamed()], result.Holidays = true, append(result.Holidays, h)
			}
		}
	}
	week.SortHolidays(result.Holidays, now)
	limit = min(max(limit-len(list), 0), len(result.Holidays))
	for _, h := range result.Holidays[limit:] {
		result.Skipped[OverLimit] = append(result.Skipped[OverLimit], h.Name())
	}
	result.Holidays = result.Holidays[:limit]
	return result, nil
}

// reader has what the events of a file share. Its times, and those of a period, are the office's clock written as UTC.
type reader struct {
	office         *time.Location
	today, horizon time.Time
	zones          map[string]*time.Location     // by TZID; nil if unknown
	replaced       map[string]map[time.Time]bool // by UID, the dates of a series that have events of their own
}

func newReader(calendar *ics.Calendar, now time.Time) reader {
	today := wallClock(now).Truncate(day)
	r := reader{
		office: now.Location(), today: today, horizon: today.AddDate(horizonYears, 0, 0), zones: officeZones(calendar, now),
		replaced: map[string]map[time.Time]bool{},
	}
	for _, e := range calendar.Events() {
		if id := e.GetProperty(ics.ComponentPropertyRecurrenceId); id != nil {
			if r.replaced[e.Id()] == nil {
				r.replaced[e.Id()] = map[time.Time]bool{}
			}
			r.addDates(r.replaced[e.Id()], e, id)
		}
	}
	return r
}

// holidays returns either holidays or a reason.
func (r reader) holidays(e *ics.VEvent) (holidays []week.Holiday, _ Reason) {
	kind, _, _ := strings.Cut(value(e, ics.ComponentPropertyDescription), "\n")
	p, reason := r.period(e)
	switch {
	case strings.EqualFold(value(e, ics.ComponentPropertyStatus), "CANCELLED"):
		return nil, Cancelled
	case slices.Contains(observances, kind):
		return nil, Observance
	case reason != "":
		return nil, reason
	}
	entries, reason := r.entries(e, p)
	for _, entry := range entries {
		h, err := week.ParseHoliday(entry + " (" + nameOf(e) + ")")
		if err != nil {
			return nil, Unreadable
		}
		holidays = append(holidays, h)
	}
	return holidays, reason
}

// entries are in the syntax of week.ParseHoliday.
func (r reader) entries(e *ics.VEvent, p period) ([]string, Reason) {
	switch {
	case !p.start.Before(r.horizon):
		return nil, Distant
	case e.HasProperty(ics.ComponentPropertyRdate):
		return nil, Recurrence
	case e.HasProperty(ics.ComponentPropertyRrule):
		return r.repeated(e, p)
	case !p.end.After(r.today):
		return nil, Past
	}
	return p.entries(time.DateOnly), ""
}

func nameOf(e *ics.VEvent) string { return week.HolidayName(value(e, ics.ComponentPropertySummary)) }

func value(of interface {
	GetProperty(ics.ComponentProperty) *ics.IANAProperty
}, name ics.ComponentProperty) string {
	if p := of.GetProperty(name); p != nil {
		return strings.TrimSpace(p.Value)
	}
	return ""
}
