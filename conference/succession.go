package conference

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// How a branch switches to the conference that replaces its own, without an audible gap.
//
// The new conference reuses the branch, with its mixer and its callers' ports. So a caller who is in both conferences has one port, whose
// own voice the mixer leaves out, and does not hear itself. Nor does that voice return from another node (connect in remote.go).

// oldViewLifetime is how long callers known only to a replaced conference are still heard: the longest that they may take to rejoin.
const oldViewLifetime = 15 * time.Second

// origin is a branch, and the conference that its callers come from. The zero origin is none.
type origin struct {
	branch *Branch
	view   *view
}

// originOf finds the branch that a caller's conference should reuse: the caller's own, or else one that follows an earlier epoch of the
// room. A newcomer, or a caller after a failover, may arrive before that branch's callers. The host's lock is held.
func (h *Host) originOf(a Admission) (o origin) {
	if a.From != nil {
		return origin{a.From.branch, a.From.view}
	}
	var latest uint64
	for of, f := range h.following {
		if of.roomUse == (roomUse{a.Room.ID, a.Kind, a.Alone}) && of.epoch < a.Epoch && of.epoch >= latest {
			o, latest = origin{f.branch, f.view}, of.epoch
		}
	}
	return o
}

// acquire takes a reference to the branch, unless it has closed or has switched to another conference.
func (o origin) acquire() bool {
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

// outlasts reports whether the caller stays in the mixer despite an event that it has left. After it has rejoined a remote conference, the
// event may be about its previous seat. So it is if another node mixed that: the call has failed over by a checkpoint from before its join.
// If the event is about this seat, the focus hangs up.
func (c *Caller) outlasts(left roster.Event, mixedAt store.Place) bool {
	rejoined := c.priorState != nil || mixedAt != c.branch.host.config.Place
	return c.onDetach != nil && rejoined && roster.Lost(left.Cause)
}

// outdated reports whether the conference has a caller's seat from before a partition, and does not know yet that the caller was silenced
// or moved since.
func (b *Branch) outdated(c *Caller) bool {
	if c.view == b.last() && !c.bridging {
		return false
	}
	st, known := c.view.roster.StateOf(c.id)
	if c.bridging {
		st, known = *c.priorState, true
		st.Muted = st.Muted && !c.unmutes
	}
	kept := b.last().roster.Member(c.id)
	return known && kept != nil && (len(kept.Lacks(st)) > 0 || b.last().roster.Misplaces(kept, st))
}

// endBridging records that the conference has the state with which the caller arrived. The lock is held.
func (b *Branch) endBridging(c *Caller) {
	if c.bridging && c.view.roster.Member(c.id) != nil && !b.outdated(c) {
		c.bridging = false
	}
}

// isMove reports whether an event is caused by a conference's move. A participant who left that way has rejoined, or is about to.
func isMove(e roster.Event) bool {
	return e.Kind == roster.Ended || e.Kind == roster.Left && e.Cause == store.CauseMoved
}

// removeFromOldViews removes a participant who has left from the previous conferences, which will never report that. It would otherwise
// count as a speaker, and trigger speaker selection too early. The lock is held.
func (b *Branch) removeFromOldViews(left roster.Event) {
	for _, v := range b.views[:len(b.views)-1] {
		if v.roster.Member(left.Participant) != nil {
			v.roster.Follow([]roster.Event{left})
		}
	}
}

// switchTo makes the branch follow another conference, to which its callers move.
func (b *Branch) switchTo(to *view, room *Spec) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.policy.TwoParty && !PolicyOf(*room).TwoParty {
		b.promoteBranch(room)
	}
	b.last().over = b.host.config.Clock.Now()
	b.views = append(b.views, to)
}

// switchBack undoes switchTo when this node stops following a conference, as after a failed move. The conference in which its callers
// have stayed is the current one again. Otherwise it would be pruned, and they would hear nothing.
func (b *Branch) switchBack(from *view) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.last() != from {
		return
	}
	earlier := b.views[:len(b.views)-1]
	for i, v := range slices.Backward(earlier) {
		if b.hasCallersIn(v) && !v.promoted() {
			v.over = time.Time{}
			b.views = slices.Concat(earlier[:i], earlier[i+1:], []*view{v})
			b.settle()
			return
		}
	}
}

// hasCallersIn reports whether this node mixes a caller of a conference. The lock is held.
func (b *Branch) hasCallersIn(v *view) bool {
	for _, c := range b.callers {
		if c.view == v {
			return true
		}
	}
	return false
}

// pruneViews forgets the previous conferences from which no more callers come.
func (b *Branch) pruneViews(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.maintainLinks()
	renaming := len(b.formerIDs)
	b.formerIDs.expire(b, 2)
	for _, v := range b.views[:len(b.views)-1] {
		if v.continues && b.hasCallersIn(v) { // only some callers had moved when its merge was called off
			v.over = now
		}
	}
	first := 0
	for first < len(b.views)-1 && now.Sub(b.views[first].over) >= oldViewLifetime {
		first++
	}
	changed := first > 0 || len(b.formerIDs) < renaming
	for _, c := range b.callers {
		// By now the focus has applied the caller's state. A roster that differs from it is newer.
		if c.bridging && now.Sub(c.arrived) >= oldViewLifetime && c.view.roster.Member(c.id) != nil {
			c.bridging, changed = false, true
		}
	}
	if changed {
		b.views = slices.Clone(b.views[first:])
		b.settle()
	}
}
