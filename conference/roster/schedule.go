package roster

import (
	"errors"
	"reflect"
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// The errors of scheduled rooms.
var (
	ErrClosed   = errors.New("the room has no conference now; see its schedule")
	ErrNoEnd    = errors.New("the conference needs no extension: its room has no schedule, or lets it run over")
	ErrOverlong = errors.New("a conference can be extended to at most 24 hours after its scheduled end")
)

const (
	// aheadTime is the tolerated clock lead of the node that admitted the first caller.
	aheadTime = time.Minute
	// offerDelay lets the spoken warning finish before moderators are told how to extend the conference.
	offerDelay = 4 * time.Second
	// lobbyGrace is how long a conference runs over for the guests in its lobby, while the others may rejoin.
	lobbyGrace = time.Minute
	// wrapUpTime is left to a conference that is running over when its room stops allowing that.
	wrapUpTime = 5 * time.Minute
)

// timekeeping is the state of a conference's scheduled end.
type timekeeping struct {
	Timetable
	startedAt time.Time
	lostAt    time.Time // when a member was last lost or moved on; at first the start
	warnedAt  time.Time // of the current end; zero: not yet
	offered   bool      // an extension, since that warning
	outside   bool      // it has started outside the schedule, and ends unless a participant brings a timetable
	// rescheduled is the schedule if it has changed since the start. All states share it, so that they compare equal.
	rescheduled *schedule.Schedule
}

func (k *timekeeping) set(t Timetable) {
	if !t.EndsAt().Equal(k.EndsAt()) {
		k.warnedAt, k.offered = time.Time{}, false
	}
	k.Timetable, k.outside = t, false
}

// follow takes the end from the schedule, and reports whether an occurrence is open.
func (k *timekeeping) follow(s Settings, now time.Time) bool {
	for _, at := range []time.Time{now, now.Add(aheadTime)} {
		if t, open := timetableAt(s, at); open {
			k.set(t)
			return true
		}
	}
	return false
}

// applyTime is apply for the events about the scheduled end.
func (r *Roster) applyTime(e Event) {
	k := &r.time
	if e.Schedule != nil {
		r.settings.Schedule, k.rescheduled = *e.Schedule, e.Schedule
	}
	switch {
	case e.Timetable != nil:
		k.set(*e.Timetable)
	case e.Kind == Started:
		k.startedAt, k.lostAt = e.At, e.At
		k.outside = !k.follow(r.settings, e.At)
	case e.Kind == Rescheduled: // of a release without timetables
		k.follow(r.settings, e.At)
	case e.Kind == Left && Lost(e.Cause):
		k.lostAt = e.At
	case e.Kind == ClosingSoon:
		k.warnedAt = e.At
	case e.Kind == ExtensionOffered:
		k.offered = true
	}
}

// Timetable returns the conference's timetable.
func (r *Roster) Timetable() Timetable { return r.time.Timetable }

// Scheduled reports whether the room's schedule lets everybody in at a time.
func (r *Roster) Scheduled(at time.Time) bool {
	_, open := r.settings.Schedule.Open(at)
	return open
}

// ClosesAt returns when the timetable releases the participants, or zero for never. A conference in which everybody waits, for a moderator
// or in the lobby, does not run over.
func (r *Roster) ClosesAt() time.Time {
	switch {
	case r.time.outside:
		return r.time.startedAt
	case r.time.RunsOver && r.open && r.Present() > 0:
		return time.Time{}
	}
	return r.time.EndsAt()
}

// Extend makes the conference last at least until a time. If the next occurrence is open by then, it lasts until the end of that.
func (r *Roster) Extend(now, until time.Time, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		t := r.time.Timetable
		switch {
		case t.End == 0 || r.ClosesAt().IsZero():
			return ErrNoEnd
		case until.Sub(time.UnixMilli(t.End)) > MaxExtension:
			return ErrOverlong
		case until.Sub(t.EndsAt()) < time.Millisecond:
			return nil
		}
		next, _ := timetableAt(r.settings, until)
		t.ExtendedTo = max(until.UnixMilli(), next.End)
		s.emit(Event{Kind: Extended, Until: t.EndsAt(), Timetable: &t})
		return nil
	})
}

