package focus

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// timetableTimeout is how long a caller of a closed room waits for nodes that do not answer.
const timetableTimeout = 1500 * time.Millisecond

// KeepsTimetables is conference.Host.KeepsTimetables.
func (s *Service) KeepsTimetables() bool { return s.config.Host.KeepsTimetables() }

// Opening reports whether a new caller may join a room now: during an occurrence, while a conference runs outside one, or as a moderator
// shortly before one. In the last two cases it asks all nodes, and returns the timetable for conference.Admission.
func (s *Service) Opening(room *store.Room, role store.Role) (_ roster.Timetable, open bool) {
	now := s.node.Clock.Now()
	if _, open := room.Schedule.Open(now); open {
		return roster.Timetable{}, true
	}
	if t := s.runningTimetable(room.ID); t != (roster.Timetable{}) {
		return t, true
	}
	if role == store.RoleModerator && s.KeepsTimetables() {
		return roster.EarlyTimetable(room.Schedule, room.RunOver, now)
	}
	return roster.Timetable{}, false
}

// RunsLate reports whether a room's conference is still running although its occurrence was to end by a given time. It asks all nodes.
func (s *Service) RunsLate(room store.RoomID, by time.Time) bool {
	t := s.runningTimetable(room)
	return t.End != 0 && t.End <= by.UnixMilli()
}

// runningTimetable returns the timetable of the room's conference, or zero if none runs. Simultaneous callers share one query.
func (s *Service) runningTimetable(room store.RoomID) roster.Timetable {
	shared, _, _ := s.timetables.Do(string(room), func() (any, error) {
		ctx, cancel := context.WithTimeout(context.Background(), timetableTimeout)
		defer cancel()
		found, _ := fanout.First(ctx, s.Nodes(), func(ctx context.Context, node store.Place) (roster.Timetable, bool) {
			for _, c := range s.Running(ctx, node, conference.Query{Room: room, Timetable: true}) {
				if c.Timetable.RunsOver || c.Timetable.EndsAt().After(s.node.Clock.Now()) {
					return c.Timetable, true
				}
			}
			return roster.Timetable{}, false
		})
		return found, nil
	})
	return shared.(roster.Timetable)
}
