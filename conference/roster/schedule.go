package roster

import (
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// A room with a schedule releases its callers at the end of each conference, after a warning.

// aheadTime is the tolerated clock lead of the node that admitted the first caller.
const aheadTime = time.Minute

// closing returns when the schedule ends a conference that is running at now, or zero for never.
func closing(s schedule.Schedule, now time.Time) time.Time {
	for _, at := range []time.Time{now, now.Add(aheadTime)} {
		if end, open := s.Open(at); open {
			return end
		}
	}
	return now
}

// Reschedule applies a room's new schedule to the conference's end. A conference that is outside the new schedule keeps its end.
func (r *Roster) Reschedule(now time.Time, to schedule.Schedule, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if end, open := to.Open(now); open && !end.Equal(r.closesAt) {
			s.emit(Event{Kind: Rescheduled, Schedule: &to})
		}
		return nil
	})
}

// keepTime ends the conference on schedule, after a warning.
func (s *step) keepTime() {
	r := s.r
	switch warning := r.settings.Schedule.Warning; {
	case r.ended || r.closesAt.IsZero():
	case !s.now.Before(r.closesAt):
		s.end(store.CauseClosed)
	case warning > 0 && !r.warned && r.closesAt.Sub(s.now) <= warning:
		s.emit(Event{Kind: ClosingSoon, Until: r.closesAt})
	}
}
