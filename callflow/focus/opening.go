package focus

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// searchTime is how long a conference is looked for while a node does not answer. That node may be its focus, and fail over meanwhile.
	searchTime = 4 * time.Second
	// searchPause precedes each query. It bounds their rate for a room, however many guests wait for it.
	searchPause = 200 * time.Millisecond
	// searchTimeout bounds one query.
	searchTimeout = time.Second
)

// KeepsTimetables is conference.Host.KeepsTimetables.
func (s *Service) KeepsTimetables() bool { return s.config.Host.KeepsTimetables() }

// Opening reports whether a new caller may join a room now: during an occurrence, while a conference runs outside one, or as a moderator
// shortly before one. In the last two cases it returns the timetable for conference.Admission. It may ask all nodes.
func (s *Service) Opening(room *store.Room, role store.Role) (_ roster.Timetable, open bool) {
	now := s.node.Clock.Now()
	if _, open := room.Schedule.Open(now); open {
		return roster.Timetable{}, true
	}
	if role == store.RoleModerator && s.KeepsTimetables() {
		if t, open := roster.EarlyTimetable(roster.SettingsOf(conference.Spec{Room: *room}), now); open {
			return t, true
		}
	}
	t := s.runningTimetable(room)
	return t, t.End != 0
}

// RunsLate reports whether a room's conference is still running although its occurrence was to end by a given time. It asks all nodes.
func (s *Service) RunsLate(room *store.Room, by time.Time) bool {
	t := s.runningTimetable(room)
	return t.End != 0 && t.End <= by.UnixMilli()
}

// runningTimetable returns the timetable of the room's conference, or zero if none runs or is extended.
func (s *Service) runningTimetable(room *store.Room) roster.Timetable {
	if t := s.config.Host.Extension(room); t.End != 0 {
		return t
	}
	return s.findTimetable(room.ID)
}

// findTimetable looks for the room's conference at all nodes. Simultaneous callers share one query.
func (s *Service) findTimetable(room store.RoomID) roster.Timetable {
	if t, _ := s.timetableAt(context.Background(), s.node.Place, room); t.End != 0 || s.config.Peers == nil {
		return t
	}
	shared, _, _ := s.timetables.Do(string(room), func() (any, error) {
		ctx, cancel := context.WithTimeout(context.Background(), searchTime)
		defer cancel()
		for pacing.Sleep(ctx, s.node.Clock, searchPause) {
			if t, certain := s.searchTimetable(ctx, room); certain {
				return t, nil
			}
		}
		return roster.Timetable{}, nil
	})
	return shared.(roster.Timetable)
}

// searchTimetable asks all nodes once. It is certain if one has the conference, or all have answered.
func (s *Service) searchTimetable(ctx context.Context, room store.RoomID) (_ roster.Timetable, certain bool) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	query := func(ctx context.Context, node store.Place) (roster.Timetable, bool) {
		return s.timetableAt(ctx, node, room)
	}
	certain = true
	for t, answered := range fanout.ByArrival(ctx, s.Nodes(), query) {
		if t.End != 0 {
			return t, true
		}
		certain = certain && answered
	}
	return roster.Timetable{}, certain
}

func (s *Service) timetableAt(ctx context.Context, node store.Place, room store.RoomID) (_ roster.Timetable, answered bool) {
	found, answered := s.Query(ctx, node, conference.Query{Room: room, Timetable: true})
	for _, c := range found {
		if c.Timetable.RunsOver || c.Timetable.EndsAt().After(s.node.Clock.Now()) {
			return c.Timetable, true
		}
	}
	return roster.Timetable{}, answered
}
