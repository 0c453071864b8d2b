package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

const (
	// minLeak is how long a caller must be heard to count, because shorter sounds may only resemble a voice. minUnknownLeak applies to
	// unidentified voices, which announcements may resemble for longer.
	minLeak        = 150 * time.Millisecond
	minUnknownLeak = time.Second
	// audioInFlight is how long a caller may be heard after leaving, or before it knows that it has joined.
	audioInFlight = 2 * time.Second
)

// privacy checks that nobody hears itself, a room that it was not admitted to, or a caller who is listen-only, muted, holding or
// whispering to another. The same applies to other breakout rooms and language channels. video.go has the rules for video.
func (w *world) privacy() Verdict {
	v := Verdict{Name: Privacy, Says: "Nobody hears another room, itself, a listen-only caller or a muted one", Of: "voices that were heard"}
	if w.hasVideo() {
		v.Says, v.Of = v.Says+", and hidden callers neither see nor are seen", "voices and pictures"
	}
	for _, c := range w.calls {
		v.Checked += len(c.Sees)
		v.Broken = append(v.Broken, w.leakedPictures(c)...)
		for who, times := range c.hears {
			v.Checked++
			for _, s := range times {
				if s.length() < minLeak {
					continue
				}
				if why := w.mustNotHear(c, who, s); why != "" {
					if other := w.byID[who]; other != nil {
						s.from = later(s.from, unheardFrom(c, other)) // before that it was rightly heard
					}
					v.Broken = append(v.Broken, Violation{At: s.from, Until: s.to, Room: c.room, Node: c.Node, Calls: callsOf(c.ID, who),
						What: fmt.Sprintf("Room %s: %s heard %s for %s from %s on.", c.room, c.name(), why, took(s.length()), clock(s.from))})
				}
			}
		}
	}
	return v
}

// mustNotHear describes the caller that c heard but should not have, if any.
func (w *world) mustNotHear(c *call, who int, s span) string {
	other := w.byID[who]
	if other != nil && other != c && other.room == c.room && !c.Placed.Hears(other.Placed.Place) {
		if after, found := afterSplit(c, other, s); found && after.length() >= minLeak {
			return inOtherPlace(c, other)
		}
	}
	switch {
	case other == nil && s.length() < minUnknownLeak:
		return ""
	case other == nil:
		return "somebody who is none of the callers of this run"
	case other == c && s.length() < minUnknownLeak && !s.to.After(c.joined.from):
		return "" // before joining, it heard prompts
	case other == c:
		return "itself"
	case other.room != c.room:
		return fmt.Sprintf("%s, who was in room %s,", other.name(), other.room)
	case other.Role == history.Listener:
		return other.name() + ", who may only listen,"
	case !other.Muted.IsZero() && s.to.After(other.Muted.Add(audioInFlight)):
		return other.name() + ", who had muted itself,"
	case other.paused.secret.within(s) >= minLeak:
		return other.name() + ", who had muted itself or held its call for a while,"
	case isOutside(c, other) && s.to.After(other.Private.From.Add(audioInFlight)):
		return other.name() + ", who talked to another one in private,"
	case isOutside(other, c) && s.to.After(c.Private.From.Add(audioInFlight)):
		return other.name() + " while it talked to another one in private"
	case !other.Answered.IsZero() && s.from.Before(other.Answered.Add(-minLeak)): // a sound's start is only this precise
		return other.name() + " before its call was answered"
	case c.joined.length() > 0 && s.from.Before(c.joined.from.Add(-audioInFlight)) && !c.seated(s.from.Add(minLeak)):
		return other.name() + " before it had been let in"
	case !other.Ended.IsZero() && s.to.After(other.Ended.Add(audioInFlight)):
		return other.name() + ", who had hung up,"
	}
	return ""
}

// isOutside reports whether other whispers to a caller who is not c.
func isOutside(c, other *call) bool { return other.Private.With != 0 && other.Private.With != c.ID }

// unheardFrom returns the time from which a caller must not hear another of its room, or zero if it may.
func unheardFrom(who, whom *call) (from time.Time) {
	ends := []time.Time{whom.Muted}
	if isOutside(who, whom) {
		ends = append(ends, whom.Private.From)
	}
	if isOutside(whom, who) {
		ends = append(ends, who.Private.From)
	}
	if !who.Placed.Hears(whom.Placed.Place) {
		ends = append(ends, who.Placed.From)
	}
	for _, t := range ends {
		if from.IsZero() || !t.IsZero() && t.Before(from) {
			from = t
		}
	}
	return from
}

// seated reports whether the database has the call in a conference by then. A caller who heard only another's last word may notice its
// join later.
func (c *call) seated(by time.Time) bool {
	return slices.ContainsFunc(c.seats, func(s seat) bool { return !s.from.After(by) })
}

func callsOf(ids ...int) (known []int) {
	for _, id := range ids {
		if id != 0 && (len(known) == 0 || known[0] != id) {
			known = append(known, id)
		}
	}
	return known
}
