package store

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/week"
)

// OpeningHours are the settings of a GroupHours. Their JSON is the stored format.
type OpeningHours struct {
	Zone string
	// Times are by the clock on the wall. Without any, the office is open at all times.
	Times    []week.Span    `json:",omitempty"`
	Holidays []week.Holiday `json:",omitempty"`
	// Open, Closed and Holiday are dialled in those periods. Each may be empty.
	Open, Closed, Holiday string `json:",omitempty"`
}

// OpeningPeriod selects the destination of opening hours. Its values appear in the API.
type OpeningPeriod string

const (
	PeriodOpen    OpeningPeriod = "open"
	PeriodClosed  OpeningPeriod = "closed"
	PeriodHoliday OpeningPeriod = "holiday"
)

// Limits of opening hours.
const (
	MaxOpeningTimes = 50
	MaxHolidays     = 100
)

// Local returns a time on the office's clock.
func (h OpeningHours) Local(t time.Time) time.Time {
	zone, _ := week.Zone(h.Zone) // it has been validated
	return t.In(cmp.Or(zone, time.UTC))
}

// At returns the period at a time. night is the state of the night key.
func (h OpeningHours) At(t time.Time, night bool) OpeningPeriod {
	local := h.Local(t)
	open := len(h.Times) == 0 || slices.ContainsFunc(h.Times, func(s week.Span) bool {
		holds, _ := s.At(local.Weekday(), local.Hour()*60+local.Minute())
		return holds
	})
	switch {
	case slices.ContainsFunc(h.Holidays, func(d week.Holiday) bool { return d.Has(local) }):
		return PeriodHoliday
	case open && !night:
		return PeriodOpen
	}
	return PeriodClosed
}

// During returns the destinations of a period, of which the first that can be called takes the call.
func (h OpeningHours) During(p OpeningPeriod) []string {
	own := map[OpeningPeriod]string{PeriodOpen: h.Open, PeriodHoliday: h.Holiday}[p]
	return slices.DeleteFunc([]string{own, h.Closed}, func(to string) bool { return to == "" })
}

func (h OpeningHours) validate() error {
	_, err := week.Zone(h.Zone)
	switch {
	case err != nil || h.Zone != "UTC" && !strings.Contains(h.Zone, "/"): // EST knows no daylight saving
		return refusal.Mark(invalid("time zone", h.Zone, "write the office's region and city, such as Europe/Berlin or America/New_York"),
			"hours.zone", "time-zone")
	case len(h.Times) > MaxOpeningTimes:
		return invalid("number of opening times", len(h.Times), fmt.Sprintf("keep at most %d", MaxOpeningTimes))
	case len(h.Holidays) > MaxHolidays:
		return invalid("number of holidays", len(h.Holidays), fmt.Sprintf("keep at most %d", MaxHolidays))
	}
	return nil
}
