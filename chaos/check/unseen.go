package check

import (
	"strings"
	"time"
)

// A check without data proves nothing. So it is a violation if there should have been data.

// unproven returns that violation of a verdict, if it has one.
func (w *world) unproven(v Verdict, h heard) []Violation {
	const so = " So the run does not show it."
	if run := (span{w.Began, w.Ended}); v.Name == Silence && h.calls > 0 && 2*w.stalls.within(run) > run.length() {
		return []Violation{{At: run.from, Until: run.to,
			What: "The test machine was overloaded for most of the run, and the audio of that time is not judged." + so}}
	}
	if what := w.unseen(v, h); what != "" {
		return []Violation{{At: w.Ended, Until: w.Ended, What: what + so, untimed: true}}
	}
	return nil
}

// unseen describes the data that a verdict should have checked but did not, if any.
func (w *world) unseen(v Verdict, h heard) string {
	switch {
	case v.Name == Office:
		return when(v.Checked == 0, "No user has taken a step.")
	case v.Name == Drops || v.Name == Audio || v.Name == Lamps || v.Name == Charges: // not every episode has these
		return ""
	case len(w.calls) == 0:
		return when(v.Name == Calls, "Nobody called.")
	case h.calls == 0:
		return when(v.Name == Silence, "No caller was in its room.")
	case v.Name == Gaps && len(h.missed) > 0:
		return "Callers were in the same room at the same time. But they were never in one conference, or it is not known whether they were: " + strings.Join(h.missed, ", ") + "."
	case v.Checked > 0 || v.Name == Local || v.Name == OneWay || v.Name == Gaps || v.Name == Alarm:
		return ""
	case v.Name == Privacy:
		return when(h.there > noticeable, "Nobody heard anybody.")
	case v.Name == Home:
		return when(!w.OnlyHeard && w.anyRemoteCaller(), "Nothing is known of the conferences that callers of other sites came into.")
	}
	return when(!w.OnlyHeard, "Nothing was found to check: "+v.Of+".")
}

func when(is bool, text string) string {
	if is {
		return text
	}
	return ""
}

// anyRemoteCaller reports whether a caller was in a room whose home is another site.
func (w *world) anyRemoteCaller() bool {
	for _, c := range w.calls {
		if home := w.home[c.room]; c.joined.length() > 0 && home != "" && c.site != home {
			return true
		}
	}
	return false
}

// noticeable is how long callers must share a room before a lack of audio data is suspicious.
const noticeable = 5 * time.Second
