package check

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// recordings: each recording that the database ever had can be played at the end, and each caller of a recorded room is in one.
func (w *world) recordings() Verdict {
	v := Verdict{Name: Recordings, Says: "Every recording can be downloaded and decoded, and has its callers' time",
		Checked: len(w.Recordings), Of: "recordings"}
	var found findings
	for _, r := range w.Recordings {
		what := "The recording " + r.ID + " of room " + r.Room
		talked := w.talkedIn(r)
		switch {
		case w.diskFailed(span{r.Started, w.until(r.Stopped)}) && r.Stopped.Sub(r.Started).Abs() < time.Second:
			// It could not begin, and has no file.
		case r.Failure == history.NoAudio && w.crashedAtStart(r) && talked.total() <= w.budgets.Record:
			// All that it had was still unwritten.
		case r.Failure != "":
			found.add("unplayable", r.Started, "%s cannot be played: %s", what, r.Failure)
		case r.Interim != "":
			found.add("unplayable meanwhile", r.Started, "%s could not be played during the run: %s", what, r.Interim)
		case r.Audio < talked.total()-w.budgets.Record:
			found.add("short", r.Started, "%s has %s of audio; callers talked for %s.", what, took(r.Audio), took(talked.total()))
		case !r.Sound && talked.total() > w.budgets.Record:
			found.add("silent", r.Started, "%s is silent; callers talked for %s.", what, took(talked.total()))
		}
	}
	for _, room := range w.Rooms {
		if !room.Recorded {
			continue
		}
		unrecorded := w.calmTalk(room.Name)
		for _, r := range w.Recordings {
			if r.Room == room.Name {
				unrecorded = unrecorded.without(spans{{r.Started, w.until(r.Stopped)}})
			}
		}
		for _, s := range unrecorded {
			if s.length() > w.budgets.Record && !w.diskFailed(span{w.Began, s.to}) { // a recording that failed does not start again
				found.add("missing", s.from, "Room %s has no recording of the %s from %s on.", room.Name, took(s.length()), clock(s.from))
			}
		}
	}
	v.Broken = found.violations()
	return v
}

// unwritten is how much of a recording its node may lose, by the manual.
var unwritten = map[string]time.Duration{"kill": time.Second, "power-cut": 5 * time.Second}

// killDelay is how long a node may outlive the recorded start of its crash.
const killDelay = 100 * time.Millisecond

// crashedAtStart reports whether the focus of a recording crashed before any audio had to be on its disk.
func (w *world) crashedAtStart(r history.Recording) bool {
	var foci []string
	for _, t := range w.hosted[r.Room] {
		// A dead node's conference ends at its last heartbeat.
		if !t.from.After(r.Started) && t.to.Add(w.budgets.Heartbeat).After(r.Started) {
			foci = append(foci, t.Node)
		}
	}
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return f.hits(foci) && f.from.After(r.Started.Add(-killDelay)) && f.isOneOf(crashing...) && f.from.Sub(r.Started) <= unwritten[f.Kind]
	})
}

// diskFailed reports whether a disk had a fault during a span.
func (w *world) diskFailed(s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool { return f.Kind == "disk" && !f.from.After(s.to) && !f.to.Before(s.from) })
}

// talkedIn are the calm times of a recording in which somebody spoke. It is empty while the room had a second recording,
// because either may have the voices.
func (w *world) talkedIn(r history.Recording) spans {
	talked := w.calmTalk(r.Room).both(spans{{r.Started, w.until(r.Stopped)}})
	for _, other := range w.Recordings {
		if other.ID != r.ID && other.Room == r.Room {
			talked = talked.without(spans{{other.Started, w.until(other.Stopped)}})
		}
	}
	return talked
}

// calmTalk are the times in which a speaker was in a room, in calls that no noticeable fault touched.
func (w *world) calmTalk(room string) spans {
	var all []span
	for _, c := range w.inRoom[room] {
		disturbed := slices.ContainsFunc(w.faults, func(f fault) bool {
			return w.noticed(f) && cross(span{f.from.Add(-w.budgets.Heartbeat), f.to.Add(settling)}, c.joined).length() > 0
		})
		if c.Role != history.Listener && !disturbed {
			all = append(all, c.joined)
		}
	}
	return newSpans(all, 0)
}
