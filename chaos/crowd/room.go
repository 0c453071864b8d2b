package crowd

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// room is who is with whom.
type room struct {
	name string
	// group is set for that of a Group, whose members all speak all the time.
	group bool
	// members are all callers who may be heard in it, also those who left a moment ago, and
	// those who only listen. The list is replaced, never changed.
	members atomic.Pointer[[]*Caller]
	groups  atomic.Int64 // that speak by turns; 0: all speak all the time
	changed atomic.Int64 // UNIX time in ns at which the turns were given
}

const (
	// echoes is for how long a caller who has left is still known by its sound.
	echoes = 10 * time.Second
	// A conference of more speakers than crowded lets only some be heard at once, the loudest
	// or the first. So that all are heard, so many speak together, one turn after the other.
	crowded, together = 8, 4
	turn              = time.Second
	// settling is how long after its turn began a speaker is surely heard: those before it
	// must have been silent for a while, and the way takes its time.
	settling = 800 * time.Millisecond
)

// enter puts a caller in. The crowd's lock is held.
func (r *room) enter(c *Caller) { r.change(append(slices.Clone(r.all()), c)) }

// leave takes a caller out. The crowd's lock is held.
func (r *room) leave(c *Caller) {
	r.change(slices.DeleteFunc(slices.Clone(r.all()), func(other *Caller) bool { return other == c }))
}

// change has the members be others, and gives the turns anew.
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

// audible says whether a caller should hear anybody else.
func (r *room) audible(c *Caller) bool {
	return slices.ContainsFunc(r.all(), func(other *Caller) bool {
		return other != c && other.seat.Role != history.Listener && !other.in().IsZero() && !other.hasLeft()
	})
}

// turnAt says whether a caller speaks at a moment, how long it has, and when its turn before
// that ended. Where all speak all the time there are no turns: long is longer than any.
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

// absent says why a caller is not heard at a moment.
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
