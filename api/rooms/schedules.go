package rooms

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/refusal"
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

// ScheduleDefaults returns those of a new schedule. The warning depends on the given length, which is 0 for the default.
func ScheduleDefaults(given time.Duration) (length, early, warning time.Duration) {
	length, early, warning = time.Hour, 10*time.Minute, 5*time.Minute
	if cmp.Or(given, length) <= 2*warning {
		warning = 0
	}
	return length, early, warning
}

func changeSchedule(s *schedule.Schedule, given *v1.RoomScheduleEdit, now time.Time) error {
	if given == nil {
		return nil
	}
	changed := *s
	if s.IsZero() {
		changed.Length, changed.Early, _ = ScheduleDefaults(0)
		if given.Start != nil && *given.Start != "" && given.Zone == nil {
			return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "schedule: give the room's time zone, such as Europe/Berlin"),
				"schedule.zone", "time-zone")
		}
	}
	fields.Apply(&changed.Start, given.Start)
	fields.Apply(&changed.Zone, given.Zone)
	fields.ApplySeconds(&changed.Length, given.LengthSeconds)
	fields.Apply(&changed.Repeat, given.Repeat)
	fields.Apply(&changed.Until, given.Until)
	fields.Apply(&changed.Except, given.Except)
	fields.ApplySeconds(&changed.Early, given.EarlySeconds)
	fields.ApplySeconds(&changed.Warning, given.WarningSeconds)
	if s.IsZero() && given.WarningSeconds == nil {
		_, _, changed.Warning = ScheduleDefaults(changed.Length)
	}
	read, err := changed.Read()
	if err != nil {
		return refusal.From(problem.New(http.StatusUnprocessableEntity, "schedule: %s", err), "", err)
	}
	if _, open := read.Open(now); !open && len(read.After(now, 1)) == 0 {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "schedule: all occurrences are in the past; change start or until"),
			"schedule.start", "past")
	}
	*s = read
	return nil
}

// checkExtendKey refuses a key with which an older node would take the room for invalid.
func checkExtendKey(d *drafts.Draft, settings v1.RoomSettings) error {
	var given store.Room
	fields.ApplyRoom(&given, v1.RoomSettings{Keys: settings.Keys})
	for key, action := range given.Keys {
		if action == store.ActionExtend && d.Cluster.Supports(membership.Timetables) != nil { // its error names a node
			return fmt.Errorf("key %s extends a conference: %w", key, conference.ErrOldNode)
		}
	}
	return nil
}
