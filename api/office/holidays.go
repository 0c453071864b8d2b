package office

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/holidayfile"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// maxSkippedNames bounds the events that are named for each reason.
const maxSkippedNames = 50

// calendarFiles reads holidays from files.
type calendarFiles struct {
	replica backend.Copy
	now     func() time.Time
}

func registerCalendarFiles(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/groups/{group}/calendar", ID: "read-calendar", Tag: "Office",
		Summary: "Find holidays for opening hours in a calendar file",
		Doc:     "The body is an iCalendar file (.ics). Nothing is stored: add the entries that you want to the group's hours.holidays.",
		Access:  auth.Manager, File: holidayfile.MaxBytes, Asks: true,
		Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusRequestTimeout}}, calendarFiles{s.Copy, s.Now}.read)
}

func (h calendarFiles) read(ctx context.Context, in *InGroup) (*rest.Reply[v1.CalendarHolidays], error) {
	rest.SkipAudit(ctx)
	g, err := in.find(ctx, h.replica)
	if err != nil {
		return nil, err
	}
	if g.Hours == nil {
		return nil, problem.New(http.StatusConflict, "%s has no holidays; name a group of the kind hours", g.Name)
	}
	now := g.Hours.Local(h.now())
	result, err := holidayfile.Read(rest.Uploaded(ctx), now, g.Hours.Holidays, store.MaxHolidays)
	if err != nil {
		return nil, fmt.Errorf("%w calendar: %w", store.ErrInvalid, err)
	}
	v := v1.CalendarHolidays{Holidays: holidayDates(result.Holidays, now), Skipped: []v1.SkippedEvents{}}
	for _, reason := range slices.Sorted(maps.Keys(result.Skipped)) {
		all := result.Skipped[reason]
		names := slices.Compact(slices.Sorted(slices.Values(all)))
		v.Skipped = append(v.Skipped, v1.SkippedEvents{Reason: string(reason), Count: len(all), Names: names[:min(len(names), maxSkippedNames)]})
	}
	return &rest.Reply[v1.CalendarHolidays]{Body: v}, nil
}

func holidayDates(holidays []week.Holiday, local time.Time) []v1.Holiday {
	holidays = slices.Clone(holidays)
	week.SortHolidays(holidays, local)
	views := []v1.Holiday{}
	for _, h := range holidays {
		first, last, comes := h.Next(local)
		views = append(views, v1.Holiday{
			Entry: h.String(), Name: h.Name(), First: first.Format(time.DateOnly), Last: last.Format(time.DateOnly), Times: h.Times(), Past: !comes,
		})
	}
	return views
}

// holidayWarnings takes an edit, which may be nil.
func holidayWarnings(b *v1.OpeningHoursEdit) (warnings []string) {
	if b == nil || b.Holidays == nil {
		return nil
	}
	for _, h := range week.AmbiguousYears(strings.Join(*b.Holidays, "\n")) {
		warnings = append(warnings,
			fmt.Sprintf("holidays: %v has no year of its own, so it returns every year; if it should not, add the year", h))
	}
	return warnings
}
