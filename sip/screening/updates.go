package screening

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Updates between nodes, so that a guesser is counted once across the cluster. They need no store, and a starting node fetches the others'
// state.

const (
	// maxUpdates is how many keys may be queued for other nodes. Further keys are not sent.
	maxUpdates = 4096
	// maxCount bounds a key's counts in one update.
	maxCount = 1 << 20
	// maxKeyStates is how many keys a starting node receives.
	maxKeyStates = 8192
)

// Count holds a key's guesses since its last update.
type Count struct {
	Key
	Wrong int `json:"Wrong,omitempty"`
	Right int `json:"Right,omitempty"`
}

// KeyState is a key's state at one node, as sent to a starting node.
type KeyState struct {
	Key
	Failures int           `json:"Failures"`
	Locked   time.Duration `json:"Locked,omitempty"` // remaining lockout
}

// updates holds the counts not yet sent to other nodes. The guard's lock is held.
type updates struct {
	counts map[Key]*Count
	signal chan struct{}
}

func newUpdates() updates { return updates{counts: map[Key]*Count{}, signal: make(chan struct{}, 1)} }

func (n *updates) of(k Key) *Count {
	c := n.counts[k]
	if c == nil {
		c = &Count{Key: k}
		if len(n.counts) < maxUpdates {
			n.counts[k] = c
		}
	}
	return c
}

func (n *updates) wrong(k Key, count int) {
	n.of(k).Wrong += count
	pacing.Wake(n.signal)
}

// right counts a right guess. It is sent only with the next wrong one, because most guesses are right.
func (n *updates) right(k Key) { n.of(k).Right++ }

// HasUpdates signals when there are updates for other nodes.
func (g *Guard) HasUpdates() <-chan struct{} { return g.updates.signal }

// TakeUpdates returns and clears the updates for other nodes.
func (g *Guard) TakeUpdates() []Count {
	g.mu.Lock()
	defer g.mu.Unlock()
	counts := make([]Count, 0, len(g.updates.counts))
	for _, c := range g.updates.counts {
		counts = append(counts, *c)
	}
	clear(g.updates.counts)
	return counts
}

// ApplyUpdates adds another node's counts.
func (g *Guard) ApplyUpdates(counts []Count) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	for _, c := range counts[:min(len(counts), maxUpdates)] {
		if c.Kind == kindRepeat && len(c.ID) == idLength {
			g.repeats.add(c.ID, now)
		}
		if !c.valid() {
			continue
		}
		if c.Right > 0 {
			g.credit(c.Key, min(c.Right, maxCount), now)
		}
		if c.Wrong > 0 {
			g.count(c.Key, min(c.Wrong, maxCount), now)
		}
	}
}

// valid reports whether this release knows the kind of key.
func (k Key) valid() bool { return k.Kind < kinds && len(k.ID) == idLength }

// KeyStates returns the state for a starting node, longest lockouts first.
func (g *Guard) KeyStates() []KeyState {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	var all []KeyState
	for c := range g.counters() {
		c.leak(g.config.Limits[c.key.Kind], now)
		if c.failures > 0 || c.locked.After(now) {
			all = append(all, KeyState{c.key, c.failures, max(c.locked.Sub(now), 0)})
		}
	}
	slices.SortFunc(all, func(a, b KeyState) int {
		return cmp.Or(cmp.Compare(b.Locked, a.Locked), cmp.Compare(b.Failures, a.Failures))
	})
	return all[:min(len(all), maxKeyStates)]
}

// Learn adopts another node's values where they are higher.
func (g *Guard) Learn(known []KeyState) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	for _, s := range known[:min(len(known), maxKeyStates)] {
		if !s.valid() {
			continue
		}
		l := g.config.Limits[s.Kind]
		c := g.counter(s.Key, now)
		if c == nil {
			continue
		}
		c.leak(l, now)
		if s.Failures > c.failures {
			c.failures, c.since = min(s.Failures, l.ceiling()), now
		}
		c.lock(now.Add(min(s.Locked, l.Most)))
	}
}

// GuardStats are for operators.
type GuardStats struct {
	Locked    int    // callers and networks that are locked out now
	Strained  int    // accounts and code spaces with far more wrong guesses than typos explain
	Wrong     uint64 // guesses at this node
	Forgotten uint64 // keys for which there was no room
}

// Stats returns the guard's statistics.
func (g *Guard) Stats() GuardStats {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	s := GuardStats{Wrong: g.wrong, Forgotten: g.evicted}
	for c := range g.counters() {
		switch {
		case !c.locked.After(now):
		case c.key.Kind.locks():
			s.Locked++
		default:
			s.Strained++
		}
	}
	return s
}

// counters iterates over all counters. The lock is held.
func (g *Guard) counters() func(yield func(*counter) bool) {
	return func(yield func(*counter) bool) {
		for e := g.order.Front(); e != nil; e = e.Next() {
			if !yield(e.Value.(*counter)) {
				return
			}
		}
	}
}
