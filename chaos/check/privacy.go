package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

const (
	// leaked is how long somebody must be heard to count: shorter sounds may only resemble
	// a voice. Of somebody whom nobody knows it is strange: words that callers are told may
	// do so for longer.
	leaked  = 150 * time.Millisecond
	strange = time.Second
	// onTheWay is how long a voice may still be heard whose caller has gone, or already
	// whose caller does not know yet that it is in.
	onTheWay = 2 * time.Second
)

// privacy: nobody hears a room that it was not admitted to, nor itself, and who only listens, has
// muted itself, holds its call, or talks to another one in private, is not heard. Nor are other breakout rooms and
// language channels. video.go has the rules for pictures.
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
				if s.length() < leaked {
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

// mustNotHear says in words whom it heard and should not; empty: all is well.
func (w *world) mustNotHear(c *call, who int, s span) string {
	other := w.byID[who]
	if other != nil && other != c && other.room == c.room && !c.Placed.Hears(other.Placed.Place) {
		if after, found := afterSplit(c, other, s); found && after.length() >= leaked {
			return inOtherPlace(c, other)
		}
	}
	switch {
	case other == nil && s.length() < strange:
		return ""
	case other == nil:
		return "somebody who is none of the callers of this run"
	case other == c && s.length() < strange && !s.to.After(c.joined.from):
		return "" // before it was in, words are what it heard
	case other == c:
		return "itself"
	case other.room != c.room:
		return fmt.Sprintf("%s, who was in room %s,", other.name(), other.room)
	case other.Role == history.Listener:
		return other.name() + ", who may only listen,"
	case !other.Muted.IsZero() && s.to.After(other.Muted.Add(onTheWay)):
		return other.name() + ", who had muted itself,"
	case other.paused.secret.within(s) >= leaked:
		return other.name() + ", who had muted itself or held its call for a while,"
	case isOutside(c, other) && s.to.After(other.Private.From.Add(onTheWay)):
		return other.name() + ", who talked to another one in private,"
	case isOutside(other, c) && s.to.After(c.Private.From.Add(onTheWay)):
		return other.name() + " while it talked to another one in private"
	case !other.Answered.IsZero() && s.from.Before(other.Answered.Add(-leaked)): // a sound's beginning is known no better
		return other.name() + " before its call was answered"
	case c.joined.length() > 0 && s.from.Before(c.joined.from.Add(-onTheWay)) && !c.seated(s.from.Add(leaked)):
		return other.name() + " before it had been let in"
	case !other.Ended.IsZero() && s.to.After(other.Ended.Add(onTheWay)):
		return other.name() + ", who had hung up,"
	}
	return ""
}

// isOutside says whether a caller is not the one to whom another one talks in private.
func isOutside(c, other *call) bool { return other.Private.With != 0 && other.Private.With != c.ID }

// unheardFrom is from when on a caller of its room is not to hear another one; zero: it is.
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

// seated says whether the database knows that the call was in a conference by then: a caller who has
// heard no more than the last word of another may notice that later.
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
