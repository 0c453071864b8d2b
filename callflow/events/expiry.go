package events

import (
	"slices"
	"time"
)

// Expire forgets the events from before a time. A quiet site would keep them, and their phone numbers, until its nodes restart.
func (h *Hub) Expire(before time.Time) {
	for _, l := range h.logs() {
		l.expire(before)
	}
}

func (l *log) expire(before time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.evict(firstSince(l.events, before))
	l.events = slices.Clone(l.events) // the array has the evicted ones
	for _, b := range l.older.byCustomer {
		l.older.size -= b.trim(len(b.events) - firstSince(b.events, before))
	}
}
