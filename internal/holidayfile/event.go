package holidayfile

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/conclave-voice/conclave/internal/week"
)

const (
	day        = 24 * time.Hour
	dateLayout = "20060102"
	timeLayout = "20060102T150405"
)

// duration is that of RFC 5545, section 3.3.6, without its seconds.
var duration = regexp.MustCompile(`^\+?P(?:(\d{1,2})W)?(?:(\d{1,3})D)?(?:T(?:(\d{1,4})H)?(?:(\d{1,6})M)?(?:\d\d?S)?)?$`)

// period excludes its end, as an event does.
type period struct{ start, end time.Time }

func (r reader) period(e *ics.VEvent) (p period, reason Reason) {
	start, end := e.GetProperty(ics.ComponentPropertyDtStart), e.GetProperty(ics.ComponentPropertyDtEnd)
	if start == nil {
		return p, Unreadable
	}
	if p.start, reason = r.time(e, start, start.Value); reason != "" {
		return p, reason
	}
	p.end = p.start
	if end != nil {
		p.end, reason = r.time(e, end, end.Value)
	} else if parts := duration.FindStringSubmatch(value(e, ics.ComponentPropertyDuration)); parts != nil {
		for i, unit := range []time.Duration{7 * day, day, time.Hour, time.Minute} {
			n, _ := strconv.Atoi(parts[i+1]) // 0 if it is left out
			p.end = p.end.Add(time.Duration(n) * unit)
		}
	}
	if p.end.Equal(p.start) && !strings.Contains(start.Value, "T") {
		p.end = p.start.Add(day)
	}
	if reason == "" && !p.end.After(p.start) {
		reason = Unreadable
	}
	return p, reason
}

// time reads one value of a property. A whole day has the same date in every zone, also where Outlook writes it as midnight in one.
func (r reader) time(e *ics.VEvent, p *ics.IANAProperty, text string) (time.Time, Reason) {
	text, utc := strings.CutSuffix(strings.TrimSpace(text), "Z")
	layout, zone := timeLayout, r.office
	switch id := p.ICalParameters["TZID"]; {
	case len(text) == len(dateLayout):
		layout = dateLayout
	case utc:
		zone = time.UTC
	case len(id) > 0 && value(e, outlookAllDay) != "TRUE":
		zone = r.zone(id[0])
	}
	t, err := time.Parse(layout, text)
	switch {
	case err != nil:
		return t, Unreadable
	case zone == nil:
		return t, TimeZone
	case zone != r.office:
		t = time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), 0, 0, zone).In(r.office)
	}
	return wallClock(t), ""
}

func wallClock(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), 0, 0, time.UTC)
}

// maxZones bounds the searches in the time zone database.
const maxZones = 100

func (r reader) zone(id string) *time.Location {
	if _, known := r.zones[id]; !known && len(r.zones) < maxZones {
		zone, _ := week.Zone(id)
		r.zones[id] = cmp.Or(zone, ics.WindowsTimezoneToIANA(id))
	}
	return r.zones[id]
}

// officeZones finds the office's zone under the translated or custom names of Outlook, by its standard offset.
func officeZones(calendar *ics.Calendar, now time.Time) map[string]*time.Location {
	_, january := time.Date(now.Year(), time.January, 1, 0, 0, 0, 0, now.Location()).Zone()
	_, july := time.Date(now.Year(), time.July, 1, 0, 0, 0, 0, now.Location()).Zone()
	offset := now.In(time.FixedZone("", min(january, july))).Format("-0700")
	zones := map[string]*time.Location{}
	for _, zone := range calendar.Timezones() {
		id := value(zone, ics.ComponentPropertyTzid)
		for _, part := range zone.Components {
			if standard, is := part.(*ics.Standard); is && value(standard, "TZOFFSETTO") == offset && strings.Contains(id, " ") {
				zones[id] = now.Location()
			}
		}
	}
	return zones
}

// entries divides a period into a part of its first day, whole days, and a part of its last day.
func (p period) entries(layout string) (entries []string) {
	for at := p.start; at.Before(p.end); {
		midnight, lastMidnight := at.Truncate(day), p.end.Truncate(day)
		if at.Equal(midnight) && lastMidnight.After(at) {
			entries, at = append(entries, at.Format(layout)+" to "+lastMidnight.Add(-day).Format(layout)), lastMidnight
			continue
		}
		part := period{at, midnight.Add(min(day, p.end.Sub(midnight)))}
		entries, at = append(entries, at.Format(layout)+part.times()), part.end
	}
	return entries
}

// times is for a period within one day.
func (p period) times() string { return p.start.Format(" 15:04-") + p.end.Format("15:04") }
