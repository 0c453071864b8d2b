package registrar

import (
	"container/list"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxPhones is the limit of bindings per user and site. Another binding replaces the least recently refreshed one.
	MaxPhones = 10
	// maxEntries of a user, with those that are over; maxAll of all users.
	maxEntries = 4 * MaxPhones
	maxAll     = 250_000
	// keepTime is how long a binding is remembered after its last change: longer than any is granted. So an older version, which
	// another node may still tell of, never comes back to life.
	keepTime = 65 * time.Minute
)

var (
	// ErrOvertaken means that a REGISTER with a higher CSeq has already been processed.
	ErrOvertaken = errors.New("out-of-order REGISTER: a later one from this phone was already processed")
	// ErrFull means that the site has reached its limit of bindings.
	ErrFull = errors.New("the site has reached its limit of registrations")
)

// Table has the bindings of a site. The zero value is empty. It is safe for concurrent use.
type Table struct {
	mu      sync.Mutex
	users   map[string][]*list.Element
	changes list.List // of *entry, in the order in which they changed here
	last    uint64
}

type entry struct {
	Binding
	change uint64
}

func entryOf(e *list.Element) *entry { return e.Value.(*entry) }

// Register applies a REGISTER request that a node received from a user's phone.
func (t *Table) Register(r *signaling.Register, flow signaling.Flow, u store.SIPUser, node store.Place, now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forget(now)
	var next []Binding
	if r.All {
		for _, b := range t.of(u.Username, now) {
			b.Until = time.Time{}
			next = append(next, b)
		}
	}
	for _, c := range r.Contacts {
		b := Binding{User: u.Username, Proof: ProofOf(u), URI: c.URI, Instance: c.Instance, RegID: c.RegID, Agent: r.Agent,
			Node: node, Flow: flow, Path: r.Path, Domain: r.Domain, CallID: r.CallID, CSeq: r.CSeq}
		if c.Lasts > 0 {
			b.Until = now.Add(c.Lasts)
		}
		if old := t.find(&b); old == nil && t.changes.Len() >= maxAll {
			return ErrFull
		} else if old != nil && entryOf(old).CallID == b.CallID && entryOf(old).CSeq > b.CSeq {
			return ErrOvertaken
		}
		next = append(next, b)
	}
	for _, b := range next {
		t.change(b, now)
	}
	all := t.of(u.Username, now)
	for _, b := range all[min(len(all), MaxPhones):] {
		b.Until = time.Time{}
		t.change(b, now)
	}
	return nil
}

// change makes a new version, which is later than the last one also if that is of a node whose clock is ahead.
func (t *Table) change(b Binding, now time.Time) {
	b.Changed = now
	if old := t.find(&b); old != nil && !now.After(entryOf(old).Changed) {
		b.Changed = entryOf(old).Changed.Add(time.Nanosecond)
	}
	t.put(b)
}

func (t *Table) find(b *Binding) *list.Element {
	for _, e := range t.users[b.User] {
		if entryOf(e).key() == b.key() {
			return e
		}
	}
	return nil
}

func (t *Table) put(b Binding) {
	if old := t.find(&b); old != nil {
		t.remove(old)
	}
	if all := t.users[b.User]; len(all) >= maxEntries {
		t.remove(slices.MinFunc(all, func(a, b *list.Element) int { return entryOf(a).Until.Compare(entryOf(b).Until) }))
	}
	if t.users == nil {
		t.users = map[string][]*list.Element{}
	}
	t.last++
	t.users[b.User] = append(t.users[b.User], t.changes.PushBack(&entry{b, t.last}))
}

func (t *Table) remove(e *list.Element) {
	user := t.changes.Remove(e).(*entry).User
	if t.users[user] = slices.DeleteFunc(t.users[user], func(o *list.Element) bool { return o == e }); len(t.users[user]) == 0 {
		delete(t.users, user)
	}
}

// forget drops what has not changed for long.
func (t *Table) forget(now time.Time) {
	for e := t.changes.Front(); e != nil && now.Sub(entryOf(e).Changed) > keepTime; e = t.changes.Front() {
		t.remove(e)
	}
}

// Of returns a user's unexpired bindings, the newest first.
func (t *Table) Of(user string, now time.Time) []Binding {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.of(user, now)
}

func (t *Table) of(user string, now time.Time) (all []Binding) {
	for _, e := range slices.Backward(t.users[user]) {
		if b := entryOf(e).Binding; now.Before(b.Until) {
			all = append(all, b)
		}
	}
	slices.SortStableFunc(all, newestFirst)
	return all
}

// Count returns the number of unexpired bindings.
func (t *Table) Count(now time.Time) (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for e := t.changes.Front(); e != nil; e = e.Next() {
		if now.Before(entryOf(e).Until) {
			n++
		}
	}
	return n
}

// Since returns a limited number of changes after a cursor, and the next cursor. The first cursor is 0.
func (t *Table) Since(place uint64, most int) (changed []Binding, next uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var first *list.Element
	for e := t.changes.Back(); e != nil && entryOf(e).change > place; e = e.Prev() {
		first = e
	}
	for e := first; e != nil && len(changed) < most; e = e.Next() {
		changed, place = append(changed, entryOf(e).Binding), entryOf(e).change
	}
	return changed, place
}

// Learn merges bindings from another node.
func (t *Table) Learn(told []Binding, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forget(now)
	for _, b := range told {
		old := t.find(&b)
		if news := old == nil && t.changes.Len() < maxAll || old != nil && b.Changed.After(entryOf(old).Changed); news && now.Sub(b.Changed) <= keepTime {
			t.put(b)
		}
	}
}
