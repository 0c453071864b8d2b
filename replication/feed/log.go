package feed

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// Wait is the longest time that a poll waits for a change.
	Wait = time.Second
	// minCompaction is how many obsolete entries a log may have, however small it is.
	minCompaction = 4096
)

// Cursor is a reader's position. The zero value is the beginning. Its JSON is the format between nodes.
type Cursor struct {
	Log      uint64 `json:"Log"` // differs between logs, and so between the runs of a node
	Position uint64 `json:"Position"`
	// Began is the log's end when the reader started from the beginning. Earlier deletions do not concern it.
	Began uint64 `json:"Began"`
}

// Page is the answer to a poll. Its JSON is the format between nodes.
type Page[T any] struct {
	Items []T    `json:"Items,omitempty"`
	Next  Cursor `json:"Next"`
	// Restart is set on the first page from the beginning. The reader has all items at the first page without More.
	Restart bool `json:"Restart,omitzero"`
	More    bool `json:"More,omitzero"`
}

// Map converts the items of a page, and leaves out those that convert refuses.
func Map[K, T any](p Page[K], convert func(K) (T, bool)) Page[T] {
	out := Page[T]{Next: p.Next, Restart: p.Restart, More: p.More}
	for _, key := range p.Items {
		if item, ok := convert(key); ok {
			out.Items = append(out.Items, item)
		}
	}
	return out
}

// Log orders the keys of a table by their last change. Any goroutine may use it.
type Log[K comparable] struct {
	id    uint64
	clock clockwork.Clock

	mu        sync.Mutex
	entries   []entry[K]
	live      map[K]uint64 // the position of each key that has not been deleted
	end       uint64
	forgotten uint64        // the position of the last deletion that is no longer in entries
	changed   chan struct{} // closed by the next change; nil while nobody waits
}

type entry[K comparable] struct {
	key      K
	position uint64
	deleted  bool
}

// NewLog returns an empty log.
func NewLog[K comparable](clock clockwork.Clock) *Log[K] {
	return &Log[K]{id: rand.Uint64() | 1, clock: clock, live: map[K]uint64{}}
}

// Touch records that a key was added or changed.
func (l *Log[K]) Touch(key K) { l.append(key, false) }

// Delete records that a key was removed.
func (l *Log[K]) Delete(key K) { l.append(key, true) }

// Forget removes a key without telling the readers, who remove it by themselves.
func (l *Log[K]) Forget(key K) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.live, key)
}

func (l *Log[K]) append(key K, deleted bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.end++
	l.entries = append(l.entries, entry[K]{key, l.end, deleted})
	l.live[key] = l.end
	if deleted {
		delete(l.live, key)
	}
	if len(l.entries) > 2*len(l.live)+minCompaction {
		l.compact()
	}
	if l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
}

// compact drops obsolete entries, and all deletions but the latest, which readers are about to fetch.
func (l *Log[K]) compact() {
	l.entries = slices.DeleteFunc(l.entries, func(e entry[K]) bool {
		if !e.deleted {
			return l.live[e.key] != e.position
		}
		old := l.end-e.position > minCompaction/2
		if old {
			l.forgotten = e.position
		}
		return old
	})
}

// Next returns up to limit keys that have changed after a cursor. If there are none, it waits for up to Wait.
func (l *Log[K]) Next(ctx context.Context, after Cursor, limit int) Page[K] {
	page, changed := l.page(after, limit)
	if changed == nil {
		return page
	}
	tick := pacing.Aligned(l.clock).NewTicker(Wait) // all idle polls end together
	defer tick.Stop()
	select {
	case <-changed:
		page, _ = l.page(after, limit)
	case <-tick.Chan():
	case <-ctx.Done():
	}
	return page
}

// page returns a channel to wait on if the reader has everything.
func (l *Log[K]) page(after Cursor, limit int) (_ Page[K], changed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := Page[K]{Next: after}
	if after.Log != l.id || max(after.Position, after.Began) < l.forgotten {
		p.Next, p.Restart = Cursor{Log: l.id, Began: l.end}, true
	} else if after.Position == l.end {
		if l.changed == nil {
			l.changed = make(chan struct{})
		}
		return p, l.changed
	}
	first, _ := slices.BinarySearchFunc(l.entries, p.Next.Position+1, func(e entry[K], at uint64) int { return cmp.Compare(e.position, at) })
	for _, e := range l.entries[first:] {
		p.More = len(p.Items) == limit
		if p.More {
			return p, nil
		}
		p.Next.Position = e.position
		if l.live[e.key] == e.position || e.deleted && e.position > p.Next.Began {
			p.Items = append(p.Items, e.key)
		}
	}
	p.Next.Position = l.end
	return p, nil
}
