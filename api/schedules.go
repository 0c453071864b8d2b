package api

import (
	"context"
	"errors"
	"math"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// shownOccurrences is the number of upcoming conferences in a room's view.
const shownOccurrences = 5

func scheduleView(s schedule.Schedule) *v1.RoomSchedule {
	if s.IsZero() {
		return nil
	}
	return &v1.RoomSchedule{Start: s.Start, Zone: s.Zone, LengthSeconds: int(s.Length / time.Second), Repeat: s.Repeat, Until: s.Until,
		Except: s.Except, EarlySeconds: int(s.Early / time.Second), WarningSeconds: int(s.Warning / time.Second), Next: []v1.Occurrence{}}
}

// addOccurrences adds the current and the upcoming conferences.
func addOccurrences(view *v1.RoomSchedule, s schedule.Schedule, now time.Time) {
	if view == nil {
		return
	}
	for _, o := range s.After(now.Add(-s.Length), shownOccurrences+1) {
		if o.End.After(now) && len(view.Next) < shownOccurrences {
			view.Next = append(view.Next, v1.Occurrence{Start: o.Start.UTC(), End: o.End.UTC()})
		}
	}
}

// Defaults of a new schedule.
const (
	defaultLength  = time.Hour
	defaultEarly   = 10 * time.Minute
	defaultWarning = 5 * time.Minute
)

func changeSchedule(s *schedule.Schedule, given *v1.RoomScheduleEdit, now time.Time) error {
	if given == nil {
		return nil
	}
	changed := *s
	if s.IsZero() {
		changed = schedule.Schedule{Length: defaultLength, Early: defaultEarly}
		if given.Start != nil && *given.Start != "" && given.Zone == nil {
			return problem.New(http.StatusUnprocessableEntity, "schedule: give the room's time zone, such as Europe/Berlin")
		}
	}
	set(&changed.Start, given.Start)
	set(&changed.Zone, given.Zone)
	setSeconds(&changed.Length, given.LengthSeconds)
	set(&changed.Repeat, given.Repeat)
	set(&changed.Until, given.Until)
	set(&changed.Except, given.Except)
	setSeconds(&changed.Early, given.EarlySeconds)
	setSeconds(&changed.Warning, given.WarningSeconds)
	if s.IsZero() && given.WarningSeconds == nil {
		changed.Warning = defaultWarning
		if changed.Length <= 2*defaultWarning {
			changed.Warning = 0
		}
	}
	read, err := changed.Read()
	if err != nil {
		return problem.New(http.StatusUnprocessableEntity, "schedule: %s", err)
	}
	if _, open := read.Open(now); !open && len(read.After(now, 1)) == 0 {
		return problem.New(http.StatusUnprocessableEntity, "schedule: all occurrences are in the past; change start or until")
	}
	*s = read
	return nil
}

// rescheduleTimeout bounds how long an edit waits for the running conference.
const rescheduleTimeout = 2 * time.Second

// reschedule applies new schedules to the rooms' running conferences. A conference at an unreachable node keeps its old end.
func (h conferenceControl) reschedule(ctx context.Context, rooms []store.Room) {
	schedules := map[store.RoomID]schedule.Schedule{}
	for _, r := range rooms {
		schedules[r.ID] = r.Schedule
	}
	q := conference.Query{Page: store.Page{Limit: math.MaxInt32}}
	if len(rooms) == 1 {
		q.Room = rooms[0].ID
	}
	var open []store.Conference
	err := h.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		open = nil
		for id := range schedules {
			list, err := d.ListConferences(ctx, store.Scope{}, id, false, store.Page{})
			if err != nil {
				return err
			}
			open = append(open, list...)
		}
		return nil
	})
	for _, c := range h.active.withUnrecorded(ctx, open, q, "") {
		if changed, found := schedules[c.RoomID]; found {
			ctx, cancel := context.WithTimeout(ctx, rescheduleTimeout)
			err = errors.Join(err, h.command(ctx, c.Focus, conference.Command{Verb: conference.Reschedule, Conference: c.ID, Schedule: changed}))
			cancel()
		}
	}
	if err != nil {
		h.logger.Warn("rescheduling an active conference failed; it keeps its old end time", "room", q.Room, "error", err)
	}
}
