package intake

import (
	"maps"
	"slices"
	"time"
)

const (
	// burstWait is the longest wait of a call.
	burstWait = 3 * time.Second
	// A party whose calls have been waiting for overloadAfter without a break sends more than the node can serve. They then wait for
	// overloadWait at most.
	overloadAfter, overloadWait = 5 * time.Second, 250 * time.Millisecond
	// overloadMemory is how long a refusal keeps a party in that state. The load swings, so its lane runs empty now and then.
	overloadMemory = 2 * time.Second
	// maxWaiting is below the SIP endpoint's limit of pending INVITEs, which knows no parties.
	maxWaiting = 750
)

// lanes has the waiting calls of each party. Its owner tells it the time. The zero value is empty.
type lanes[T comparable] struct {
	turns     []*lane[T] // the next one first
	byParty   map[string]*lane[T]
	waiting   int
	refusedAt map[string]time.Time // of overloaded parties
}

type lane[T comparable] struct {
	party string
	since time.Time  // when it was last empty
	calls []entry[T] // the oldest first; never empty
}

type entry[T comparable] struct {
	call T
	came time.Time
}

// add appends a call to its party's lane. If too many wait then, it returns the oldest call of the longest lane, to be refused.
func (l *lanes[T]) add(now time.Time, party string, call T) (refused []T) {
	own := l.byParty[party]
	if own == nil {
		if l.byParty == nil {
			l.byParty, l.refusedAt = map[string]*lane[T]{}, map[string]time.Time{}
		}
		own = &lane[T]{party: party, since: now}
		if now.Sub(l.refusedAt[party]) < overloadMemory {
			own.since = now.Add(-overloadAfter)
		}
		l.byParty[party], l.turns = own, append(l.turns, own)
	}
	own.calls = append(own.calls, entry[T]{call, now})
	l.waiting++
	if l.waiting <= maxWaiting {
		return nil
	}
	longest := slices.MaxFunc(l.turns, func(a, b *lane[T]) int { return len(a.calls) - len(b.calls) })
	return []T{l.take(longest, 0)}
}

// next takes the oldest call of the party whose turn it is. A call must be waiting.
func (l *lanes[T]) next() T {
	first := l.turns[0]
	l.turns = append(l.turns[1:], first)
	return l.take(first, 0)
}

// expire takes the calls that have waited too long.
func (l *lanes[T]) expire(now time.Time) (refused []T) {
	maps.DeleteFunc(l.refusedAt, func(_ string, at time.Time) bool { return now.Sub(at) >= overloadMemory })
	for i := len(l.turns) - 1; i >= 0; i-- {
		own, limit := l.turns[i], burstWait
		if now.Sub(own.since) >= overloadAfter {
			limit = overloadWait
		}
		for len(own.calls) > 0 && now.Sub(own.calls[0].came) >= limit {
			refused = append(refused, l.take(own, 0))
			if limit == overloadWait {
				l.refusedAt[own.party] = now
			}
		}
	}
	return refused
}

// remove takes a call out, if it is waiting.
func (l *lanes[T]) remove(party string, call T) {
	if own := l.byParty[party]; own != nil {
		if i := slices.IndexFunc(own.calls, func(e entry[T]) bool { return e.call == call }); i >= 0 {
			l.take(own, i)
		}
	}
}

func (l *lanes[T]) take(from *lane[T], i int) T {
	call := from.calls[i].call
	l.waiting--
	from.calls = slices.Delete(from.calls, i, i+1)
	if len(from.calls) == 0 {
		delete(l.byParty, from.party)
		l.turns = slices.DeleteFunc(l.turns, func(other *lane[T]) bool { return other == from })
	}
	return call
}
