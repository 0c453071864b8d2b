package roster

import (
	"cmp"
	"time"
)

const (
	// ModeratorLead is how long before an occurrence a moderator may open the room.
	ModeratorLead = time.Hour
	// ExtensionStep is what one key press or click adds to a conference.
	ExtensionStep = 15 * time.Minute
	// MaxExtension is how far beyond its scheduled end a conference can be extended.
	MaxExtension = 24 * time.Hour
)

// Timetable says when one conference of a scheduled room ends. Outside its occurrences the schedule cannot tell that, so participants
// carry the timetable into the next conference after a move, a failover or a merge.
//
// The times are Unix milliseconds, which keeps a ParticipantState small and comparable. The zero value has no end.
type Timetable struct {
	End        int64 `json:"end,omitempty"` // of the occurrence; 0: never
	ExtendedTo int64 `json:"extendedTo,omitempty"`
	Version    int64 `json:"version,omitempty"` // of the room that End and RunsOver come from
	RunsOver   bool  `json:"runsOver,omitempty"`
}

// EarlyTimetable returns the timetable of a conference that a moderator opens before the next occurrence, or false if it is too early.
func EarlyTimetable(s Settings, now time.Time) (Timetable, bool) {
	next, found := s.Schedule.Next(now)
	if !found || next.Start.Sub(now) > ModeratorLead {
		return Timetable{}, false
	}
	return timetableAt(s, next.Start)
}

// timetableAt returns the timetable of the occurrence that is open at a time, or false if none is.
func timetableAt(s Settings, at time.Time) (Timetable, bool) {
	end, open := s.Schedule.Open(at)
	if end.IsZero() {
		return Timetable{Version: s.Version}, open
	}
	return Timetable{End: end.UnixMilli(), Version: s.Version, RunsOver: s.RunOver}, true
}

// EndsAt returns the end including extensions, or zero if there is none. A conference that runs over outlasts it.
func (t Timetable) EndsAt() time.Time {
	if t.End == 0 {
		return time.Time{}
	}
	return time.UnixMilli(max(t.End, t.ExtendedTo)).UTC()
}

// merge gives the same result in whatever order participants rejoin: the newer room wins, then the later occurrence. No extension is lost.
func (t Timetable) merge(other Timetable) Timetable {
	extendedTo := max(t.ExtendedTo, other.ExtendedTo)
	if order := cmp.Or(cmp.Compare(other.Version, t.Version), cmp.Compare(other.End, t.End)); order > 0 || order == 0 && other.RunsOver {
		t = other
	}
	t.ExtendedTo = extendedTo
	return t
}
