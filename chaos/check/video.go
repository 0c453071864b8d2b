package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// firstPicture is for how long a caller may hear another one with a camera, and never see anybody.
const firstPicture = 5 * time.Second

func (w *world) hasVideo() bool {
	return slices.ContainsFunc(w.calls, func(c *call) bool { return c.Video })
}

// video keeps a run without any pictures from passing as private.
func (w *world) video() Verdict {
	v := Verdict{Name: Video, Says: "Callers with video who hear one another also get pictures", Of: "calls with video"}
	for _, c := range w.calls {
		if !c.Video {
			continue
		}
		v.Checked++
		shouldSee := func(other *call) bool {
			return other.Video && c.hears[other.ID].without(w.inPrivate(c)).total() > firstPicture
		}
		if len(c.Sees) == 0 && slices.ContainsFunc(w.inRoom[c.room], shouldSee) {
			v.Broken = append(v.Broken, Violation{At: c.joined.from, Until: c.joined.to, Room: c.room, Node: c.Node, Calls: []int{c.ID},
				What: fmt.Sprintf("Room %s: %s never saw anybody.", c.room, c.name())})
		}
	}
	return v
}

// leakedPictures returns what a caller should not have seen. A picture names its sender, so a single one counts.
func (w *world) leakedPictures(c *call) (broken []Violation) {
	for _, s := range c.Sees {
		if whom, when := w.mustNotSee(c, w.byID[s.Who], span{s.From, s.To.Add(time.Millisecond)}); whom != "" {
			broken = append(broken, Violation{At: when.from, Until: when.to, Room: c.room, Node: c.Node, Calls: callsOf(c.ID, s.Who),
				What: fmt.Sprintf("Room %s: %s saw %s for %s from %s on.", c.room, c.name(), whom, took(when.length()), clock(when.from))})
		}
	}
	return broken
}

// mustNotSee describes a leak, or returns "".
func (w *world) mustNotSee(c, other *call, s span) (whom string, when span) {
	switch {
	case other == nil:
		return "somebody who is none of the callers of this run", s
	case other == c:
		return "itself", s
	case other.room != c.room:
		return fmt.Sprintf("%s, who was in room %s,", other.name(), other.room), s
	case other.Role == history.Listener:
		return other.name() + ", who may only listen,", s
	}
	if after, found := afterSplit(c, other, s); found && c.Placed.Room != other.Placed.Room {
		return inOtherPlace(c, other), after
	}
	if why, when := w.hidden(other, s); why != "" {
		return fmt.Sprintf("%s, who %s,", other.name(), why), when
	}
	if why, when := w.hidden(c, s); why != "" {
		return fmt.Sprintf("%s while it %s itself,", other.name(), why), when
	}
	return "", s
}

// hidden returns why and when, within a span, a caller could neither see nor be seen.
func (w *world) hidden(c *call, s span) (why string, when span) {
	for _, state := range []struct {
		why   string
		times spans
	}{{"waited for the moderator", w.waiting(c)}, {"held its call", c.paused.held}, {"talked in private", w.inPrivate(c)}} {
		if both := state.times.both(spans{s}); len(both) > 0 {
			return state.why, both[0]
		}
	}
	return "", s
}

func (w *world) inPrivate(c *call) spans {
	partner := w.byID[c.Private.With]
	if partner == nil {
		return nil
	}
	return newSpans([]span{{c.Private.From.Add(audioInFlight), earlier(w.until(c.Ended), w.until(partner.Ended))}}, 0)
}
