package screening

import (
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
)

const (
	// repeatTime is how long a wrong code is not counted again. It is longer than a caller's Limit.Leak, so repeats never add up.
	repeatTime = time.Hour
	// maxRepeats bounds the wrong codes that are remembered. One that is forgotten counts again.
	maxRepeats = 16384
)

// JudgeCode is Judge for an access code that is tried at one room, as by an invitation. A wrong code that the guesser repeats there
// counts once, because a repeat tells it nothing new. A guess during a lockout is not remembered: it has not been judged.
func (g *Guard) JudgeCode(who Guesser, room, code string, right bool) Ruling {
	if right || who.Self == nil || fault.Planted(fault.RepeatCounted) {
		return g.Judge(who, right)
	}
	if fault.Planted(fault.RepeatAnyRoom) {
		room = ""
	}
	guess := newKey(kindRepeat, who.Self.ID, room, code)
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	switch {
	case g.isLocked(who, now):
		return Ruling{Ignored: true}
	case !g.repeats.add(guess.ID, now):
		return Ruling{}
	}
	if len(g.updates.counts) < maxUpdates/2 { // the counts matter more
		g.updates.of(guess)
	}
	return g.fail(who, now)
}

// repeats are the wrong codes that have been counted lately, by Key.ID.
type repeats struct {
	known map[string]bool
	order []repeat // the oldest first
}

type repeat struct {
	id      string
	counted time.Time
}

// add remembers a wrong code, and reports whether it is new.
func (r *repeats) add(id string, now time.Time) bool {
	for len(r.order) > 0 && (len(r.order) >= maxRepeats || now.Sub(r.order[0].counted) >= repeatTime) {
		delete(r.known, r.order[0].id)
		r.order = r.order[1:]
	}
	if r.known[id] {
		return false
	}
	r.known[id], r.order = true, append(r.order, repeat{id, now})
	return true
}
