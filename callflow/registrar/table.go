package registrar

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxPhones is the limit of bindings per user and site. Another binding replaces the least recently refreshed one.
	MaxPhones = 10
	// maxEntries of a user, with those that are over; maxAll of all users.
	maxEntries = 4 * MaxPhones
	maxAll     = 250_000
	// keepTime is how long a binding is remembered after its last change: longer than any without Push is granted. So an older version,
	// which another node may still tell of, never comes back to life.
	keepTime = 65 * time.Minute
	// sweepInterval limits how often a full table is searched for removed users.
	sweepInterval = 10 * time.Second
	// pruneInterval is how often a table with mobile apps is searched for bindings to forget.
	pruneInterval = 5 * time.Minute
)

var (
	// ErrOvertaken means that a REGISTER with a higher CSeq has already been processed.
	ErrOvertaken = errors.New("out-of-order REGISTER: a later one from this phone was already processed")
	// ErrFull means that the site has reached its limit of bindings.
	ErrFull = errors.New("the site has reached its limit of registrations")
)

// Table has the bindings of a site. The zero value is empty. It is safe for concurrent use.
type Table struct {
	// IsRemoved, if set before the first use, reports whether a user no longer exists. The bindings of such users give way in a full
	// table. Otherwise a customer could fill it by adding, registering and removing users.
	IsRemoved func(user string) bool

	mu     sync.Mutex
	users  map[string][]*entry // the latest change last
	size   int
	log    []logged // in the order of the changes here
	last   uint64
	swept  time.Time
	pruned time.Time
}

type entry struct {
	Binding
	change uint64 // 0 once it is removed
	source uint64 // the incarnation of the node that it was copied from, or 0
	// formerURI is the contact that the phone had before it moved to its present one, or empty.
	formerURI string
}

// logged is a change. It is obsolete once its entry has changed again.
type logged struct {
	change uint64
	entry  *entry
}

func (l logged) obsolete() bool { return l.change != l.entry.change }

// Register applies a REGISTER request that a node received from a user's phone.
func (t *Table) Register(r *signaling.Register, flow signaling.Flow, u store.SIPUser, node store.Place, now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forget(now)
	next := make([]Binding, 0, 1)
	if r.All {
		for _, b := range t.of(nil, u.Username, now) {
			b.Until = time.Time{}
			next = append(next, b)
		}
	}
	// A phone that has moved lists its new contact and removes its old one, in either order. Both may have the same key.
	for _, c := range slices.SortedStableFunc(slices.Values(r.Contacts), removalsFirst) {
		b := Binding{User: u.Username, Proof: ProofOf(u), URI: c.URI, Instance: c.Instance, RegID: c.RegID, Agent: r.Agent,
			Node: node, Flow: flow, Path: r.Path, Domain: r.Domain, CallID: r.CallID, CSeq: r.CSeq, Push: c.Push}
		if c.Lasts > 0 {
			b.Until = now.Add(c.Lasts)
		}
		switch old := t.find(&b); {
		case old == nil:
			if !t.makeRoom(now) {
				return ErrFull
			}
		case old.CallID == b.CallID && old.CSeq > b.CSeq:
			return ErrOvertaken
		case c.Lasts == 0 && c.URI == old.formerURI: // it removes its old contact in a request of its own
			continue
		}
		next = append(append(next, t.displacedBy(&b, now)...), b)
	}
	for _, b := range next {
		t.change(b, now)
	}
	if len(t.users[u.Username]) <= MaxPhones {
		return nil
	}
	all := t.of(nil, u.Username, now)
	for _, b := range all[min(len(all), MaxPhones):] {
		b.Until = time.Time{}
		t.change(b, now)
	}
	return nil
}

func removalsFirst(a, b signaling.Registered) int {
	return cmp.Compare(min(a.Lasts, 1), min(b.Lasts, 1))
}

// change makes a new version, which is later than the last one also if that is of a node whose clock is ahead.
func (t *Table) change(b Binding, now time.Time) {
	b.Changed = now
	old := t.find(&b)
	if old != nil && !now.After(old.Changed) {
		b.Changed = old.Changed.Add(time.Nanosecond)
	}
	if b.Push != nil {
		b.Keep = now.Add(signaling.LongestPushRegistration)
	} else if old != nil {
		b.Keep = old.Keep
	}
	t.put(b, 0)
}

func (t *Table) find(b *Binding) *entry {
	for _, e := range t.users[b.User] {
		if e.key() == b.key() {
			return e
		}
	}
	return nil
}

func (t *Table) put(b Binding, source uint64) {
	e, all := t.find(&b), t.users[b.User]
	if e == nil {
		e = t.add(b.User)
	} else {
		i := slices.Index(all, e)
		copy(all[i:], all[i+1:])
		all[len(all)-1] = e
	}
	t.last++
	if e.URI != b.URI {
		e.formerURI = e.URI
	}
	e.Binding, e.change, e.source = b, t.last, source
	t.log = append(t.log, logged{t.last, e})
	if len(t.log) > 2*t.size {
		t.log = slices.DeleteFunc(t.log, logged.obsolete)
	}
}

