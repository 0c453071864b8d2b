package crowd

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// room is a set of callers who are together.
type room struct {
	name string
	// group is set for a Group's room, whose members speak continuously.
	group bool
	// members are all callers who may be heard in it, also those who left a moment ago, and
	// those who only listen. The list is replaced, never changed.
	members atomic.Pointer[[]*Caller]
	groups  atomic.Int64 // that speak by turns; 0: all speak all the time
	changed atomic.Int64 // UNIX time in ns at which the turns were given
}

const (
	// signatureRetention is how long a caller who has left is still recognized.
	signatureRetention = 10 * time.Second
	// With more than crowded speakers, a conference mixes only the loudest or the first. So they take turns, in groups of size together.
	crowded, together = 8, 4
	turn              = time.Second
	// settling is how long after its turn starts a speaker is certainly heard. It covers the previous speakers' hangover and the path's
	// delay.
	settling = 800 * time.Millisecond
)

// enter adds a caller. The crowd's lock is held.
func (r *room) enter(c *Caller) { r.change(append(slices.Clone(r.all()), c)) }

// leave removes a caller. The crowd's lock is held.
func (r *room) leave(c *Caller) {
	r.change(slices.DeleteFunc(slices.Clone(r.all()), func(other *Caller) bool { return other == c }))
}

// change replaces the members, and reassigns the turns.
func (r *room) change(members []*Caller) {
	speakers := int64(0)
	for _, c := range members {
		if c.seat.Role != history.Listener && !c.hasLeft() {
			c.group.Store(speakers / together)
			speakers++
		}
	}
	r.groups.Store(0)
	if speakers > crowded && !r.group {
		r.groups.Store((speakers + together - 1) / together)
	}
	r.changed.Store(time.Now().UnixNano())
	r.members.Store(&members)
}

func (r *room) all() []*Caller {
	if list := r.members.Load(); list != nil {
		return *list
	}
	return nil
}

// audible reports whether a caller should hear anybody else.
func (r *room) audible(c *Caller) bool {
	return slices.ContainsFunc(r.all(), func(other *Caller) bool {
		return other != c && other.seat.Role != history.Listener && !other.in().IsZero() && !other.hasLeft()
	})
}

// turnAt returns whether a caller speaks at a time, for how long it has, and the end of its previous turn. In a room without turns, long
// exceeds any turn.
func (c *Caller) turnAt(now time.Time) (speaks bool, long time.Duration, before time.Time) {
	groups := c.room.groups.Load()
	if groups == 0 || c.seat.Role == history.Listener {
		return true, time.Hour, now
	}
	at := time.Duration(now.UnixNano())
	round := time.Duration(groups) * turn
	long = (at - time.Duration(c.group.Load())*turn) % round
	return long < turn, long, now.Add(turn - long - round)
}

// absent returns the reason that a caller is not heard at a time.
func (c *Caller) absent(now time.Time) absence {
	speaks, long, _ := c.turnAt(now)
	given := now.UnixNano() - c.room.changed.Load()
	switch {
	case speaks && long >= settling && (long > turn || given > int64(turn)):
		return missing
	case c.hasLeft():
		return left
	}
	return pausing
}
