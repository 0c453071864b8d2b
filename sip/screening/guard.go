package screening

import (
	"container/list"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// Guard counts wrong passwords and access codes, and locks out callers with too many. It is safe for concurrent use.
//
// A guesser is locked out individually, and with its network if that lets callers claim any number. An account or a code space, which many
// callers share, is never locked out. While it sees far more wrong guesses than typos explain, it is strained: a guesser's first wrong
// guess then uses up all its free ones.
//
// It remembers at most GuardConfig.Capacity keys. When full, it evicts the key whose last wrong guess is oldest, but never a locked-out
// one.
type Guard struct {
	config GuardConfig
	clock  clockwork.Clock

	mu       sync.Mutex
	keys     map[Key]*list.Element // of *counter
	order    *list.List            // by last wrong guess, the oldest first
	deferred map[Key]int           // guesses that wait to be judged
	repeats  repeats
	updates  updates
	wrong    uint64
	evicted  uint64
}

const (
	// maxLockout bounds Limit.Most.
	maxLockout = 365 * 24 * time.Hour
	// maxPassed is how many locked-out keys are skipped in search of one to evict.
	maxPassed = 64
)

// counter is the failures of one key.
type counter struct {
	key      Key
	failures int
	rights   int       // right guesses that have not offset a failure yet
	since    time.Time // failures leak from this time on
	locked   time.Time // end of the lockout
}

// NewGuard returns an empty Guard.
func NewGuard(c GuardConfig, clock clockwork.Clock) (*Guard, error) {
	if c.Capacity < 1 {
		return nil, fmt.Errorf("guard capacity %d: it must be at least 1", c.Capacity)
	}
	for _, l := range c.Limits {
		if l.Free < 0 || l.Leak <= 0 || l.First <= 0 || l.Most < l.First || l.Most > maxLockout || l.Rights < 1 {
			return nil, fmt.Errorf("guard limit %+v: free must be 0 or more, leak and first above 0, most from first to %v, rights at least 1",
				l, maxLockout)
		}
	}
	return &Guard{config: c, clock: clock, keys: map[Key]*list.Element{}, order: list.New(), deferred: map[Key]int{},
		repeats: repeats{known: map[string]bool{}}, updates: newUpdates()}, nil
}

// Ruling is the outcome of a guess.
type Ruling struct {
	Accepted bool
	// Ignored means that the guesser was locked out, so the guess fails and is not counted.
	Ignored bool
	// Locked is the length of the lockout that this wrong guess starts, or 0.
	Locked time.Duration
	// Strains means that, with this wrong guess, there are far more than typos explain.
	Strains bool
}

// Judge decides on a guess and counts it. Concurrent guesses are serialized, so they gain no extra tries.
func (g *Guard) Judge(who Guesser, right bool) Ruling {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	switch {
	case g.isLocked(who, now):
		return Ruling{Ignored: true}
	case right:
		g.succeed(who, now)
		return Ruling{Accepted: true}
	}
	return g.fail(who, now)
}

// Locked reports whether a guess would be ignored.
func (g *Guard) Locked(who Guesser) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.isLocked(who, g.clock.Now())
}

// Strained reports whether one of the guesser's shared keys sees far more wrong guesses than typos explain.
func (g *Guard) Strained(who Guesser) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.isStrained(who, g.clock.Now())
}

func (g *Guard) isLocked(who Guesser, now time.Time) bool {
	return slices.ContainsFunc(who.keys(), func(k Key) bool { return k.Kind.locks() && g.over(k, now) })
}

func (g *Guard) isStrained(who Guesser, now time.Time) bool {
	return slices.ContainsFunc(who.Shared, func(k Key) bool { return !k.Kind.locks() && g.over(k, now) })
}

// over reports whether a key is locked out or strained.
func (g *Guard) over(k Key, now time.Time) bool {
	e, known := g.keys[k]
	return known && e.Value.(*counter).locked.After(now)
}

func (g Guesser) keys() []Key {
	if g.Self == nil {
		return g.Shared
	}
	return append(append(make([]Key, 0, 4), *g.Self), g.Shared...) // on the stack, once inlined
}

func (g *Guard) fail(who Guesser, now time.Time) (r Ruling) {
	strained := g.isStrained(who, now)
	g.wrong++
	for _, k := range who.keys() {
		count := 1
		if strained && k.Kind == KindCaller {
			count = max(g.config.Limits[KindCaller].Free, 1)
		}
		if until := g.count(k, count, now); k.Kind.locks() {
			r.Locked = max(r.Locked, until.Sub(now))
		}
		g.updates.wrong(k, count)
	}
	r.Strains = !strained && g.isStrained(who, now)
	return r
}

// count adds failures to a key. It returns until when the key is locked out, or strained.
func (g *Guard) count(k Key, failures int, now time.Time) time.Time {
	c := g.counter(k, now)
	if c == nil {
		return time.Time{}
	}
	c.fail(g.config.Limits[k.Kind], failures, now)
	return c.locked
}

// succeed lets a right guess offset wrong ones, as corrected typos. It does not offset all, or a caller with one valid code could try
// others forever between its uses. A running lockout continues.
func (g *Guard) succeed(who Guesser, now time.Time) {
	for _, k := range who.keys() {
		if g.credit(k, 1, now) {
			g.updates.right(k)
		}
	}
}

// credit counts right guesses of a key. It returns false if the key has no wrong ones.
func (g *Guard) credit(k Key, rights int, now time.Time) bool {
	e, known := g.keys[k]
	if !known {
		return false
	}
	c, l := e.Value.(*counter), g.config.Limits[k.Kind]
	c.leak(l, now)
	c.rights += rights
	c.failures = max(c.failures-c.rights/l.Rights, 0)
	c.rights %= l.Rights
	if c.failures == 0 && !c.locked.After(now) {
		g.order.Remove(e)
		delete(g.keys, k)
	}
	return true
}

// counter finds or creates the key's counter, and marks it most recent. It returns nil if there is no room.
func (g *Guard) counter(k Key, now time.Time) *counter {
	if e, known := g.keys[k]; known {
		g.order.MoveToBack(e)
		return e.Value.(*counter)
	}
	if len(g.keys) >= g.config.Capacity && !g.forget(now) {
		return nil
	}
	c := &counter{key: k}
	g.keys[k] = g.order.PushBack(c)
	return c
}

// forget evicts a key to make room, and reports whether it could.
func (g *Guard) forget(now time.Time) bool {
	g.evicted++
	for range min(maxPassed, g.order.Len()) {
		oldest := g.order.Front()
		if c := oldest.Value.(*counter); !c.locked.After(now) {
			g.order.Remove(oldest)
			delete(g.keys, c.key)
			return true
		}
		g.order.MoveToBack(oldest)
	}
	return false
}

// fail counts failures and locks.
func (c *counter) fail(l Limit, n int, now time.Time) {
	c.leak(l, now)
	if c.failures == 0 {
		c.since = now
	}
	c.failures = min(c.failures+n, l.ceiling())
	c.lock(now.Add(l.lockout(c.failures)))
}

func (c *counter) lock(until time.Time) {
	if until.After(c.locked) {
		c.locked = until
	}
	if c.locked.After(c.since) {
		c.since = c.locked // nothing is forgotten while locked out
	}
}

// leak forgets one failure for each whole Leak that has passed.
func (c *counter) leak(l Limit, now time.Time) {
	n := now.Sub(c.since) / l.Leak
	switch {
	case n <= 0:
	case n >= time.Duration(c.failures):
		c.failures = 0
	default:
		c.failures -= int(n)
		c.since = c.since.Add(n * l.Leak)
	}
}
