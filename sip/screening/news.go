package screening

import (
	"cmp"
	"slices"
	"time"
)

// What nodes tell one another, so that a guesser is the same one everywhere. None of them needs the
// store for that, and one that begins learns what the others know.

const (
	// maxNews is how many keys may wait to be told to other nodes. Of more, others are not told.
	maxNews = 4096
	// maxCount bounds what one piece of news may say of a key.
	maxCount = 1 << 20
	// maxStandings is how many keys a node that begins is told of.
	maxStandings = 8192
)

// Count is what has happened to a key since the last news of it.
type Count struct {
	Key
	Wrong int `json:"Wrong,omitempty"`
	Right int `json:"Right,omitempty"`
}

// Standing is how a key stands at one node, for another that begins.
type Standing struct {
	Key
	Failures int           `json:"Failures"`
	Locked   time.Duration `json:"Locked,omitempty"` // from now on
}

// news are what other nodes have not been told yet. The guard's lock is held.
type news struct {
	counts map[Key]*Count
	signal chan struct{}
}

func newNews() news { return news{counts: map[Key]*Count{}, signal: make(chan struct{}, 1)} }

func (n *news) of(k Key) *Count {
	c := n.counts[k]
	if c == nil {
		c = &Count{Key: k}
		if len(n.counts) < maxNews {
			n.counts[k] = c
		}
	}
	return c
}

func (n *news) wrong(k Key, count int) {
	n.of(k).Wrong += count
	select {
	case n.signal <- struct{}{}:
	default:
	}
}

// right waits until there is a wrong guess to tell of: most guesses are right.
func (n *news) right(k Key) { n.of(k).Right++ }

// HasNews gets a signal when there is something to tell others.
func (g *Guard) HasNews() <-chan struct{} { return g.news.signal }

// News are what to tell others. They are told once.
func (g *Guard) News() []Count {
	g.mu.Lock()
	defer g.mu.Unlock()
	told := make([]Count, 0, len(g.news.counts))
	for _, c := range g.news.counts {
		told = append(told, *c)
	}
	clear(g.news.counts)
	return told
}

// Hear counts what another node has told.
func (g *Guard) Hear(told []Count) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	for _, c := range told[:min(len(told), maxNews)] {
		if c.Kind == kindRepeat && len(c.ID) == idLength {
			g.repeats.add(c.ID, now)
		}
		if !c.valid() {
			continue
		}
		if c.Right > 0 {
			g.makeUp(c.Key, min(c.Right, maxCount), now)
		}
		if c.Wrong > 0 {
			g.count(c.Key, min(c.Wrong, maxCount), now)
		}
	}
}

// valid says whether this release knows the kind of key.
func (k Key) valid() bool { return k.Kind < kinds && len(k.ID) == idLength }

// Standings are what a node that begins has to know, those first that are locked out for longest.
func (g *Guard) Standings() []Standing {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	var all []Standing
	for c := range g.counters() {
		c.leak(g.config.Limits[c.key.Kind], now)
		if c.failures > 0 || c.locked.After(now) {
			all = append(all, Standing{c.key, c.failures, max(c.locked.Sub(now), 0)})
		}
	}
	slices.SortFunc(all, func(a, b Standing) int {
		return cmp.Or(cmp.Compare(b.Locked, a.Locked), cmp.Compare(b.Failures, a.Failures))
	})
	return all[:min(len(all), maxStandings)]
}

// Learn takes over what another node knows, where that is more.
func (g *Guard) Learn(known []Standing) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	for _, s := range known[:min(len(known), maxStandings)] {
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
	Strained  int    // accounts and code spaces that see far more wrong guesses than people make by mistake
	Wrong     uint64 // guesses at this node
	Forgotten uint64 // keys for which there was no room
}

// Stats tells how much guessing there is.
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

// counters are all that there are. The lock is held.
func (g *Guard) counters() func(yield func(*counter) bool) {
	return func(yield func(*counter) bool) {
		for e := g.order.Front(); e != nil; e = e.Next() {
			if !yield(e.Value.(*counter)) {
				return
			}
		}
	}
}