// Reschedule applies an edit of the room to the conference's end. A conference that is outside the new schedule keeps its end, and an
// extension stays in force.
func (r *Roster) Reschedule(now time.Time, to Settings, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		was := r.time.Timetable
		t, found := timetableAt(to, now)
		if early := now.UnixMilli() < was.End && !r.Scheduled(now); !found && early {
			t, found = EarlyTimetable(to, now)
		}
		if !found {
			t = Timetable{End: was.End, RunsOver: to.RunOver && was.End != 0}
		}
		t.ExtendedTo, t.Version = was.ExtendedTo, was.Version
		if was.RunsOver && !t.RunsOver {
			t.ExtendedTo = max(t.ExtendedTo, now.Add(wrapUpTime).UnixMilli())
		}
		// Later occurrences matter too, because the conference may reach them.
		if t != was || (found || t.RunsOver || t.ExtendedTo != 0) && !reflect.DeepEqual(to.Schedule, r.settings.Schedule) {
			t.Version = max(to.Version, was.Version+1) // an older release sends none
			s.emit(Event{Kind: Rescheduled, Schedule: &to.Schedule, Timetable: &t})
		}
		return nil
	})
}

// Adopt merges the timetable by which a new participant was admitted, unless the conference has that of another occurrence.
func (r *Roster) Adopt(now time.Time, t Timetable) []Event {
	if t.End == 0 || !r.time.outside && t.End != r.time.End {
		return nil
	}
	s := r.step(now, By{})
	s.restoreTime(ParticipantState{Timetable: t})
	return s.events
}

// restoreTime merges what a rejoining participant knows of the end.
func (s *step) restoreTime(st ParticipantState) {
	k := &s.r.time
	switch merged := k.merge(st.Timetable); {
	case st.Schedule != nil && st.Timetable.Version > k.Version:
		s.emit(Event{Kind: Rescheduled, Schedule: st.Schedule, Timetable: new(merged)})
	case st.Schedule != nil && st.Timetable.Version == 0 && k.rescheduled == nil && k.ExtendedTo == 0: // by way of a release without timetables
		s.emit(Event{Kind: Rescheduled, Schedule: st.Schedule})
	}
	if merged := k.merge(st.Timetable); merged != k.Timetable {
		s.emit(Event{Kind: TimetableSet, Timetable: new(merged)})
	}
}

// timeSummary is the part of Summary that has the scheduled end.
func (r *Roster) timeSummary(now time.Time) []Event {
	switch {
	case r.time.rescheduled != nil:
		return []Event{{Kind: Rescheduled, At: now, Schedule: r.time.rescheduled, Timetable: new(r.time.Timetable)}}
	case !r.time.outside && (r.time.End != 0 || !r.settings.Schedule.IsZero()):
		return []Event{{Kind: TimetableSet, At: now, Timetable: new(r.time.Timetable)}}
	}
	return nil
}

// keepTime ends the conference by its timetable, after a warning.
func (s *step) keepTime() {
	r, k := s.r, &s.r.time
	if r.ended {
		return
	}
	s.enterNextOccurrence()
	switch end, warning := r.ClosesAt(), r.settings.Schedule.Warning; {
	case end.IsZero():
	case !end.After(k.startedAt) && s.now.Sub(k.startedAt) < returnTime: // one who has yet to rejoin may know a later end
	case k.RunsOver && r.open && s.now.Sub(k.lostAt) < lobbyGrace:
	case !s.now.Before(end):
		s.end(store.CauseClosed)
	case end.Sub(s.now) > warning:
	case k.warnedAt.IsZero():
		s.emit(Event{Kind: ClosingSoon, Until: end})
	case !k.offered && s.now.Sub(k.warnedAt) >= offerDelay && r.Moderators() > 0:
		s.emit(Event{Kind: ExtensionOffered})
	}
}

// enterNextOccurrence gives a conference that has outlasted its occurrence the end of the next one, once that is open.
func (s *step) enterNextOccurrence() {
	t := s.r.time.Timetable
	if t.End == 0 || s.now.UnixMilli() < t.End {
		return
	}
	if next, _ := timetableAt(s.r.settings, s.now); next.End > t.End {
		t.End = next.End
		s.emit(Event{Kind: TimetableSet, Timetable: new(t)})
	}
}