func (t *Table) add(user string) *entry {
	if all := t.users[user]; len(all) >= maxEntries {
		t.remove(slices.MinFunc(all, func(a, b *entry) int { return a.Until.Compare(b.Until) }))
	}
	if t.users == nil {
		t.users = map[string][]*entry{}
	}
	e := &entry{}
	t.users[user] = append(t.users[user], e)
	t.size++
	return e
}

func (t *Table) remove(e *entry) {
	t.users[e.User] = slices.DeleteFunc(t.users[e.User], func(o *entry) bool { return o == e })
	if len(t.users[e.User]) == 0 {
		delete(t.users, e.User)
	}
	e.change = 0
	t.size--
}

// makeRoom reports whether another entry fits.
func (t *Table) makeRoom(now time.Time) bool {
	if t.size >= maxAll && t.IsRemoved != nil && now.Sub(t.swept).Abs() >= sweepInterval {
		t.swept = now
		for _, l := range t.log {
			if !l.obsolete() && t.IsRemoved(l.entry.User) {
				t.remove(l.entry)
			}
		}
	}
	return t.size < maxAll
}

// forget drops what has not changed for long.
func (t *Table) forget(now time.Time) {
	for len(t.log) > 0 {
		if first := t.log[0]; !first.obsolete() {
			if now.Sub(first.entry.Changed) <= keepTime {
				return
			}
			if first.entry.isKept(now) { // it hides the later ones from this loop
				t.prune(now)
				return
			}
			t.remove(first.entry)
		}
		t.log[0] = logged{}
		t.log = t.log[1:]
	}
}

// Of returns a user's unexpired bindings, the newest first.
func (t *Table) Of(user string, now time.Time) []Binding { return t.copyOf(nil, user, now) }

// copyOf is Of with the memory of an empty slice.
func (t *Table) copyOf(buffer []Binding, user string, now time.Time) []Binding {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.of(buffer, user, now)
}

func (t *Table) of(all []Binding, user string, now time.Time) []Binding {
	for _, e := range slices.Backward(t.users[user]) {
		if now.Before(e.Until) {
			all = append(all, e.Binding)
		}
	}
	slices.SortStableFunc(all, newestFirst)
	return all
}

// Count returns the number of unexpired bindings.
func (t *Table) Count(now time.Time) (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.log {
		if !l.obsolete() && now.Before(l.entry.Until) {
			n++
		}
	}
	return n
}

// Until returns when the last of a user's bindings with a proof expires, or the zero time if there is none.
func (t *Table) Until(user, proof string, now time.Time) (last time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.users[user] {
		if e.Proof == proof && now.Before(e.Until) && e.Until.After(last) {
			last = e.Until
		}
	}
	return last
}

// Since returns a limited number of changes after a cursor, and the next cursor. The first cursor is 0.
func (t *Table) Since(place uint64, most int) (changed []Binding, next uint64) {
	return t.since(nil, place, most, nil)
}

// UsersSince is like Since, with only the user name of each binding.
func (t *Table) UsersSince(place uint64, most int) (users []string, next uint64) {
	return changesOf(t, nil, place, most, nil, func(e *entry) string { return e.User })
}

// since leaves out what was copied from some sources. It uses the memory of buffer.
func (t *Table) since(buffer []Binding, place uint64, most int, except []uint64) (changed []Binding, next uint64) {
	return changesOf(t, buffer, place, most, except, func(e *entry) Binding { return e.Binding })
}

func changesOf[T any](t *Table, buffer []T, place uint64, most int, except []uint64, view func(*entry) T) (changed []T, next uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first, _ := slices.BinarySearchFunc(t.log, place+1, func(l logged, change uint64) int { return cmp.Compare(l.change, change) })
	changed = slices.Grow(buffer[:0], min(most, len(t.log)-first))
	for _, l := range t.log[first:] {
		if len(changed) == most {
			break
		}
		place = l.change
		if !l.obsolete() && !slices.Contains(except, l.entry.source) {
			changed = append(changed, view(l.entry))
		}
	}
	return changed, place
}

// extent returns the number of entries, and the cursor after the last change.
func (t *Table) extent() (size int, last uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.size, t.last
}

// Learn merges bindings from another node.
func (t *Table) Learn(told []Binding, now time.Time) { t.learn(told, 0, now) }

func (t *Table) learn(told []Binding, source uint64, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forget(now)
	for _, b := range told {
		old := t.find(&b)
		if news := old == nil && t.makeRoom(now) || old != nil && b.Changed.After(old.Changed); news && b.isKept(now) {
			t.put(b, source)
		}
	}
}
