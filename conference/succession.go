package conference

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// How a branch goes from one conference to the one that takes its place, so that its callers hear no break.

// overTime is how long callers are heard of whom only a conference knows that another has taken the place of: as long
// as any of them may take to get there.
const overTime = 15 * time.Second

// origin is a branch, and the conference that its callers come from. The zero origin is none.
type origin struct {
	branch *Branch
	view   *view
}

// originOf finds the branch that a caller's conference is to go on with: the caller's own, or else one that follows an
// earlier epoch of the room. A newcomer, or a caller who was taken over, may be there before the callers of that branch. The
// host's lock is held.
func (h *Host) originOf(a Admission) (o origin) {
	if a.From != nil {
		return origin{a.From.branch, a.From.view}
	}
	var latest uint64
	for of, f := range h.following {
		if of.use == (use{a.Room.ID, a.Kind, a.Alone}) && of.epoch < a.Epoch && of.epoch >= latest {
			o, latest = origin{f.branch, f.view}, of.epoch
		}
	}
	return o
}

// comesAlong takes the branch into use, unless it has ended or has turned to another conference.
func (o origin) comesAlong() bool {
	b := o.branch
	if b == nil {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.uses == 0 || b.last() != o.view || o.view.roster.Ended() {
		return false
	}
	b.uses++
	return true
}

// outlasts says whether the caller stays in the mixer though an event says that it has left. One who has come back to a
// conference at another node may only now hear of its last seat's end. If it is this seat's, the focus hangs up.
func (c *Caller) outlasts(left roster.Event) bool {
	return c.rises != nil && c.had != nil && roster.Lost(left.Cause)
}

// outdated says whether the conference has a caller's seat from before a cut, and does not know yet that the caller was silenced or moved
// since.
func (b *Branch) outdated(c *Caller) bool {
	if c.view == b.last() && !c.bridging {
		return false
	}
	st, known := c.view.roster.Standing(c.id)
	if c.bridging {
		st, known = *c.had, true
	}
	kept := b.last().roster.Member(c.id)
	return known && kept != nil && (len(kept.Lacks(st)) > 0 || b.last().roster.Misplaces(kept, st))
}

// endBridging notes that the conference has the caller as it has come. The lock is held.
func (b *Branch) endBridging(c *Caller) {
	if c.bridging && c.view.roster.Member(c.id) != nil && !b.outdated(c) {
		c.bridging = false
	}
}

// isMove says whether an event is about a conference that goes on elsewhere: who has left it so is there, or on the way.
func isMove(e roster.Event) bool {
	return e.Kind == roster.Ended || e.Kind == roster.Left && e.Cause == store.CauseMoved
}

// strike takes one who has left out of the conferences that callers come from, which will never tell of it. It
// would count as a speaker, and make a crowd of a few. The lock is held.
func (b *Branch) strike(left roster.Event) {
	for _, v := range b.views[:len(b.views)-1] {
		if v.roster.Member(left.Participant) != nil {
			v.roster.Follow([]roster.Event{left})
		}
	}
}

// turn has the branch follow another conference, from which its callers come to that one.
func (b *Branch) turn(to *view) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last().over = b.host.config.Clock.Now()
	b.views = append(b.views, to)
}

// tidy forgets the conferences that nobody comes from any more.
func (b *Branch) tidy(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.keepLines()
	first := 0
	for first < len(b.views)-1 && now.Sub(b.views[first].over) >= overTime {
		first++
	}
	changed := first > 0
	for _, c := range b.callers {
		// By now the focus has taken in what the caller has brought. A roster that differs from that is newer.
		if c.bridging && now.Sub(c.arrived) >= overTime && c.view.roster.Member(c.id) != nil {
			c.bridging, changed = false, true
		}
	}
	if changed {
		b.views = slices.Clone(b.views[first:])
		b.settle()
	}
}
